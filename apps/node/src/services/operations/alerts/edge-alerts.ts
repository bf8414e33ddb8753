/**
 * An edge node announces that its alerts have changed, and the core then fetches them. The announcement has no content, so the
 * collector's limits also apply to a compromised edge node.
 */
import * as z from 'zod'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Directory } from '../../../state/directory.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { EdgeReport, type EdgeReportOptions } from './edge-report.ts'
import { type NodeAlertsOptions, shareAlerts } from './node-alerts.ts'

/** On an edge link and between members. */
export const alertsChangedKind = 'alerts.changed'
const checkMs = 1000
const edgeIdSchema = z.string().max(40)

interface EdgeAlertsOptions extends NodeAlertsOptions, Omit<EdgeReportOptions, 'canReport'> {
  directory: Directory
  standing: Pick<Standing, 'peers'>
}

/** The edge node's end. */
export function edgeAlertsPart(options: EdgeAlertsOptions, canReport: () => boolean): Part {
  const { nodeCalls, directory, standing } = options
  const report = new EdgeReport({ ...options, canReport })
  shareAlerts({ nodeCalls, alerts: { list: () => report.fetch() } })
  let announced: string | null = null
  standing.peers?.onStale(() => {
    announced = null
  })
  const run = () => {
    report.update()
    if (!canReport() || !coreSupports(directory, 'edgeAlertReports')) {
      announced = null
      return
    }
    // Without the texts, whose counters would keep a metered link busy.
    const current = JSON.stringify(report.list().map(({ code, level }) => [code, level]))
    if (current !== announced) standing.peers?.send(alertsChangedKind, {})
    announced = current
  }
  return { name: 'edge-alerts', jobs: [new Job({ name: 'alert-report', everyMs: checkMs, run })] }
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
