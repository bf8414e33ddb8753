/**
 * An edge node announces that its alerts have changed, and the core then fetches them. The announcement has no content, so the
 * collector's limits also apply to a compromised edge node.
 */
import * as z from 'zod'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { EdgeReport, fingerprintOf } from './edge-report.ts'
import { type NodeAlertsOptions, shareAlerts } from './node-alerts.ts'
import { SiteNotifier, type SiteNotifierOptions } from './site-notifier.ts'

/** On an edge link and between members. */
export const alertsChangedKind = 'alerts.changed'
const checkMs = 1000
const edgeIdSchema = z.string().max(40)

type EdgeAlertsOptions = Pick<NodeAlertsOptions, 'nodeCalls'> &
  Omit<SiteNotifierOptions, 'link' | 'faults'> & {
    /** Null at a gateway, which posts nothing. */
    faults: SiteNotifierOptions['faults'] | null
  }

/** The edge node's end. */
export function edgeAlertsPart(
  options: EdgeAlertsOptions,
  log: Pick<EdgeLog, 'state' | 'peers' | 'replier'>,
): Part {
  const { nodeCalls, alerts, faults } = options
  const canReport = () => log.state.isLive
  const notifier = faults && new SiteNotifier({ ...options, faults, link: () => log.state })
  const report = new EdgeReport({ ...options, alerts: notifier ?? alerts, canReport })
  shareAlerts({ nodeCalls, alerts: { list: () => report.fetch() } })
  let announced: string | null = null
  log.peers.onStale(() => {
    announced = null
  })
  const run = () => {
    report.update()
    if (!canReport()) {
      announced = null
      return
    }
    const current = fingerprintOf(report.list())
    if (current !== announced) log.replier()(alertsChangedKind, {}, { isUrgent: true })
    announced = current
  }
  const jobs = [
    new Job({ name: 'alert-report', everyMs: checkMs, run }),
    new Job({ name: 'alert-rules', everyMs: checkMs, run: () => notifier?.step() }),
  ]
  return { name: 'edge-alerts', jobs }
}

/** The core's end. The leader may not be the member that has the link, so announcements are forwarded. */
export class EdgeAlertChanges {
  readonly #peers: Standing['peers']
  readonly #direct = new Set<string>()
  readonly #forwarded = new Set<string>()

  constructor(peers: Standing['peers']) {
    this.#peers = peers
    peers?.on(alertsChangedKind, (payload) => this.#forwarded.add(edgeIdSchema.parse(payload)))
  }

  heard(edgeId: string): void {
    this.#direct.add(edgeId)
  }

  /** Forwards the announcements since the last call, and returns the IDs of their edge nodes. */
  flush(): string[] {
    for (const id of this.#direct) this.#peers?.send(alertsChangedKind, id)
    const ids = [...this.#direct, ...this.#forwarded]
    this.#direct.clear()
    this.#forwarded.clear()
    return ids
  }
}
