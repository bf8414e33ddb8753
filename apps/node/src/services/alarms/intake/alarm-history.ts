/**
 * Recognizes repeats from the stored messages, so that all nodes agree and a restart forgets nothing. A message's id records its origin:
 *
 *     in.STREAM.PREVIOUS.PROTOCOL.DEVICE.FINGERPRINT
 *
 * STREAM is a hash of the channel and the sender's address, and PREVIOUS the sequence number of the stream's previous message. The index on
 * sender and id therefore finds a stream's latest messages. Two nodes that receive the same alarm choose the same id, and the log stores it
 * once; a state that returns has another predecessor, and so a new id.
 */
import type Database from 'better-sqlite3'
import * as z from 'zod'
import type { Clock } from '../../../platform/clock.ts'
import { seqOf } from '../../../state/keys.ts'
import {
  alarmKeyOf,
  followsGap,
  hashOf,
  hasOwnState,
  laneOf,
  protocolNames,
  type Received,
  type SpooledAlarm,
} from './alarm.ts'
import type { Journal, Table } from './spool/journal.ts'

export const historyLimits = {
  /** A device that repeats its latest alarm is posted again after this time. */
  repeatMs: 60_000,
  /** Messages of a stream that are read for every alarm. */
  messages: 256,
  /** Streams whose position is kept in memory. */
  streams: 2000,
  /** Messages that are searched for the copy of a late alarm, and claims that are kept. More than a device's quota of the spool. */
  claims: 12_000,
  /** The largest difference between the times at which 2 nodes receive one alarm. An alarm that has waited longer is late. */
  skewMs: 5000,
} as const

export interface Entry {
  id: string
  seq: number
  at: number
  isRecent: boolean
  alarmKey?: string | null | undefined
  occurrence?: string | null | undefined
  protocol: string
  device: string
  fingerprint: string
}

export interface Lookup {
  /** The id under which the alarm is stored as a new message. */
  newId: string
  /** The stored message that the alarm repeats. `isLatest` is false for a late copy of an alarm that another node has stored. */
  repeats: { id: string; seq: number; isLatest: boolean } | null
  /** Other devices send from the same address, which is therefore a relay. */
  isRelayed: boolean
  /** The latest message about the same fault. `isUninterrupted`: no later message can have reported its recovery. */
  previous: (Pick<Entry, 'occurrence' | 'isRecent'> & { isUninterrupted: boolean }) | undefined
  /** It is a late all-clear, and another node has stored a newer fault that it would close. */
  isOutdated?: boolean
}

export type Stored = Pick<Entry, 'id' | 'seq' | 'alarmKey' | 'occurrence'>

export interface History {
  /** @param next in a cluster, the alarm of the same device that waits behind this one */
  lookUp(alarm: Received, channel: string, next?: SpooledAlarm): Lookup
  /** Records that this node has received the alarm of a message. */
  advance(alarm: Received, channel: string, message: Stored): void
}

const columns =
  "key, clientId AS id, at, data ->> 'alarmKey' AS alarmKey, data ->> 'occurrence' AS occurrence"

export class AlarmHistory implements History {
  readonly #read: Database.Statement
  readonly #readSince: Database.Statement
  readonly #clock: Clock
  /** By stream and fingerprint, the sequence number of the latest message that stands for an alarm that this node has received. */
  readonly #claims: Table<number>
  /** By stream and device, the sequence number of the latest message whose alarm this node has received itself. */
  readonly #positions = new Map<string, number>()

  constructor({ db, clock, journal }: { db: Database.Database; clock: Clock; journal: Journal }) {
    this.#claims = journal.table('claim', z.number())
    // The subquery reads only the index.
    this.#readSince = db.prepare(
      `SELECT ${columns} FROM message WHERE at >= :since AND key IN (
         SELECT key FROM (SELECT key, clientId FROM message WHERE sender = :sender AND clientId > :stream || '.' AND clientId < :stream || '/'
                           ORDER BY clientId DESC LIMIT ${historyLimits.claims})
          WHERE :fingerprint IS NULL OR substr(clientId, -22) = :fingerprint)
          AND (:key IS NULL OR (instr(data, :key) AND data ->> 'allClear' IS NULL))`,
    )
    this.#clock = clock
    this.#read = db.prepare(
      `SELECT ${columns} FROM message WHERE sender = ? AND clientId > ? AND clientId < ?
        ORDER BY clientId DESC LIMIT ${historyLimits.messages}`,
    )
  }

  lookUp(alarm: Received, channel: string, next?: SpooledAlarm): Lookup {
    const stream = streamOf(alarm, channel)
    const entries = this.#entries(this.#read.all(alarm.program.no, `${stream}.`, `${stream}/`))
    const { protocol, device, fingerprint } = originOf(alarm)
    const isOther = isOtherDevice(alarm)
    const latest = entries.findLast((entry) => !isOther(entry))
    const late = isLate(alarm, this.#clock)
    const copied = late
      ? this.#unclaimed(alarm, stream, { fingerprint, key: null })
      : next && this.#copied(entries, stream, [alarm, next])
    // After other input, which may not have been posted, only another node's copy of this very alarm counts.
    const isRepeat =
      latest?.isRecent &&
      latest.fingerprint === fingerprint &&
      (!followsGap(alarm) ||
        (latest.at >= alarm.at - historyLimits.skewMs && !this.#isClaimed(stream, latest)))
    const repeated = copied ?? (isRepeat ? latest : undefined)
    const previous = (entries.at(-1)?.seq ?? 0).toString(36).padStart(7, '0')
    return {
      newId: [stream, previous, protocol, device, fingerprint].join('.'),
      repeats: repeated ? { id: repeated.id, seq: repeated.seq, isLatest: copied === undefined } : null,
      isRelayed: entries.some(isOther),
      previous: previousOf(alarm, entries),
      isOutdated:
        late &&
        !repeated &&
        alarm.kind === 'all-clear' &&
        this.#unclaimed(alarm, stream, { fingerprint: null, key: alarm.key }) !== undefined,
    }
  }

  advance(alarm: Received, channel: string, { seq }: { seq: number }): void {
    const claims = this.#claims
    claims.set(`${streamOf(alarm, channel)} ${originOf(alarm).fingerprint}`, seq)
    if (claims.rows.size > historyLimits.claims) claims.set(claims.rows.keys().next().value ?? '', null)
    const stream = `${streamOf(alarm, channel)} ${laneOf(alarm)}`
    const position = Math.max(seq, this.#positions.get(stream) ?? 0)
    this.#positions.delete(stream)
    this.#positions.set(stream, position)
    const [oldest] = this.#positions.keys()
    if (this.#positions.size > historyLimits.streams && oldest !== undefined) this.#positions.delete(oldest)
  }

  /**
   * A device may send a burst to 2 nodes, of which one is ahead. An earlier message counts as this alarm only if the next alarm is stored
   * after it too; otherwise the state may have returned.
   */
  #copied(
    entries: readonly Entry[],
    stream: string,
    [alarm, next]: [SpooledAlarm, SpooledAlarm],
  ): Entry | undefined {
    const find = (received: SpooledAlarm, after: number) => {
      const { fingerprint } = originOf(received)
      return entries.find((entry) => entry.seq > after && entry.isRecent && entry.fingerprint === fingerprint)
    }
    const entry = find(alarm, this.#positions.get(`${stream} ${laneOf(alarm)}`) ?? 0)
    return entry && find(next, entry.seq) && entry
  }

  /** The first match that was stored since the alarm's receipt: by another node, or by an attempt whose outcome this node did not learn. */
  #unclaimed(
    { program, at }: Received,
    stream: string,
    filter: { fingerprint: string | null; key: string | null },
  ): Entry | undefined {
    const rows = this.#readSince.all({
      ...filter,
      stream,
      sender: program.no,
      since: at - historyLimits.skewMs,
    })
    return this.#entries(rows).find((entry) => !this.#isClaimed(stream, entry))
  }

  #isClaimed(stream: string, { fingerprint, seq }: Entry): boolean {
    return seq <= (this.#claims.rows.get(`${stream} ${fingerprint}`) ?? 0)
  }

  /** Oldest first. */
  #entries(rows: unknown[]): Entry[] {
    const now = this.#clock.now()
    return (rows as (Pick<Entry, 'id' | 'at' | 'alarmKey' | 'occurrence'> & { key: number })[])
      .map(({ key, id, at, alarmKey, occurrence }) => {
        const [protocol = '', device = '', fingerprint = ''] = id.split('.').slice(3)
        const isRecent = Math.abs(now - at) < historyLimits.repeatMs
        return { id, seq: seqOf(key), at, alarmKey, occurrence, isRecent, protocol, device, fingerprint }
      })
      .sort((a, b) => a.seq - b.seq)
  }
}

export const isLate = ({ isRetry, receivedAt }: Received, clock: Pick<Clock, 'monotonic'>): boolean =>
  isRetry || clock.monotonic() - receivedAt > historyLimits.skewMs

export function previousOf(alarm: Received, entries: readonly Entry[]): Lookup['previous'] {
  const [alarmKey, isOther, { protocol }] = [alarmKeyOf(alarm), isOtherDevice(alarm), originOf(alarm)]
  const previous = entries.findLast((entry) => entry.alarmKey === alarmKey)
  const latest = entries.findLast((entry) =>
    hasOwnState(alarm)
      ? entry.alarmKey?.startsWith(alarm.key)
      : entry.protocol === protocol && !isOther(entry),
  )
  return previous && { ...previous, isUninterrupted: previous === latest }
}

/** MQTT clients share topics, so one client's message can outdate another's. A device without a name may be any of them. */
export function isOtherDevice(alarm: Received): (entry: Pick<Entry, 'protocol' | 'device'>) => boolean {
  const { protocol, device } = originOf(alarm)
  const isNamed = alarm.protocol !== 'mqtt' && device !== ''
  return (entry) => isNamed && entry.protocol === protocol && entry.device !== device && entry.device !== ''
}

export const streamOf = ({ address }: SpooledAlarm, channel: string) =>
  `in.${hashOf([channel, address]).slice(0, 16)}`

export const originOf = ({ protocol, device, fingerprint }: SpooledAlarm) => ({
  protocol: String(protocolNames.indexOf(protocol)),
  device: device && hashOf([device]).slice(0, 8),
  fingerprint: fingerprint.slice(0, 22),
})
