/**
 * The equipment alarms that wait in a spool while their node cannot write: 1. intake lists this node's alarms · 2. cluster members
 * exchange their lists · 3. each node merges them, without the alarms that it has a stored copy of · 4. edge nodes get their part of it.
 */
import type { UnstoredAlarm, UnstoredFrame } from '@holdfast/api/contract/alarm-state'
import { limits } from '@holdfast/api/contract/limits'
import type Database from 'better-sqlite3'
import * as z from 'zod'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { unstoredKind } from '../../../edge/link/protocol.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { mayRead } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'

/** A node that has been unable to write for this long has an outage, not an election. */
export const outageAfterMs = 5000

export const unstoredLimits = {
  /** Of one node's list, which must fit a frame of the peer link. */
  alarms: 100,
  bytes: 192 * 1024,
  channels: 500,
  /** Of a channel whose alarms are forwarded to an edge node's pagers. */
  readers: 100_000,
  /** A merged list holds those of this many nodes. */
  nodes: 7,
  /** The list of a node that has disconnected is kept this long. */
  orphanMs: 600_000,
  /** The largest difference between the times at which 2 nodes receive one alarm. */
  skewMs: 5000,
  /** The latest messages of a device's address that are searched for a stored copy. */
  searchedMessages: 256,
} as const

const name = z.string().max(200)
const listSchema = z.object({
  alarms: z
    .array(
      z.object({
        ...{ id: name, channel: name, from: name, at: z.number(), rings: z.boolean() },
        text: z.string().max(2 * limits.bodyBytes),
        /** A stored copy has an ID with this prefix and suffix, and is not older than `since`. */
        copy: z.object({ prefix: name, suffix: name, since: z.number() }),
      }),
    )
    .max(unstoredLimits.alarms * unstoredLimits.nodes),
  /** By channel ID, the number of alarms that exceed the limits. */
  omitted: z.array(z.tuple([name, z.int().min(0)])).max(unstoredLimits.channels * unstoredLimits.nodes),
  /** For an edge node: the listed channels that it does not replicate, with the numbers of the users whose pagers they ring. */
  forwarded: z
    .array(
      z.object({ id: name, name: name.nullable(), readers: z.array(z.int()).max(unstoredLimits.readers) }),
    )
    .max((unstoredLimits.alarms + unstoredLimits.channels) * unstoredLimits.nodes)
    .optional(),
})
export type UnstoredList = z.infer<typeof listSchema>
export type ListedAlarm = UnstoredList['alarms'][number]

export const emptyList: UnstoredList = { alarms: [], omitted: [] }

export const channelsOf = ({ alarms, omitted }: UnstoredList): string[] => [
  ...new Set([...alarms.map(({ channel }) => channel), ...omitted.map(([channel]) => channel)]),
]

export interface UnstoredAlarmsOptions {
  directory: Pick<Directory, 'channels' | 'people'>
  db: Database.Database
  clock: Pick<Clock, 'now' | 'monotonic'>
  standing: Pick<Standing, 'mode' | 'peers' | 'home'>
}

export class UnstoredAlarms implements Part {
  readonly name = 'unstored-alarms'
  readonly jobs = [new Job({ name: 'unstored-alarms', everyMs: 250, run: () => this.update() })]
  /** Increases with each change of the merged list. */
  version = 0
  readonly #o: UnstoredAlarmsOptions
  readonly #findCopy: Database.Statement
  readonly #members: Standing['peers']
  #own = emptyList
  /** By node ID. `goneAt` is monotonic. */
  readonly #heard = new Map<string, { list: UnstoredList; goneAt?: number }>()
  #merged = emptyList
  /** By alarm ID. `head` is the channel's at the latest search for a copy. */
  #known = new Map<string, { listedAt: number; head: number; isStored: boolean; hasRung?: true }>()
  readonly #followers = new Set<(list: UnstoredList) => void>()
  readonly #listeners: (() => void)[] = []

  constructor(options: UnstoredAlarmsOptions) {
    this.#o = options
    // A message that was cleared before this alarm arrived is an earlier occurrence, not a copy.
    this.#findCopy = options.db.prepare(
      `WITH latest AS (SELECT key, clientId, at, data FROM message
                       WHERE sender = :sender AND clientId > :prefix || '.' AND clientId < :prefix || '/'
                       ORDER BY clientId DESC LIMIT ${unstoredLimits.searchedMessages})
       SELECT 1 FROM latest AS copy
        WHERE at >= :since AND substr(clientId, -length(:suffix)) = :suffix
          AND NOT EXISTS (SELECT 1 FROM latest WHERE key > copy.key AND at < :at AND data ->> 'allClear'
                             AND instr(copy.data ->> 'alarmKey', data ->> 'alarmKey') = 1)`,
    )
    const { mode, home, peers } = options.standing
    this.#members = mode === 'cluster' && home === null ? peers : null
    this.#members?.onStale((nodeId) => this.#members?.sendTo(nodeId, unstoredKind, this.#own))
    peers?.on(unstoredKind, (payload, nodeId) => {
      const list = listSchema.safeParse(payload).data
      if (list === undefined) return
      if (list.alarms.length === 0) this.#heard.delete(nodeId)
      else this.#heard.set(nodeId, { list })
    })
    peers?.onGone((nodeId) => {
      const heard = this.#heard.get(nodeId)
      if (heard) heard.goneAt ??= options.clock.monotonic()
    })
  }

  get isEmpty(): boolean {
    return this.#merged.alarms.length === 0
  }

  /** Replaces the list of this node's spool. */
  setOwn(list: UnstoredList): void {
    if (signatureOf(list) === signatureOf(this.#own)) return
    this.#own = list
    this.#members?.send(unstoredKind, list)
  }

  /** Passes the merged list to an edge link, now and with each update, because access can change too. @returns the function that ends this */
  follow(tell: (list: UnstoredList) => void): () => void {
    this.#followers.add(tell)
    tell(this.#merged)
    return () => this.#followers.delete(tell)
  }

  /** The listener is called after each update while there are alarms, and once more afterwards. */
  onUpdate(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** When this node first listed an alarm, in ms since 1970; undefined: it is not listed. */
  listedAt(id: string): number | undefined {
    return this.#known.get(id)?.listedAt
  }

  /** Whether it was given to a device here while it rang. */
  hasRung(id: string): boolean {
    return this.#known.get(id)?.hasRung === true
  }

  /** The IDs of the channels that have unstored alarms. */
  channels(): string[] {
    return channelsOf(this.#merged)
  }

  readableBy(personNo: number): Omit<UnstoredFrame, 't'> {
    const { channels } = this.#o.directory
    const isReadable = (channel: string) => mayRead(channels.get(channel), personNo)
    const alarms = this.#merged.alarms
      .filter(({ channel }) => isReadable(channel))
      .map((alarm) => this.#view(alarm))
    const omitted = this.#merged.omitted.reduce((sum, [channel, n]) => sum + (isReadable(channel) ? n : 0), 0)
    return { alarms, omitted }
  }

  /** At an edge node, this includes the forwarded alarms of unreplicated channels. */
  forPagersOf(personNo: number): (UnstoredAlarm & { channelName?: string | null })[] {
    const { alarms, forwarded = [] } = this.#merged
    const names = new Map(
      forwarded.filter(({ readers }) => readers.includes(personNo)).map(({ id, name }) => [id, name]),
    )
    return alarms.flatMap((alarm) => {
      if (mayRead(this.#o.directory.channels.get(alarm.channel), personNo)) return this.#view(alarm)
      const channelName = names.get(alarm.channel)
      return channelName === undefined ? [] : { ...this.#view(alarm), channelName }
    })
  }

  omittedForPagersOf(personNo: number): number {
    const { omitted, forwarded = [] } = this.#merged
    const isPaged = (channel: string) =>
      mayRead(this.#o.directory.channels.get(channel), personNo) ||
      forwarded.some(({ id, readers }) => id === channel && readers.includes(personNo))
    return omitted.reduce((sum, [channel, n]) => sum + (isPaged(channel) ? n : 0), 0)
  }

  #view({ copy: _, ...alarm }: ListedAlarm): UnstoredAlarm {
    const known = this.#known.get(alarm.id)
    if (known && alarm.rings) known.hasRung = true
    return { ...alarm, sender: this.#o.directory.people.get(alarm.from)?.displayName ?? '' }
  }

  update(): void {
    const now = this.#o.clock.monotonic()
    for (const [nodeId, { goneAt = now }] of this.#heard)
      if (now - goneAt > unstoredLimits.orphanMs) this.#heard.delete(nodeId)
    if (this.#known.size === 0 && this.#own.alarms.length === 0 && this.#heard.size === 0) return
    const lists = [this.#own, ...[...this.#heard.values()].map(({ list }) => list)]
    const alarms = this.#withoutStored(withoutCopies(lists.flatMap((list) => list.alarms)))
    const merged =
      alarms.length === 0
        ? emptyList
        : {
            alarms,
            omitted: lists.flatMap(({ omitted }) => omitted),
            forwarded: lists.flatMap(({ forwarded = [] }) => forwarded),
          }
    if (signatureOf(merged) !== signatureOf(this.#merged)) this.version += 1
    this.#merged = merged
    for (const tell of this.#followers) tell(merged)
    for (const listener of this.#listeners) listener()
  }

  /** A device may also have sent its alarm to a node that can write. */
  #withoutStored(alarms: readonly ListedAlarm[]): ListedAlarm[] {
    const { directory, clock } = this.#o
    const before = this.#known
    this.#known = new Map()
    return alarms.filter(({ id, channel, from, at, copy }) => {
      const known = before.get(id) ?? { listedAt: clock.now(), head: -1, isStored: false }
      const head = directory.channels.get(channel)?.head ?? 0
      const sender = directory.people.get(from)?.no ?? 0
      if (head !== known.head) known.isStored ||= this.#findCopy.get({ ...copy, sender, at }) !== undefined
      this.#known.set(id, { ...known, head })
      return !known.isStored
    })
  }
}

/** An ID determines its alarm's text. */
const signatureOf = ({ alarms, omitted }: UnstoredList): string =>
  `${alarms.map(({ id, rings }) => `${id} ${rings}`).join()} ${omitted.join()}`

/** Keeps 1 of the copies that a device has sent to several nodes, or the latest occurrence. @returns oldest first */
function withoutCopies(alarms: readonly ListedAlarm[]): ListedAlarm[] {
  const kept = new Map<string, ListedAlarm>()
  for (const alarm of alarms) {
    const key = `${alarm.copy.prefix} ${alarm.copy.suffix}`
    if (alarm.at - (kept.get(key)?.at ?? Number.NEGATIVE_INFINITY) > unstoredLimits.skewMs)
      kept.set(key, alarm)
  }
  return [...kept.values()].sort((a, b) => a.at - b.at)
}
