import type { Alert } from '@holdfast/api/contract/overview'
import * as z from 'zod'
import type { NodeCalls, NodeOperation } from '../../../data/calls/node-calls.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import { collectorLimits } from './collector.ts'

export interface NodeAlertsOptions {
  nodeCalls: Pick<NodeCalls, 'define'>
  alerts: Pick<Alerts, 'list'>
}

/** Lets other nodes fetch this node's open alerts, and returns the function that fetches theirs. */
export const shareAlerts = ({
  nodeCalls,
  alerts,
}: NodeAlertsOptions): NodeOperation<Record<string, never>, Alert[]> =>
  nodeCalls.define('alerts.open', z.object({}), () =>
    alerts
      .list()
      .slice(0, collectorLimits.alertsPerNode)
      .map((alert) => ({ ...alert, message: alert.message.slice(0, collectorLimits.messageChars) })),
  )
