import { nodeCall, noInput } from '../../../data/calls/definition.ts'
import type { NodeCalls, NodeOperation } from '../../../data/calls/node-calls.ts'
import type { CallHandlers } from '../../../data/calls/relay-calls.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import { withinLimits } from './alert-texts.ts'
import { collectorLimits, limitAlerts, type ReportedAlert, reported } from './collector.ts'

export interface NodeAlertsOptions {
  nodeCalls: Pick<NodeCalls, 'handle'>
  alerts: Pick<Alerts, 'list'>
}

const openCall = nodeCall('alerts.open', noInput, reported, { reachesRelays: true })

/** Lets other nodes fetch this node's open alerts, and returns the function that fetches theirs. */
export const shareAlerts = ({
  nodeCalls,
  alerts,
}: NodeAlertsOptions): NodeOperation<Record<string, never>, ReportedAlert[]> =>
  nodeCalls.handle(openCall, () => openAlerts(alerts))

export const shareRelayAlerts = (calls: CallHandlers, alerts: NodeAlertsOptions['alerts']): void =>
  void calls.handle(openCall, () => openAlerts(alerts))

const openAlerts = (alerts: NodeAlertsOptions['alerts']): ReportedAlert[] =>
  limitAlerts(alerts.list(), collectorLimits.alertsPerNode).map(withinLimits)
