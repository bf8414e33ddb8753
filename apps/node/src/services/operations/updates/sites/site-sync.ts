/** Sends each site that is connected to this core node its order, and records its report. Calls are rare, because links may be metered. */
import { isDeepStrictEqual } from 'node:util'
import type { Authority } from '../../../../data/authority.ts'
import { backoffMs } from '../../../../platform/jobs/backoff.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { EdgeRecord } from '../../../../state/directory.ts'
import {
  afterReport,
  hasExpired,
  isActive,
  requestExpiresAt,
  type SiteUpdate,
  siteKey,
} from '../../../../state/site-update.ts'
import type { EdgeCalls } from '../../../cluster/nodes/edge-calls.ts'
import type { BundleArchive } from './bundle-archive.ts'
import type { BundleSender } from './bundle-sender.ts'
import { type SiteOrder, syncCall } from './sync-call.ts'

/** Between calls with the same order, while the site works or does not answer. */
const backoff = { firstMs: 1000, maxMs: 60_000 }
const idleMs = 6 * 3_600_000
/** A running transfer is reported at least in this many steps. */
const progressSteps = 50

interface Options extends Pick<Authority, 'directory' | 'proposer' | 'clock' | 'logger'> {
  edgeCalls: Pick<EdgeCalls, 'has' | 'call'>
  archive: Pick<BundleArchive, 'bundle' | 'path'>
  sender: Pick<BundleSender, 'offsetOf'>
}

interface Schedule {
  /** The facts whose change needs a call at once. */
  trigger: string
  calls: number
  /** Monotonic; Infinity during a call. */
  dueAt: number
}

export class SiteSync {
  readonly #o: Options
  readonly #schedules = new Map<string, Schedule>()

  constructor(options: Options) {
    this.#o = options
  }

  /** Starts the calls that are due, and waits for none: a slow link must not delay the other sites. */
  tick(): void {
    const { directory, edgeCalls, sender, clock } = this.#o
    for (const id of this.#schedules.keys()) if (!directory.edges.has(id)) this.#schedules.delete(id)
    for (const edge of directory.edges.values()) {
      if (edge.isGateway || !edgeCalls.has(edge.id)) continue
      const { update } = directory.settings.get(siteKey(edge.id))
      const order = update && this.#orderOf(update)
      const offset = sender.offsetOf(edge.id)
      const step = update && offset !== null && Math.floor((offset / update.bytes) * progressSteps)
      const isUnsettled = update !== null && update.state !== 'updated' && update.state !== 'cancelled'
      const trigger = JSON.stringify([order, edge.version, step, isUnsettled && edge.metAt])
      const previous = this.#schedules.get(edge.id)
      const isSame = previous?.trigger === trigger
      if (previous?.dueAt === Infinity || (isSame && clock.monotonic() < previous.dueAt)) continue
      const schedule = { trigger, calls: isSame ? previous.calls + 1 : 1, dueAt: Infinity }
      this.#schedules.set(edge.id, schedule)
      void this.#call(edge, order).then((isIdle) => {
        schedule.dueAt = clock.monotonic() + (isIdle ? idleMs : backoffMs(backoff, schedule.calls))
      })
    }
  }

  #orderOf(update: SiteUpdate): SiteOrder {
    const { id, bundle, bytes, version, by, again } = update
    const action = this.#actionOf(update)
    const expiry = action === 'install' && { expiresAt: requestExpiresAt(update) }
    return { id, action, bundle, bytes, version, by, again, ...expiry }
  }

  #actionOf(update: SiteUpdate): SiteOrder['action'] {
    const { archive, clock } = this.#o
    if (update.state === 'updated' || update.state === 'cancelled') return 'delete'
    if (update.state === 'requested' && !hasExpired(update, clock.now())) return 'install'
    const canSend = archive.bundle?.id === update.bundle && archive.path !== null
    return update.state === 'sending' && canSend ? 'fetch' : 'keep'
  }

  /** Never rejects. @returns whether the site has nothing in progress */
  async #call(edge: EdgeRecord, order: SiteOrder | null): Promise<boolean> {
    const { edgeCalls, directory, proposer, clock, logger } = this.#o
    const linkVersion = edge.version
    try {
      const report = syncCall.result.parse(
        await edgeCalls.call(edge, { operation: syncCall.name, input: { order } }),
      )
      const { progress } = report
      const machine = { ...report.machine, linkVersion }
      const known = directory.settings.get(siteKey(edge.id))
      const update = known.update && progress && afterReport(known.update, progress, clock.now())
      if (!isDeepStrictEqual(known, { machine, update: update ?? known.update }))
        await proposer.propose('siteUpdate.report', systemActor, { site: edge.id, machine, progress })
      return !isActive(update) || (update?.state === 'ready' && progress?.phase === 'ready')
    } catch (error) {
      logger.debug({ err: error, edge: edge.name }, 'a site did not report its update status')
      return false
    }
  }
}
