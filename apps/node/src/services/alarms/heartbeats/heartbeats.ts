import type { HeartbeatView } from '@holdfast/api/contract/heartbeats'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { addressesOf } from '../../../platform/networks.ts'
import { HeartbeatAlarms, type HeartbeatAlarmsOptions } from './heartbeat-alarms.ts'
import { excuse, isOverdue, noSilence, toleratedMs } from './watch.ts'
import { WatchExchange, type WatchExchangeOptions } from './watch-exchange.ts'
import { type Watched, WatchTable, type WatchTableOptions } from './watch-table.ts'

const heartbeatLimits = {
  tickMs: 500,
  /** A late tick counts at most this much, because beats may still be waiting in the sockets. */
  maxTickMs: 1000,
  /** A longer pause of the process is downtime. */
  stallMs: 5000,
  saveEveryMs: 5000,
} as const

export type HeartbeatsOptions = WatchTableOptions &
  WatchExchangeOptions &
  HeartbeatAlarmsOptions & {
    standing: Pick<Standing, 'leads' | 'readOnly'>
    /** The reason why clients are refused; null: they are served. */
    closed: () => string | null
  }

/** Raises an alarm for a program that has sent nothing for its interval. See DESIGN.md. */
export class Heartbeats implements Part {
  readonly name = 'heartbeats'
  readonly jobs: Job[]
  readonly exchange: WatchExchange
  readonly #o: HeartbeatsOptions
  readonly #table: WatchTable
  readonly #alarms: HeartbeatAlarms
  /** False in a worker process and at a gateway, which only forward beats. */
  readonly #monitors: boolean
  /** Monotonic. -Infinity: there was downtime since the last tick. */
  #countedAt = -Infinity
  #loadedAt = -Infinity

  constructor(options: HeartbeatsOptions) {
    const { standing, isWorker } = options
    const { tickMs, saveEveryMs } = heartbeatLimits
    this.#o = options
    this.#monitors = !isWorker && !standing.isGateway
    this.#table = new WatchTable(options)
    this.exchange = new WatchExchange(options, this.#table)
    this.#alarms = new HeartbeatAlarms(options, this.#table, this.exchange)
    this.jobs = [new Job({ name: 'heartbeats', everyMs: tickMs, run: () => this.#tick() })]
    if (this.#monitors)
      this.jobs.push(
        new Job({ name: 'heartbeat-alarms', everyMs: tickMs, alertLevel: 'alert', run: () => this.#post() }),
        new Job({ name: 'heartbeat-state', everyMs: saveEveryMs, run: () => this.#table.save() }),
      )
    if (standing.home !== null) return
    // A member that fails or returns may have missed beats.
    standing.peers?.onGone(() => this.interrupted())
    standing.peers?.onStale(() => this.interrupted())
  }

  async start(): Promise<void> {
    if (!this.#monitors) return
    this.#table.load()
    this.exchange.start()
    this.#count()
    await this.#alarms.loadQueued()
  }

  stop(): void {
    if (this.#monitors) this.#table.save()
  }

  /** Records a beat if this account has a heartbeat. @param remote the origin of an HTTP request */
  heard(personId: string, remote = ''): void {
    const { people, edges } = this.#o.directory
    const program = people.get(personId)
    if (!program?.can) return
    const [, , via] = addressesOf(remote)
    const edge = via === undefined ? undefined : [...edges.values()].find(({ name }) => name === via)
    // A site has already counted the request that it forwards.
    if (edge === undefined || !this.#table.canMonitor(edge, program)) this.exchange.beat(personId)
  }

  /** Reports downtime of a process that receives beats. */
  interrupted(): void {
    this.#countedAt = -Infinity
  }

  view(programId: string): HeartbeatView | null {
    const now = this.#o.clock.monotonic()
    if (this.#o.isWorker && now - this.#loadedAt > heartbeatLimits.tickMs) {
      this.#loadedAt = now
      this.#table.load()
    }
    const watched = this.#table.get(programId)
    if (watched === undefined) return null
    return {
      expectEveryMs: watched.everyMs,
      state: this.#stateOf(watched),
      lastBeatAt: watched.watch.beatAt,
      site: this.#table.siteOf(watched)?.name ?? null,
    }
  }

  #stateOf(watched: Watched): HeartbeatView['state'] {
    const { program, watch, everyMs } = watched
    if (this.#table.isPaused(program)) return 'paused'
    if (this.#table.siteOf(watched)?.node === null) return 'unknown'
    if (isOverdue(watch, everyMs) || this.#alarms.isRaised(watched)) return 'missing'
    return watch.beatAt === null || watch.silentMs > toleratedMs(everyMs) ? 'waiting' : 'healthy'
  }

  get #isServing(): boolean {
    return this.#o.closed() === null && this.#o.standing.readOnly() === null
  }

  #tick(): void {
    if (this.#monitors) this.#count()
    this.exchange.flush()
  }

  #count(): void {
    if (!this.#isServing) return void this.interrupted()
    const now = this.#o.clock.monotonic()
    const elapsedMs = Math.round(now - this.#countedAt)
    this.#countedAt = now
    for (const watched of this.#table.all()) {
      const { program, watch, everyMs } = watched
      const wasOverdue = isOverdue(watch, everyMs)
      if (this.#table.isPaused(program)) Object.assign(watch, noSilence)
      else if (!this.#table.isMonitoredHere(watched)) continue
      else if (elapsedMs > heartbeatLimits.stallMs) excuse(watch, everyMs)
      else watch.silentMs += Math.min(elapsedMs, heartbeatLimits.maxTickMs)
      if (wasOverdue || !isOverdue(watch, everyMs)) continue
      this.exchange.report(watch)
      this.jobs[1]?.wake()
    }
  }

  async #post(): Promise<void> {
    const { home, leads } = this.#o.standing
    if (this.#isServing && this.#countedAt > -Infinity && (home !== null || leads()))
      await this.#alarms.post()
  }
}
