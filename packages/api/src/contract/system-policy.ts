/** The rows of the policy table for nodes, alerts and backup targets. */
import type { Role, Rule } from './policy.ts'

/** Roles that configure nodes. */
export const nodeAdmins: readonly Role[] = ['owner', 'operator', 'installer']

export const systemPolicy = {
  // Restart.
  'nodes.restartPlan': { who: nodeAdmins, result: 'shows' },
  'nodes.restart': { who: nodeAdmins, result: 'runs' },
  // Node settings and inputs.
  // Logs and charts.
  // The appliance's network, time servers and power.
  // Backup targets.
  // Alerts.
  'alerts.list': { who: [...nodeAdmins, 'security', 'auditor', 'helpdesk'], result: 'shows' },
} as const satisfies Record<string, Rule>
