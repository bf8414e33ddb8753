import type { AlertList, AlertsApi } from '@holdfast/api/contract/alerts'
import type { EdgesApi } from '@holdfast/api/contract/edges'
import type { Authority } from '../../data/authority.ts'
import type { Part } from '../../data/part.ts'
import { AlertCollector } from './collector.ts'
import { type NodeAlertsOptions, shareAlerts } from './node-alerts.ts'

export interface AlertsOptions extends NodeAlertsOptions, Pick<Authority, 'folder' | 'directory' | 'clock'> {
  edges: Pick<EdgesApi, 'list'>
  isReachable: (nodeId: string) => boolean
}

export class AlertsService implements Part, AlertsApi {
  readonly name = 'alerts'
  readonly api = { alerts: this }
  readonly #collector: AlertCollector

  constructor(options: AlertsOptions) {
    const { folder, directory, clock, alerts, edges, isReachable } = options
    const fetch = shareAlerts(options)
    this.#collector = new AlertCollector({
      clock,
      own: () => ({ name: folder.identity.nodeName, alerts: alerts.list() }),
      members: () =>
        [...directory.nodes.values()]
          .filter(({ id }) => id !== folder.identity.nodeId)
          .map(({ id, name }) => ({ id, name, isReachable: isReachable(id) })),
      edges: () => edges.list(),
      fetch: (nodeId) => fetch(nodeId, {}),
    })
  }

  async list(): Promise<AlertList> {
    const { alerts, unknownNodes } = await this.#collector.collect()
    return { alerts: alerts.map((alert) => ({ ...alert, mutedUntil: null })), unknownNodes }
  }
}
