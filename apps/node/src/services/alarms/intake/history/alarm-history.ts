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
import type { Clock } from '../../../../platform/clock.ts'
import { prefixGlob } from '../../../../state/alarms/key-spellings.ts'
import type { Directory } from '../../../../state/directory.ts'
import { seqOf } from '../../../../state/keys.ts'
import type { Received, SpooledAlarm } from '../alarm.ts'
import type { Journal, Table } from '../spool/journal.ts'
import { type Comparison, copyLimits, effectOfAllClear, findCopy } from './copies.ts'
import {
  type Entry,
  type History,
  historyLimits,
  isOtherDevice,
  isRepeatOf,
  type Lookup,
  originOf,
  type Stored,
  streamOf,
} from './entry.ts'

const select = `SELECT key, clientId AS id, at, data ->> 'alarmKey' AS alarmKey,
  data ->> 'allClear' AS allClear, data ->> '$.intake.receivedAt' AS receivedAt, data ->> '$.intake.stamp' AS stamp,
  data ->> '$.intake.clearsUntil' AS clearsUntil FROM message`
const inStream = 'sender = :sender AND clientId > :from AND clientId < :end'
/** Reads only the index. */
const searched = `(SELECT key, clientId FROM message WHERE ${inStream} ORDER BY clientId DESC LIMIT ${historyLimits.claims})`

const prepare = (db: Database.Database) => ({
  latest: db.prepare(`${select} WHERE ${inStream} ORDER BY clientId DESC LIMIT :limit`),
  after: db.prepare(
    `${select} WHERE ${inStream} AND (key & 0xffffffff) > :seq ORDER BY clientId LIMIT ${historyLimits.messages}`,
  ),
  identical: db.prepare(
    `${select} WHERE key IN (SELECT key FROM ${searched} WHERE substr(clientId, -22) = :fingerprint)
        AND (at >= :since OR (at >= :stampedSince AND instr(data, :stamp)))`,
  ),
  withKey: db.prepare(
    `${select} WHERE key IN (SELECT key FROM ${searched}) AND data ->> 'alarmKey' GLOB :key`,
  ),
})

interface Options {
  db: Database.Database
  clock: Clock
  journal: Journal
  directory: Pick<Directory, 'nodes'>
}

export class AlarmHistory implements History {
  readonly #o: Options
  readonly #queries: ReturnType<typeof prepare>
  /** By id, the sequence numbers of the messages that stand for alarms that this node has received. */
  readonly #claims: Table<number>

  constructor(options: Options) {
    this.#o = options
    this.#claims = options.journal.table('claim', z.number())
    this.#queries = prepare(options.db)
  }

  lookUp(alarm: Received, channel: string, queue: readonly SpooledAlarm[]): Lookup {
    const { clock, directory } = this.#o
    const range = rangeOf(alarm, channel)
    const recent = this.#read('latest', { ...range, limit: historyLimits.messages })
    const waitedMs = clock.monotonic() - alarm.receivedAt
    const comparison: Comparison = {
      ...{ alarm, queue, recent, waitedMs, receivedAt: clock.now() - waitedMs },
      after: ({ id, seq }) =>
        seq >= (recent[0]?.seq ?? 0)
          ? recent.filter((entry) => entry.seq > seq)
          : this.#read('after', { ...range, from: id.split('.', 3).join('.'), seq }),
      isClaimed: (entry) => this.#claims.rows.has(entry.id),
    }
    // A single node stores its alarms in order, and finds a copy only after an attempt with an unknown outcome.
    const mayBeCopy = !alarm.request && (directory.nodes.size > 1 || alarm.isRetry)
    const effect =
      mayBeCopy && alarm.kind === 'all-clear' && alarm.terms.alarmKey !== undefined
        ? effectOfAllClear(
            comparison,
            this.#read('withKey', { ...range, key: prefixGlob(alarm.key) }),
            alarm.appliedSeqs?.[channel] ?? 0,
          )
        : 'none'
    const found = mayBeCopy
      ? findCopy(comparison, this.#identical(comparison, range), effect === 'outdated')
      : undefined
    const copy = found === 'doubtful' ? undefined : found
    const { protocol, device, fingerprint } = originOf(alarm)
    const isOther = isOtherDevice(alarm)
    const latest = recent.findLast((entry) => !isOther(entry))
    const isRepeat = latest && isRepeatOf(alarm, latest, clock.now() - latest.at)
    // A fault that this node posted late follows the stored all-clear, and needs another.
    const repeated = effect === 'closes' ? undefined : (copy ?? (isRepeat ? latest : undefined))
    const previous = (recent.at(-1)?.seq ?? 0).toString(36).padStart(7, '0')
    return {
      newId: [streamOf(alarm, channel), previous, protocol, device, fingerprint].join('.'),
      repeats: repeated ? { id: repeated.id, seq: repeated.seq, isCopy: repeated === copy } : null,
      isRelayed: recent.some(isOther),
      isOutdated: effect === 'outdated',
      isDoubtful: found === 'doubtful' && !repeated,
      latestAt: recent.at(-1)?.at ?? 0,
    }
  }

  appliedSeq(alarm: SpooledAlarm & Pick<Received, 'program'>, channel: string): number {
    return this.#read('latest', { ...rangeOf(alarm, channel), limit: 1 })[0]?.seq ?? 0
  }

  foreignAllClearAt(alarm: Received, channel: string): number | undefined {
    const latest = this.#read('withKey', { ...rangeOf(alarm, channel), key: prefixGlob(alarm.key) }).at(-1)
    return latest?.allClear && !this.#claims.rows.has(latest.id)
      ? (latest.receivedAt ?? undefined)
      : undefined
  }

  advance({ request }: Received, _channel: string, message: Stored): void {
    if (request) return
    const claims = this.#claims
    claims.set(message.id, message.seq)
    if (claims.rows.size > historyLimits.claims) claims.set(claims.rows.keys().next().value ?? '', null)
  }

  #identical({ alarm, receivedAt }: Comparison, range: object): Entry[] {
    return this.#read('identical', {
      ...range,
      fingerprint: originOf(alarm).fingerprint,
      since: receivedAt - historyLimits.repeatMs - historyLimits.skewMs,
      stamp: alarm.stamp ?? null,
      stampedSince: receivedAt - copyLimits.stampMs,
    })
  }

  /** Oldest first. */
  #read(query: keyof ReturnType<typeof prepare>, parameters: object): Entry[] {
    return (this.#queries[query].all(parameters) as (Pick<Entry, 'id' | 'at'> & { key: number })[])
      .map((row) => {
        const [protocol = '', device = '', fingerprint = ''] = row.id.split('.').slice(3)
        return Object.assign(row, { seq: seqOf(row.key), protocol, device, fingerprint })
      })
      .sort((a, b) => a.seq - b.seq)
  }
}

function rangeOf(alarm: SpooledAlarm & Pick<Received, 'program'>, channel: string) {
  const stream = streamOf(alarm, channel)
  return { sender: alarm.program.no, from: `${stream}.`, end: `${stream}/` }
}
