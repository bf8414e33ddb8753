/**
 * 1. A process that cannot monitor a program (a worker, a gateway, a site without its channels) forwards its beats and successes to the core.
 * 2. A member broadcasts each changed watch, and sends all watches to a member that has missed frames.
 * 3. A site reports a new, overdue, returned, failed or recovered sender at once, and other beats once a minute.
 * 4. The core sends a site the watch of a sender that has moved away, and the site's own watches when it connects.
 */
import * as z from 'zod'
import type { Standing } from '../../../data/standing.ts'
import { heartbeatsKind } from '../../../edge/link/protocol.ts'
import type { Clock } from '../../../platform/clock.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import { merge, noSilence, parseWatchId, toleratedMs, type Watch, watchSchema } from './watch.ts'
import type { Watched, WatchTable, WatchTableOptions } from './watch-table.ts'

const exchangeLimits = {
  itemsPerFrame: 200,
  /** Of the watches that have a failure's text. */
  failuresPerFrame: 5,
  siteReportMs: 60_000,
  /** Repairs the reports that a congested link has dropped. */
  fullReportMs: 15 * 60_000,
} as const

const frameSchema = z.object({
  /** Watch IDs. */
  beats: z.array(watchSchema.shape.program).max(exchangeLimits.itemsPerFrame).default([]),
  successes: z.array(watchSchema.shape.program).max(exchangeLimits.itemsPerFrame).default([]),
  watches: z.array(watchSchema).max(exchangeLimits.itemsPerFrame).default([]),
})
type Frame = z.infer<typeof frameSchema>
type Send = (frame: Partial<Frame>) => void

export interface WatchExchangeOptions extends Pick<WatchTableOptions, 'directory' | 'edgeId'> {
  standing: Pick<Standing, 'peers' | 'isGateway'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  isWorker: boolean
}

export class WatchExchange {
  readonly #o: WatchExchangeOptions
  readonly #table: WatchTable
  /** The edge nodes that are linked to this node. */
  readonly #sites = new Map<string, Send>()
  readonly #beats = new Set<string>()
  readonly #successes = new Set<string>()
  readonly #changed = new Set<Watch>()
  /** Monotonic. */
  #reportAt = 0
  #fullReportAt = 0
  #isRunning = false
  /** The newest watch of each program that arrived before the state could be read. */
  readonly #early = new Map<string, Watch>()

  constructor(options: WatchExchangeOptions, table: WatchTable) {
    this.#o = options
    this.#table = table
    const { peers } = options.standing
    peers?.on(heartbeatsKind, (payload) => {
      for (const watch of frameOf(payload).watches) this.#merge(watch)
    })
    peers?.onStale(() => {
      this.#fullReportAt = 0
    })
  }

  start(): void {
    this.#isRunning = true
    for (const watch of this.#early.values()) this.#merge(watch)
    this.#early.clear()
  }

  beat(id: string): void {
    const { directory, clock, edgeId } = this.#o
    if (!directory.people.get(parseWatchId(id).programId)?.can) return
    if (this.#forwards(id)) return void this.#beats.add(id)
    const watched = this.#table.get(id)
    if (watched === undefined) return
    const { watch, everyMs } = watched
    if (watch.site !== edgeId || watch.silentMs > toleratedMs(everyMs)) this.report(watch)
    const beatAt = Math.floor(clock.now())
    this.#merge({
      ...watch,
      ...noSilence,
      beatAt,
      site: edgeId,
      version: Math.max(beatAt, watch.version + 1),
    })
    this.#changed.add(watch)
  }

  /** Records a successful run, whose request has already counted as a beat. */
  succeeded(id: string): void {
    if (this.#forwards(id)) return void this.#successes.add(id)
    const watch = this.#table.get(id)?.watch
    if (watch === undefined) return
    if (watch.failure) this.report(watch)
    const succeededAt = Math.max(Math.floor(this.#o.clock.now()), (watch.failure?.at ?? 0) + 1)
    this.#merge({ ...watch, succeededAt })
    this.#changed.add(watch)
  }

  failed({ program, watch }: Watched, failure: NonNullable<Watch['failure']>, isBeat: boolean): void {
    if (isBeat) this.beat(program.id)
    this.#merge({ ...watch, failure })
    this.report(watch)
  }

  /** Sends a watch with the next flush, even from a site. */
  report(watch: Watch): void {
    this.#changed.add(watch)
    this.#reportAt = 0
  }

  flush(): void {
    const { standing, clock, edgeId, isWorker } = this.#o
    const send: Send = (frame) => standing.peers?.send(heartbeatsKind, frame)
    for (const beats of batches([...this.#beats])) send({ beats })
    this.#beats.clear()
    for (const successes of batches([...this.#successes])) send({ successes })
    this.#successes.clear()
    const now = clock.monotonic()
    if (!isWorker && now >= this.#fullReportAt) {
      this.#fullReportAt = now + exchangeLimits.fullReportMs
      for (const { watch } of this.#table.all()) this.report(watch)
    }
    if (now < this.#reportAt || this.#changed.size === 0) return
    const due = [...this.#changed].filter(({ site }) => edgeId === null || site === edgeId)
    for (const watches of watchBatches(due)) send({ watches })
    this.#changed.clear()
    if (edgeId !== null) this.#reportAt = now + exchangeLimits.siteReportMs
  }

  follow(edgeId: string, send: Send): void {
    this.#sites.set(edgeId, send)
    const own = this.#table.all().flatMap(({ watch }) => (watch.site === edgeId ? [watch] : []))
    for (const watches of watchBatches(own)) send({ watches })
  }

  unfollow(edgeId: string): void {
    this.#sites.delete(edgeId)
  }

  fromWorker(payload: unknown): void {
    for (const id of frameOf(payload).beats) this.beat(id)
  }

  /** An edge node may be compromised, so it reports only the programs that have signed in there or post in its channels. */
  fromEdge(edgeId: string, payload: unknown, hasSignedIn: (id: string) => boolean): void {
    const { beats, successes, watches } = frameOf(payload)
    const edge = this.#o.directory.edges.get(edgeId)
    for (const id of beats) if (hasSignedIn(parseWatchId(id).programId)) this.beat(id)
    for (const id of successes.filter(hasSignedIn)) this.succeeded(id)
    const newer: Watch[] = []
    for (const reported of watches) {
      const own = this.#table.get(reported.program)
      if (!own || !edge || !this.#table.canMonitor(edge, own.program)) continue
      this.#merge({ ...reported, site: edgeId })
      this.report(own.watch)
      if (own.watch.version > reported.version) newer.push(own.watch)
    }
    for (const batch of watchBatches(newer)) this.#sites.get(edgeId)?.({ watches: batch })
  }

  #forwards(id: string): boolean {
    const { directory, edgeId, isWorker, standing } = this.#o
    const program = directory.people.get(parseWatchId(id).programId)
    const lacksChannels = edgeId !== null && !(program && assignedChannels(directory, program).length > 0)
    return isWorker || standing.isGateway || lacksChannels
  }

  #merge(reported: Watch): void {
    const { program, version } = reported
    if (!this.#isRunning) {
      if (version >= (this.#early.get(program)?.version ?? 0)) this.#early.set(program, reported)
      return
    }
    const watch = this.#table.get(program)?.watch
    if (watch === undefined) return
    const { site } = watch
    merge(watch, reported)
    this.#table.touch(program)
    if (site !== null && site !== watch.site) this.#sites.get(site)?.({ watches: [watch] })
  }
}

const frameOf = (payload: unknown): Frame => frameSchema.safeParse(payload).data ?? frameSchema.parse({})

function* watchBatches(watches: readonly Watch[]): Generator<Watch[]> {
  yield* batches(watches.filter(({ failure }) => !failure))
  yield* batches(
    watches.filter(({ failure }) => failure),
    exchangeLimits.failuresPerFrame,
  )
}

function* batches<T>(items: readonly T[], size: number = exchangeLimits.itemsPerFrame): Generator<T[]> {
  for (let i = 0; i < items.length; i += size) yield items.slice(i, i + size)
}
