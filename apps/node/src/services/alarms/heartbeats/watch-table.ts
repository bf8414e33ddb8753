import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Clock } from '../../../platform/clock.ts'
import { may } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, EdgeRecord, PersonRecord } from '../../../state/directory.ts'
import { isServedAt } from '../../../state/edge-scope.ts'
import { heartbeatAddresses } from '../../../state/heartbeat-addresses.ts'
import { newestToken } from '../../../state/newest-token.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import { isOverdue, noSilence, parseWatchId, toleratedMs, type Watch, watchId, watchSchema } from './watch.ts'

const storageKey = 'heartbeats'
/** The time that was observed after the watches were saved. */
const progressKey = 'heartbeats.observedMs'
const savedSchema = z.array(watchSchema.extend({ isCounting: z.boolean().default(false) })).catch([])

export interface WatchTableOptions {
  directory: Directory
  values: Pick<NodeValues, 'read' | 'note'>
  clock: Pick<Clock, 'now'>
  /** This edge node's ID; null at the core. */
  edgeId: string | null
}

export interface Watched {
  program: PersonRecord
  /** Undefined: the watch is of the whole program. */
  address: string | undefined
  everyMs: number
  watch: Watch
}

/** Times are readings of the table's observed time. */
interface Entry {
  watch: Watch
  isCounting: boolean
  /** `watch.silentMs` includes the silence up to this time. */
  countedAt: number
  /** The watch needs no review before this time. */
  reviewAt: number
  /** The facts that decide its alarms, at the last review. */
  summary: string
  wasOverdue: boolean
}

/** This node's watches, by `watchId`. A silence is counted only when its watch is read, so time passes at no cost per watch. */
export class WatchTable {
  readonly #o: WatchTableOptions
  #entries = new Map<string, Entry>()
  /** The time for which this process has observed the senders. */
  #observedMs = 0
  #savedAt = 0
  #hasChanges = false

  constructor(options: WatchTableOptions) {
    this.#o = options
  }

  load(): void {
    const { values } = this.#o
    const progressMs = z.number().catch(0).parse(values.read(progressKey)?.value)
    this.#savedAt = this.#observedMs - progressMs
    this.#entries = new Map(
      savedSchema
        .parse(values.read(storageKey)?.value)
        .map(({ isCounting, ...watch }) => [watch.program, newEntry(watch, this.#savedAt, isCounting)]),
    )
  }

  save(): void {
    const { values } = this.#o
    if (this.#hasChanges) this.#savedAt = this.#observedMs
    // First, so that a crash between the writes cannot lengthen a silence.
    if (this.#entries.size > 0) values.note(progressKey, this.#observedMs - this.#savedAt)
    if (!this.#hasChanges) return
    const saved = [...this.#entries.values()].map((entry) => ({
      ...this.#count(entry),
      isCounting: entry.isCounting,
    }))
    values.note(storageKey, saved)
    this.#hasChanges = false
  }

  /** Adds to the silence of every sender that this node monitors. */
  observe(elapsedMs: number): void {
    this.#observedMs += elapsedMs
  }

  /** Undefined: the program or address has no heartbeat. Call `touch` after changing the watch. */
  get(id: string): Watched | undefined {
    const { directory } = this.#o
    const { programId, address } = parseWatchId(id)
    const program = directory.people.get(programId)
    const { heartbeatEveryMs: everyMs, heartbeatSetAt: setAt } = directory.sources.get(programId)
    if (program === undefined || everyMs === null || setAt === null) return undefined
    if (address !== undefined && !heartbeatAddresses(directory, program).includes(address)) return undefined
    const entry =
      this.#entries.get(id) ??
      newEntry({ program: id, setAt, version: 0, beatAt: null, site: null, ...noSilence }, this.#observedMs)
    const watch = this.#count(entry)
    if (watch.setAt !== setAt) Object.assign(watch, noSilence, { setAt })
    this.#entries.set(id, entry)
    return { program, address, everyMs, watch }
  }

  /** The IDs of a program's own watch and of those of its addresses. */
  idsOf(program: PersonRecord): string[] {
    return [
      program.id,
      ...heartbeatAddresses(this.#o.directory, program).map((each) => watchId(program.id, each)),
    ]
  }

  of(program: PersonRecord): Watched[] {
    return this.idsOf(program).flatMap((id) => this.get(id) ?? [])
  }

  all(): Watched[] {
    return this.#o.directory.programs().flatMap((program) => this.of(program))
  }

  /** Has the next review look at this watch. */
  touch(id: string): void {
    this.get(id)
    const entry = this.#entries.get(id)
    if (entry !== undefined) entry.reviewAt = -Infinity
  }

  /** Has the next review look at every watch. */
  touchAll(): void {
    for (const entry of this.#entries.values()) entry.reviewAt = -Infinity
    for (const program of this.#o.directory.programs())
      for (const id of this.idsOf(program)) if (!this.#entries.has(id)) this.touch(id)
  }

  /**
   * Looks at the watches that were touched or are due.
   * @returns the IDs of the watches whose alarms may have to change, and the watches that have just become overdue here
   */
  review(): { changed: string[]; overdue: Watch[] } {
    const changed: string[] = []
    const overdue: Watch[] = []
    for (const [id, entry] of this.#entries) {
      if (entry.reviewAt > this.#observedMs) continue
      const { summary, wasOverdue } = entry
      const watched = this.get(id)
      if (watched === undefined) this.#entries.delete(id)
      else this.#review(entry, watched)
      if (watched === undefined || entry.summary !== summary) changed.push(id)
      if (watched && entry.isCounting && entry.wasOverdue && !wasOverdue) overdue.push(watched.watch)
    }
    this.#hasChanges ||= changed.length > 0
    return { changed, overdue }
  }

  /** Suspension and revocation are deliberate. An expired token is a fault, and stays listed. */
  isPaused({ id, status }: PersonRecord): boolean {
    return status !== 'active' || this.#o.directory.sessionsOf(id).length === 0
  }

  /** The channels of the program's alarms that this node has. */
  channelsOf(program: PersonRecord): ChannelRecord[] {
    return assignedChannels(this.#o.directory, program).filter((channel) => may('send', channel, program))
  }

  /** At the core: whether an edge node has the program's interval, a valid token and a channel for its alarm. */
  canMonitor(edge: EdgeRecord, program: PersonRecord): boolean {
    const { directory, clock } = this.#o
    return (
      !edge.isGateway &&
      newestToken(directory.sessions, program.id, clock.now()) !== undefined &&
      assignedChannels(directory, program).some((channel) => isServedAt(directory, edge, channel))
    )
  }

  /** At the core: the edge node that monitors the program. */
  siteOf({ program, watch }: Watched): EdgeRecord | undefined {
    const edge = this.#o.edgeId === null ? this.#o.directory.edges.get(watch.site ?? '') : undefined
    return edge && this.canMonitor(edge, program) ? edge : undefined
  }

  isMonitoredHere(watched: Watched): boolean {
    const { edgeId } = this.#o
    return edgeId === null ? this.siteOf(watched) === undefined : watched.watch.site === edgeId
  }

  #count(entry: Entry): Watch {
    if (entry.isCounting) entry.watch.silentMs += this.#observedMs - entry.countedAt
    entry.countedAt = this.#observedMs
    return entry.watch
  }

  #review(entry: Entry, watched: Watched): void {
    const { directory } = this.#o
    const { program, address, watch, everyMs } = watched
    const isPaused = this.isPaused(program)
    if (isPaused) Object.assign(watch, noSilence)
    // An address that has never sent anything may be a spare.
    const isSpare = address !== undefined && watch.version === 0
    entry.isCounting = !isPaused && !isSpare && this.isMonitoredHere(watched)
    entry.wasOverdue = isOverdue(watch, everyMs)
    const remainingMs = toleratedMs(everyMs) + watch.excusedMs - watch.silentMs
    entry.reviewAt = entry.isCounting && !entry.wasOverdue ? this.#observedMs + remainingMs : Infinity
    const site = this.siteOf(watched)
    const channels = this.channelsOf(program).map(
      (each) => `${each.no}${site && isServedAt(directory, site, each) ? 's' : ''}`,
    )
    const { version, setAt, excusedMs, failure, succeededAt } = watch
    const facts = [version, setAt, excusedMs, failure?.at, succeededAt, isPaused, entry.isCounting]
    entry.summary = [...facts, entry.wasOverdue, ...channels].join()
  }
}

const newEntry = (watch: Watch, countedAt: number, isCounting = false): Entry => ({
  ...{ watch, isCounting, countedAt },
  ...{ reviewAt: -Infinity, summary: '', wasOverdue: false },
})
