import { addressAlarmKey, type HeartbeatView, heartbeatAlarmKey } from '@holdfast/api/contract/heartbeats'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Listeners } from '../../../data/changes.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { unmapped } from '../../../platform/address-scope.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { addressesOf } from '../../../platform/networks.ts'
import type { ChannelRecord, PersonRecord } from '../../../state/directory.ts'
import { heartbeatAddresses } from '../../../state/heartbeat-addresses.ts'
import {
  type FaultSource,
  type FaultState,
  isActive,
  type NodeFault,
  storedState,
} from '../intake/node-faults.ts'
import { excuse, isOverdue, toleratedMs, watchId } from './watch.ts'
import { WatchExchange, type WatchExchangeOptions } from './watch-exchange.ts'
import { type Watched, WatchTable, type WatchTableOptions } from './watch-table.ts'

const heartbeatLimits = {
  tickMs: 500,
  /** A late tick counts at most this much, because beats may still be waiting in the sockets. */
  maxTickMs: 1000,
  /** A longer pause of the process is downtime. */
  stallMs: 5000,
  saveEveryMs: 5000,
  /** All watches are reviewed at most this often after changes of accounts, tokens, channels or sites. */
  sweepAfterMs: 2000,
  /** The same without a change, because a token's expiry moves its sender's monitoring to the core. */
  sweepEveryMs: 60_000,
} as const

export type HeartbeatsOptions = WatchTableOptions &
  WatchExchangeOptions &
  FaultSource & {
    standing: Pick<Standing, 'remoteCore' | 'readOnly'>
    /** The reason why clients are refused; null: they are served. */
    closed: () => Text | null
  }

export const faultOf = (program: PersonRecord, channel: ChannelRecord, key: string): NodeFault => ({
  ...{ program, channel, key },
  idPrefix: `${heartbeatAlarmKey}-`,
})

/** The fault that the silence of a program, or of 1 of its addresses, is in a channel. */
export const silenceOf = (
  program: PersonRecord,
  channel: ChannelRecord,
  address: string | undefined,
): NodeFault =>
  faultOf(program, channel, address === undefined ? heartbeatAlarmKey : addressAlarmKey(address))

/** An alarm's occurrence is the version of the last beat, or the `at` of the failure. */
export const versionOf = (state: FaultState | undefined): number => Number(state?.occurrence) || 0

/** Measures the silence of each program that has a heartbeat. `HeartbeatAlarms` posts the results. See DESIGN.md. */
export class Heartbeats implements Part {
  readonly name = 'heartbeats'
  readonly jobs: Job[]
  readonly exchange: WatchExchange
  readonly table: WatchTable
  /** IDs of the watches whose alarms may differ from them. `HeartbeatAlarms` removes them. */
  readonly changed = new Set<string>()
  readonly committed: Listeners = {
    source: (ids) => {
      for (const id of ids) this.table.touch(id)
      this.#requestSweep()
    },
    person: () => this.#requestSweep(),
    session: () => this.#requestSweep(),
    channel: () => this.#requestSweep(),
    edge: () => this.#requestSweep(),
  }
  readonly #o: HeartbeatsOptions
  /** False in a worker process and at a gateway, which only forward beats. */
  readonly #monitors: boolean
  /** Monotonic. -Infinity: there was downtime since the last tick. */
  #countedAt = -Infinity
  #loadedAt = -Infinity
  #sweptAt = -Infinity
  #needsSweep = false

  constructor(options: HeartbeatsOptions) {
    const { standing, isWorker } = options
    const { tickMs, saveEveryMs } = heartbeatLimits
    this.#o = options
    this.#monitors = !isWorker && !standing.isGateway
    this.table = new WatchTable(options)
    this.exchange = new WatchExchange(options, this.table)
    this.jobs = [new Job({ name: 'heartbeats', everyMs: tickMs, run: () => this.#tick() })]
    if (this.#monitors)
      this.jobs.push(new Job({ name: 'heartbeat-state', everyMs: saveEveryMs, run: () => this.table.save() }))
    if (standing.remoteCore !== null) return
    // A member that fails or returns may have missed beats.
    standing.peers?.onGone(() => this.interrupted())
    standing.peers?.onStale(() => this.interrupted())
  }

  start(): void {
    if (!this.#monitors) return
    this.table.load()
    this.exchange.start()
    this.#count()
  }

  stop(): void {
    if (!this.#monitors) return
    this.table.review()
    this.table.save()
  }

  /**
   * Records a beat if this account has a heartbeat.
   * @param remote the sender's address, or the origin of an HTTP request
   * @param isSuccess the request reports a successful run
   */
  heard(personId: string, remote = '', { isSuccess = false } = {}): void {
    const { people, edges } = this.#o.directory
    const program = people.get(personId)
    if (!program?.can) return
    const [known, told, via] = addressesOf(remote)
    const edge = via === undefined ? undefined : [...edges.values()].find(({ name }) => name === via)
    // A site has already counted the request that it forwards.
    if (edge !== undefined && this.table.canMonitor(edge, program)) return
    this.exchange.beat(personId)
    const address = unmapped(told ?? known)
    if (heartbeatAddresses(this.#o.directory, program).includes(address))
      this.exchange.beat(watchId(personId, address))
    if (isSuccess) this.exchange.succeeded(personId)
  }

  /** Reports downtime of a process that receives beats. */
  interrupted(): void {
    this.#countedAt = -Infinity
  }

  view(programId: string): HeartbeatView | null {
    const now = this.#o.clock.monotonic()
    if (this.#o.isWorker && now - this.#loadedAt > heartbeatLimits.tickMs) {
      this.#loadedAt = now
      this.table.load()
    }
    const watched = this.table.get(programId)
    if (watched === undefined) return null
    const missingAddresses = this.table
      .of(watched.program)
      .flatMap((each) =>
        each.address !== undefined && this.#stateOf(each) === 'missing' ? [each.address] : [],
      )
    return {
      expectEveryMs: watched.everyMs,
      ...(missingAddresses.length > 0
        ? { state: 'missing', missingAddresses }
        : { state: this.#stateOf(watched) }),
      lastBeatAt: watched.watch.beatAt,
      site: this.table.siteOf(watched)?.name ?? null,
    }
  }

  /** Whether the current silence has an active alarm. */
  isRaised({ program, address, watch }: Watched): boolean {
    return this.table.channelsOf(program).some((channel) => {
      const state = storedState(this.#o, silenceOf(program, channel, address))
      return isActive(state) && versionOf(state) >= watch.version
    })
  }

  /** False during downtime, in which a beat may be lost. */
  get isObserving(): boolean {
    return this.#isServing && this.#countedAt > -Infinity
  }

  #stateOf(watched: Watched): HeartbeatView['state'] {
    const { program, watch, everyMs } = watched
    if (this.table.isPaused(program)) return 'paused'
    if (this.table.siteOf(watched)?.node === null) return 'unknown'
    if (isOverdue(watch, everyMs) || this.isRaised(watched)) return 'missing'
    if (watch.failure) return 'failed'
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
    const { stallMs, maxTickMs, sweepAfterMs, sweepEveryMs } = heartbeatLimits
    const now = this.#o.clock.monotonic()
    const elapsedMs = Math.round(now - this.#countedAt)
    this.#countedAt = now
    const wasDown = elapsedMs > stallMs
    if (!wasDown) this.table.observe(Math.min(elapsedMs, maxTickMs))
    else
      for (const watched of this.table.all())
        if (this.table.isMonitoredHere(watched)) excuse(watched.watch, watched.everyMs)
    if (wasDown || now - this.#sweptAt >= (this.#needsSweep ? sweepAfterMs : sweepEveryMs)) {
      this.table.touchAll()
      this.#sweptAt = now
      this.#needsSweep = false
    }
    const { changed, overdue } = this.table.review()
    for (const id of changed) this.changed.add(id)
    for (const watch of overdue) this.exchange.report(watch)
  }

  #requestSweep(): void {
    this.#needsSweep = true
  }
}
