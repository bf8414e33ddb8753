/** Reads the tables `alarm`, `alarm_recipients` and `acknowledgement`, on core and edge nodes. */

import type { AckRequest, AlarmRef, AlarmState, CloseReason } from '@holdfast/api/contract/alarm-state'
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { TimelineEventName } from '@holdfast/api/contract/alarm-timeline'
import type { FileView } from '@holdfast/api/contract/files'
import { addressAlarmKey, heartbeatAlarmKey } from '@holdfast/api/contract/heartbeats'
import { limits } from '@holdfast/api/contract/limits'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { RowReader } from '../authors.ts'
import type { Directory } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import {
  type Acknowledgement,
  type Alarm,
  type AlarmSource,
  type Collector,
  isUnderKey,
  type Origin,
  subkeySeparator,
} from './alarm.ts'
import { storedSpellings } from './key-spellings.ts'
import { storedRecords } from './timeline-rows.ts'
import type { TimelineRecord } from './timeline-spans.ts'

interface AlarmRow extends Row<'alarm'> {
  ackFrom: AckRequest['from']
  closeReason: CloseReason | null
  state: AlarmState | null
}

export const alarmRowOf = ({ ack, isMixed, taken, closed, ...same }: Alarm): AlarmRow => ({
  ...same,
  help: same.help.length === 0 ? null : JSON.stringify(same.help),
  // These 2 options of the request have no columns.
  fault: same.fault && JSON.stringify({ ...same.fault, eachRole: ack.eachRole, onShift: ack.onShift }),
  earlier: same.earlier.length === 0 ? null : JSON.stringify(same.earlier),
  handedBack: same.handedBack && JSON.stringify(same.handedBack),
  escalatedEarly: same.escalatedEarly && JSON.stringify(same.escalatedEarly),
  seenSafe: same.seenSafe.length === 0 ? null : JSON.stringify(same.seenSafe),
  isEscalationTaken: Number(same.isEscalationTaken),
  wasSilenced: same.wasSilenced ? 1 : null,
  isRollCall: Number(ack.rollCall === true),
  withinMs: ack.withinMs,
  ackFrom: ack.from,
  isMixed: Number(isMixed),
  takenBy: taken?.personNo ?? null,
  takenAt: taken?.at ?? null,
  closeReason: closed?.reason ?? null,
  closedBy: closed?.by ?? null,
  closedAt: closed?.at ?? null,
})

function alarmOf(row: AlarmRow): Alarm {
  const {
    withinMs,
    ackFrom,
    isRollCall,
    isMixed,
    takenBy,
    takenAt,
    closeReason,
    closedBy,
    closedAt,
    ...same
  } = row
  const { eachRole, onShift, ...fault } = JSON.parse(row.fault ?? '{}')
  return {
    ...same,
    ack: {
      withinMs,
      from: ackFrom,
      ...(isRollCall === 1 && { rollCall: true }),
      ...(eachRole && { eachRole }),
      ...(onShift && { onShift }),
    },
    help: row.help === null ? [] : JSON.parse(row.help),
    fault: row.fault === null ? null : fault,
    earlier: row.earlier === null ? [] : JSON.parse(row.earlier),
    handedBack: row.handedBack === null ? null : JSON.parse(row.handedBack),
    escalatedEarly: row.escalatedEarly === null ? null : JSON.parse(row.escalatedEarly),
    seenSafe: row.seenSafe === null ? [] : JSON.parse(row.seenSafe),
    isEscalationTaken: row.isEscalationTaken === 1,
    wasSilenced: row.wasSilenced === 1,
    isMixed: isMixed === 1,
    taken: takenBy === null ? null : { personNo: takenBy, at: takenAt ?? 0 },
    closed: closeReason === null ? null : { reason: closeReason, at: closedAt ?? 0, by: closedBy },
  }
}

/** The place of an alarm in the history. */
export type AlarmCursor = Pick<Alarm, 'at' | 'channelNo' | 'seq'>

/** With a plain `?`, SQLite plans many sorted queries again on every call. */
const openOfOrigin = 'closeReason IS NULL AND channelNo = +? AND senderNo = +?'

const bySeq = (a: Pick<Alarm, 'seq'>, b: Pick<Alarm, 'seq'>): number => a.seq - b.seq

/** Every answer to a roll call reads the same long list. */
let parsedRecipients: { text: string; people: readonly number[] } = { text: '[]', people: [] }

export class AlarmRows implements AlarmSource {
  readonly #rows: RowReader & { directory?: Directory }

  /** @param rows with `directory` in the state machine, whose lookups must agree with those of every other core node */
  constructor(rows: RowReader & { directory?: Directory }) {
    this.#rows = rows
  }

  static of(db: Database.Database): AlarmRows {
    return new AlarmRows({
      all: <T>(sql: string, ...args: unknown[]) => prepared(db, sql).all(...args) as T[],
    })
  }

  get(id: string): Alarm | undefined {
    return this.#select('id = ?', id)[0]
  }

  /** The stored timeline records of these kinds. */
  events(id: string, events: readonly TimelineEventName[]): TimelineRecord[] {
    return storedRecords(this.#rows, id, events)
  }

  /** All open alarms, oldest first. */
  open(): Alarm[] {
    return this.#select('closeReason IS NULL ORDER BY at, seq, channelNo')
  }

  /** The closed alarms in one of the 2 states that outlast the closing, oldest first; by default of all channels. */
  inState(state: 'taken' | 'cleared', channelNo?: number): Alarm[] {
    const where = 'state = +? AND +closeReason IS NOT NULL'
    return channelNo === undefined
      ? this.#select(`${where} ORDER BY +at, +seq`, state)
      : this.#select(`${where} AND channelNo = +? ORDER BY +seq`, state, channelNo)
  }

  /** A source that gives each event its own key and sends no all-clear leaves any number of these. */
  newestTaken(channelNo: number, limit: number): Alarm[] {
    return this.#select("state = 'taken' AND channelNo = +? ORDER BY +seq DESC LIMIT +?", channelNo, limit)
  }

  /** The escalations in a channel whose originals are taken. */
  escalationsOfTaken(channelNo: number): Alarm[] {
    const taken = "SELECT id FROM alarm WHERE state = 'taken' AND step > 0"
    return this.#select(`escalates IN (${taken}) AND +channelNo = ?`, channelNo)
  }

  /** Closed alarms before a place, newest first. Those without a stored state may still be taken. */
  endedBefore(channelNos: readonly number[], { at, channelNo, seq }: AlarmCursor, limit: number): Alarm[] {
    const where = `channelNo IN (SELECT value FROM json_each(?)) AND at <= +? AND (+at, +channelNo, +seq) < (?, ?, ?)
      AND +closeReason IS NOT NULL AND ifnull(state, 'ended') = 'ended' ORDER BY at DESC, channelNo DESC, seq DESC LIMIT +?`
    return this.#select(where, JSON.stringify(channelNos), at, at, channelNo, seq, limit)
  }

  previousWithKey(alarm: Alarm): Alarm | undefined {
    const seq = alarm.seq || Number.MAX_SAFE_INTEGER
    return this.#withKey(alarm, alarm.alarmKey, 'AND seq < +? ORDER BY seq DESC LIMIT 1', seq).at(-1)
  }

  nextWithKey(alarm: Alarm): Alarm | undefined {
    return this.#withKey(alarm, alarm.alarmKey, 'AND seq > +? ORDER BY seq LIMIT 1', alarm.seq)[0]
  }

  /** How often a fault has returned within this alarm's timer, up to 999 for each spelling of its key. */
  countReturns(alarm: Alarm): number {
    const { channelNo, senderNo, alarmKey, seq, timer } = alarm
    if (timer === null) return 0
    const sql = `SELECT count(*) AS count FROM (SELECT id, timer FROM alarm WHERE channelNo = +? AND senderNo = +? AND alarmKey = +?
      AND seq < +? ORDER BY seq DESC LIMIT 999) WHERE ifnull(timer, id) = ?`
    const before = seq || Number.MAX_SAFE_INTEGER
    return this.#spellings(alarm, alarmKey)
      .flatMap((key) => this.#rows.all<{ count: number }>(sql, channelNo, senderNo, key, before, timer))
      .reduce((sum, { count }) => sum + count, 0)
  }

  openIn(channelNo: number): Alarm[] {
    return this.#select('closeReason IS NULL AND channelNo = +? ORDER BY +seq', channelNo)
  }

  openOf(channelNo: number, senderNo: number): Alarm[] {
    return this.#select(`${openOfOrigin} ORDER BY +seq`, channelNo, senderNo)
  }

  countOpen({ channelNo, senderNo }: Origin): number {
    const sql = `SELECT count(*) AS count FROM alarm WHERE ${openOfOrigin}`
    return this.#rows.all<{ count: number }>(sql, channelNo, senderNo)[0]?.count ?? 0
  }

  hasAny({ channelNo, senderNo }: Origin): boolean {
    return this.#select('channelNo = ? AND senderNo = ? LIMIT 1', channelNo, senderNo).length > 0
  }

  /** Sequences of a sender's newest message, and of its newest one that asks for acknowledgement; 0: none after `afterSeq`. */
  newestSeqs({ channelNo, senderNo }: Origin, afterSeq: number): { messageSeq: number; alarmSeq: number } {
    const sql = `SELECT max(key) AS message, max(key) FILTER (WHERE data ->> 'ack' IS NOT NULL) AS alarm
      FROM message WHERE key > ? AND key < ? AND +sender = ? AND kind = 0
      AND data ->> 'alarmKey' IS NOT '${heartbeatAlarmKey}' AND (data ->> 'alarmKey' GLOB '${addressAlarmKey('*')}') IS NOT 1`
    const range = [messageKey(channelNo, afterSeq), messageKey(channelNo + 1, 0)]
    const [row] = this.#rows.all<{ message: number | null; alarm: number | null }>(sql, ...range, senderNo)
    return { messageSeq: seqOf(row?.message ?? 0), alarmSeq: seqOf(row?.alarm ?? 0) }
  }

  /** The oldest open alarm of the lowest priority, other than the one with `exceptId`. */
  leastUrgent({ channelNo, senderNo }: Origin, exceptId: string): Alarm | undefined {
    return this.#select(
      `${openOfOrigin} AND id <> ? ORDER BY priority, +seq LIMIT 1`,
      channelNo,
      senderNo,
      exceptId,
    )[0]
  }

  openWithDigest({ channelNo, senderNo }: Origin, digest: string): Alarm | undefined {
    const where = `${openOfOrigin} AND digest = ? AND +alarmKey IS NULL ORDER BY +seq DESC LIMIT 1`
    return this.#select(where, channelNo, senderNo, digest)[0]
  }

  latestWithKey(origin: Origin, key: string): Alarm | undefined {
    return this.#withKey(origin, key, 'ORDER BY seq DESC LIMIT 1').at(-1)
  }

  openCollector({ channelNo, senderNo }: Origin, kind: Collector): Alarm | undefined {
    const filter = kind === 'summary' ? "fault ->> 'summary'" : 'isRollCall'
    return this.#select(`${openOfOrigin} AND ${filter} ORDER BY +seq DESC LIMIT 1`, channelNo, senderNo)[0]
  }

  unclearedWithKey(origin: Origin, key: string): Alarm[] {
    const where = `channelNo = ? AND senderNo = ? AND clearedAt IS NULL AND alarmKey BETWEEN ? AND ?
      AND (+closeReason IS NULL OR reportedAt IS NOT NULL)`
    const { channelNo, senderNo } = origin
    return this.#spellings(origin, key)
      .flatMap((from) =>
        this.#select(where, channelNo, senderNo, from, `${from}${subkeySeparator}\u{10ffff}`),
      )
      .filter(({ alarmKey }) => isUnderKey(alarmKey, key))
      .sort(bySeq)
  }

  escalationsOf(id: string, state: 'all' | 'open' = 'all'): Alarm[] {
    const filter = state === 'open' ? 'AND closeReason IS NULL' : ''
    return this.#select(`escalates = +? ${filter} ORDER BY step, channelNo, seq`, id)
  }

  positionOf({ channelNo, senderNo }: Origin, clientId: string): number | undefined {
    const sql = 'SELECT key FROM message WHERE sender = ? AND clientId = ?'
    const [row] = this.#rows.all<{ key: number }>(sql, senderNo, clientId)
    return row !== undefined && channelNoOf(row.key) === channelNo ? seqOf(row.key) : undefined
  }

  /** Sequences of the newest messages that joined an alarm and are not deleted, newest first. */
  joinedSeqs({ channelNo, seq }: Alarm, limit: number): number[] {
    const sql =
      "SELECT key FROM message WHERE key > ? AND key < ? AND kind = 0 AND data ->> 'joins' = ? ORDER BY key DESC LIMIT ?"
    const range = [messageKey(channelNo, seq), messageKey(channelNo + 1, 0)]
    return this.#rows.all<{ key: number }>(sql, ...range, seq, limit).map(({ key }) => seqOf(key))
  }

  /** Sequences of the messages that ask for an alarm's acknowledgement and are neither deleted nor expired, newest first. */
  remainingReports({ channelNo, seq }: Alarm, limit: number, fromSeq = 0): number[] {
    const sql = `SELECT key FROM message WHERE key >= ? AND key < ? AND kind = 0 AND body <> ''
      AND (key = ? OR data ->> 'joins' = ? AND data ->> 'ack' IS NOT NULL) ORDER BY key DESC LIMIT ?`
    const keys = [
      messageKey(channelNo, Math.max(seq, fromSeq)),
      messageKey(channelNo + 1, 0),
      messageKey(channelNo, seq),
    ]
    return this.#rows.all<{ key: number }>(sql, ...keys, seq, limit).map(({ key }) => seqOf(key))
  }

  /** A channel's newest alarms from a sequence on, open or closed, newest first. */
  newest(channelNo: number, fromSeq: number, limit: number): Alarm[] {
    return this.#select('channelNo = ? AND seq >= ? ORDER BY seq DESC LIMIT ?', channelNo, fromSeq, limit)
  }

  /** A channel's alarms for anyone that were taken in this period, and are neither cleared nor deleted. */
  takenBetween(channelNo: number, from: number, until: number): Alarm[] {
    const where = `channelNo = ? AND clearedAt IS NULL AND closedAt BETWEEN ? AND ? AND +closeReason = 'acknowledged' AND ackFrom = 'any'
      AND +escalates IS NULL AND +state IS NOT 'ended'
      AND (+state IS 'taken' OR (SELECT body <> '' FROM message WHERE key = alarm.channelNo * 4294967296 + alarm.seq))`
    return this.#select(where, channelNo, from, until)
  }

  /** The alarm that a stored message opened or joined. */
  ofMessage(channelNo: number, seq: number): Alarm | undefined {
    const at = (each: number) => this.#select('channelNo = ? AND seq = ?', channelNo, each)[0]
    return at(seq) ?? at(this.message(channelNo, seq)?.data?.joins ?? 0)
  }

  /** The same, for a message that is identified by its sender and client ID. */
  ofRef(ref: Pick<AlarmRef, 'from' | 'id'>): Alarm | undefined {
    const sql = `SELECT m.key / 4294967296 AS channelNo, m.key % 4294967296 AS seq
      FROM person p JOIN message m ON m.sender = p.no WHERE p.id = ? AND m.clientId = ?`
    const own = this.get(alarmId(ref))
    if (own !== undefined) return own
    const [place] = this.#rows.all<{ channelNo: number; seq: number }>(sql, ref.from, ref.id)
    return place && this.ofMessage(place.channelNo, place.seq)
  }

  /** Undefined: an edge node does not have the message. */
  message(
    channelNo: number,
    seq: number,
  ): { clientId: string; body: string; data?: MessageData } | undefined {
    const sql = 'SELECT clientId, body, data FROM message WHERE key = ? AND kind = 0'
    const [row] = this.#rows.all<Row<'message', 'clientId' | 'body' | 'data'>>(
      sql,
      messageKey(channelNo, seq),
    )
    return (
      row && {
        clientId: row.clientId,
        body: row.body,
        ...(row.data !== null && { data: JSON.parse(row.data) }),
      }
    )
  }

  /** The files of a message, and of the first replies with files that its sender wrote to it. */
  files({ channelNo, senderNo }: Origin, seq: number): FileView[] {
    const sql = `SELECT files FROM message WHERE key = ? AND files IS NOT NULL UNION ALL SELECT * FROM (
      SELECT files FROM message INDEXED BY message_reply
       WHERE kind = 0 AND target = ? AND key > ? AND key < ? AND +sender = ? AND files IS NOT NULL LIMIT +?)`
    const [key, end] = [messageKey(channelNo, seq), messageKey(channelNo + 1, 0)]
    return this.#rows
      .all<{ files: string }>(sql, key, seq, key, end, senderNo, limits.messageFiles)
      .flatMap(({ files }) => JSON.parse(files))
  }

  recipients(id: string): readonly number[] {
    const [row] = this.#rows.all<{ people: string }>('SELECT people FROM alarm_recipients WHERE id = ?', id)
    const text = row?.people ?? '[]'
    if (text !== parsedRecipients.text) parsedRecipients = { text, people: JSON.parse(text) }
    return parsedRecipients.people
  }

  acknowledgements(id: string): Acknowledgement[] {
    return this.#rows.all('SELECT personNo, at, site FROM acknowledgement WHERE alarmId = ?', id)
  }

  hasAcknowledged(id: string, personNo: number): boolean {
    const sql = 'SELECT 1 FROM acknowledgement WHERE alarmId = ? AND personNo = ?'
    return this.#rows.all(sql, id, personNo).length > 0
  }

  countAcknowledged(id: string): number {
    const sql = 'SELECT count(*) AS count FROM acknowledgement WHERE alarmId = ?'
    return this.#rows.all<{ count: number }>(sql, id)[0]?.count ?? 0
  }

  #spellings({ channelNo, senderNo }: Origin, key: string | null): string[] {
    const { directory } = this.#rows
    if (key === null) return []
    if (directory && !coreSupports(directory, 'followState')) return [key]
    const sql = `SELECT alarmKey FROM alarm WHERE channelNo = +? AND senderNo = +? AND alarmKey >= +? ORDER BY alarmKey LIMIT 1`
    return storedSpellings(
      key,
      (from) => this.#rows.all<{ alarmKey: string }>(sql, channelNo, senderNo, from)[0]?.alarmKey,
    )
  }

  /** Selects from the alarms with each spelling of a key. @returns them oldest first */
  #withKey(origin: Origin, key: string | null, rest: string, ...args: unknown[]): Alarm[] {
    const where = `channelNo = +? AND senderNo = +? AND alarmKey = +? ${rest}`
    return this.#spellings(origin, key)
      .flatMap((spelling) => this.#select(where, origin.channelNo, origin.senderNo, spelling, ...args))
      .sort(bySeq)
  }

  #select(where: string, ...args: unknown[]): Alarm[] {
    return this.#rows.all<AlarmRow>(`SELECT * FROM alarm WHERE ${where}`, ...args).map(alarmOf)
  }
}

/**
 * Removes a channel's alarms from sequence `from` up to, but excluding, `to`, together with their change notes. Edge nodes
 * need no notes, because they follow the channel's floor. An alarm stays while its current text is at `to` or later, unless it has no
 * stored state.
 * @returns the IDs of those that were unacknowledged
 */
export function removeAlarms(rows: RowReader, channelNo: number, from: number, to: number): string[] {
  const removed = rows.all<{ id: string; closeReason: string | null; state: string | null }>(
    `DELETE FROM alarm WHERE channelNo = ? AND seq >= ? AND seq < ? AND (state IS NULL OR ifnull(textSeq, 0) < ?)
     RETURNING id, closeReason, state`,
    ...[channelNo, from, to, to],
  )
  for (const { id } of removed)
    for (const sql of [
      "DELETE FROM change WHERE kind = 'acknowledgement' AND id IN (SELECT personNo || ' ' || alarmId FROM acknowledgement WHERE alarmId = ?)",
      "DELETE FROM change WHERE kind IN ('alarm', 'alarm_recipients') AND id = ?",
      'DELETE FROM acknowledgement WHERE alarmId = ?',
      'DELETE FROM alarm_recipients WHERE id = ?',
      'DELETE FROM alarm_event WHERE alarmId = ?',
    ])
      rows.all(`${sql} RETURNING 1`, id)
  return removed
    .filter(({ closeReason, state }) => closeReason === null || state === 'cleared')
    .map(({ id }) => id)
}
