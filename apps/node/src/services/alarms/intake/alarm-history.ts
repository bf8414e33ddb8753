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
import type { Clock } from '../../../platform/clock.ts'
import { seqOf } from '../../../state/keys.ts'
import { hashOf, protocolNames, type Received } from './alarm.ts'

export const historyLimits = {
  /** A device that repeats its latest alarm is posted again after this time. */
  repeatMs: 60_000,
  /** Messages of a stream that are read; more than one burst of the rate limit. */
  messages: 256,
  /** Streams whose position is kept in memory. */
  streams: 2000,
} as const

interface Entry {
  id: string
  seq: number
  isRecent: boolean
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
}

export interface History {
  /** @param next in a cluster, the alarm from the same address that waits behind this one */
  lookUp(alarm: Received, channel: string, next?: Received): Lookup
  /** Records that this node has received the alarm of a message. */
  advance(alarm: Received, channel: string, message: { id: string; seq: number }): void
}

export class AlarmHistory implements History {
  readonly #read: Database.Statement
  readonly #clock: Pick<Clock, 'now'>
  /** By stream, the sequence number of the latest message whose alarm this node has received itself. */
  readonly #positions = new Map<string, number>()

  constructor({ db, clock }: { db: Database.Database; clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
    this.#read = db.prepare(
      `SELECT key, clientId AS id, at FROM message WHERE sender = ? AND clientId > ? AND clientId < ?
        ORDER BY clientId DESC LIMIT ${historyLimits.messages}`,
    )
  }

  lookUp(alarm: Received, channel: string, next?: Received): Lookup {
    const stream = streamOf(alarm, channel)
    const entries = this.#entries(alarm.program.no, stream)
    const { protocol, device, fingerprint } = originOf(alarm)
    const isOther = isOtherDevice(alarm)
    const latest = entries.findLast((entry) => !isOther(entry))
    const copied = next && this.#copied(entries, stream, [alarm, next])
    const repeated = copied ?? (latest?.isRecent && latest.fingerprint === fingerprint ? latest : undefined)
    const previous = (entries.at(-1)?.seq ?? 0).toString(36).padStart(7, '0')
    return {
      newId: [stream, previous, protocol, device, fingerprint].join('.'),
      repeats: repeated ? { id: repeated.id, seq: repeated.seq, isLatest: copied === undefined } : null,
      isRelayed: entries.some(isOther),
    }
  }

  advance(alarm: Received, channel: string, { seq }: { seq: number }): void {
    const stream = streamOf(alarm, channel)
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
  #copied(entries: readonly Entry[], stream: string, [alarm, next]: [Received, Received]): Entry | undefined {
    const find = (received: Received, after: number) => {
      const { fingerprint } = originOf(received)
      return entries.find((entry) => entry.seq > after && entry.isRecent && entry.fingerprint === fingerprint)
    }
    const entry = find(alarm, this.#positions.get(stream) ?? 0)
    return entry && find(next, entry.seq) && entry
  }

  /** Oldest first. */
  #entries(programNo: number, stream: string): Entry[] {
    const now = this.#clock.now()
    const rows = this.#read.all(programNo, `${stream}.`, `${stream}/`) as {
      key: number
      id: string
      at: number
    }[]
    return rows
      .map(({ key, id, at }) => {
        const [protocol = '', device = '', fingerprint = ''] = id.split('.').slice(3)
        const isRecent = Math.abs(now - at) < historyLimits.repeatMs
        return { id, seq: seqOf(key), isRecent, protocol, device, fingerprint }
      })
      .sort((a, b) => a.seq - b.seq)
  }
}

/** MQTT clients share topics, so one client's message can outdate another's. A device without a name may be any of them. */
export function isOtherDevice(alarm: Received): (entry: Pick<Entry, 'protocol' | 'device'>) => boolean {
  const { protocol, device } = originOf(alarm)
  const isNamed = alarm.protocol !== 'mqtt' && device !== ''
  return (entry) => isNamed && entry.protocol === protocol && entry.device !== device && entry.device !== ''
}

export const streamOf = ({ address }: Received, channel: string) =>
  `in.${hashOf([channel, address]).slice(0, 16)}`

export const originOf = ({ protocol, device, fingerprint }: Received) => ({
  protocol: String(protocolNames.indexOf(protocol)),
  device: device && hashOf([device]).slice(0, 8),
  fingerprint: fingerprint.slice(0, 22),
})
