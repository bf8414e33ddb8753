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
  'backupTarget.status': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'backupTarget.test': { who: ['owner', 'operator'], result: 'runs' },
  // Copies stay encrypted, but older ones on the target are pruned.
  'backupTarget.set': { who: ['owner', 'operator'], result: 'erases' },
  'backupTarget.retry': { who: ['owner', 'operator'], result: 'runs' },
  'backupTarget.sshKey': { who: ['owner', 'operator'], result: 'runs' },
  // Alerts.
  'alerts.list': { who: [...nodeAdmins, 'security', 'auditor', 'helpdesk'], result: 'shows' },
} as const satisfies Record<string, Rule>
