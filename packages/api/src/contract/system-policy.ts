/** The rows of the policy table for nodes, alerts and backup targets. */
import type { Role, Rule } from './policy.ts'

/** Roles that configure nodes. */
export const nodeAdmins: readonly Role[] = ['owner', 'operator', 'installer']

const alertAdmins: readonly Role[] = ['owner', 'security', 'operator']
const alertReaders: readonly Role[] = [...alertAdmins, 'installer', 'auditor', 'helpdesk']

export const systemPolicy = {
  // Restart.
  'nodes.restartPlan': { who: nodeAdmins, result: 'shows' },
  'nodes.restart': { who: nodeAdmins, result: 'runs' },
  // Node settings and inputs.
  // Logs and charts.
  // The appliance's network, time servers and power.
  // Backup targets.
  // Alerts.
  'alerts.list': { who: alertReaders, result: 'shows' },
  'alerts.resolved': { who: alertReaders, result: 'shows' },
  'alerts.mute': { who: alertAdmins, result: 'runs' },
  'alerts.config': { who: alertAdmins, result: 'shows' },
  // Only for a channel in which the caller may post.
  'alerts.saveRule': { who: alertAdmins, result: 'runs' },
  'alerts.removeRule': { who: alertAdmins, result: 'runs' },
  'alerts.setRelay': { who: alertAdmins, result: 'runs' },
  'alerts.test': { who: alertAdmins, result: 'runs' },
} as const satisfies Record<string, Rule>
