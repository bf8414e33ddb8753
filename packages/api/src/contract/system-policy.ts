/** The rows of the policy table for nodes, alerts, backup targets and audit forwarding. */
import { type Role, type Rule, staff } from './policy-rule.ts'

/** Roles that configure nodes. */
export const nodeAdmins: readonly Role[] = ['owner', 'operator', 'installer']

const alertAdmins: readonly Role[] = ['owner', 'security', 'operator']
const alertReaders: readonly Role[] = [...alertAdmins, 'installer', 'auditor', 'helpdesk']

export const systemPolicy = {
  // Restart.
  'nodes.restartPlan': { who: nodeAdmins, result: 'shows' },
  'nodes.restart': { who: nodeAdmins, result: 'runs' },
  // Node settings and inputs.
  'nodeConfig.get': { who: [...nodeAdmins, 'security'], result: 'shows' },
  'nodeConfig.inputs': { who: [...nodeAdmins, 'security'], result: 'shows' },
  'nodeConfig.set': { who: nodeAdmins, result: 'runs' },
  'nodeConfig.confirm': { who: nodeAdmins, result: 'runs' },
  'nodeConfig.revert': { who: nodeAdmins, result: 'runs' },
  'nodeConfig.createMetricsToken': { who: nodeAdmins, result: 'runs' },
  'nodeConfig.revokeMetricsToken': { who: [...nodeAdmins, 'security'], result: 'runs' },
  // Logs and charts.
  'nodeJobs.list': { who: [...nodeAdmins, 'security', 'auditor', 'helpdesk'], result: 'shows' },
  'nodeStatus.get': { who: [...nodeAdmins, 'security', 'auditor', 'helpdesk'], result: 'shows' },
  'nodeStatus.charts': { who: [...nodeAdmins, 'security', 'auditor', 'helpdesk'], result: 'shows' },
  'nodeLogs.read': { who: [...nodeAdmins, 'security'], result: 'shows' },
  'nodeLogs.supportReport': { who: [...nodeAdmins, 'security'], result: 'shows' },
  // The appliance's network, time servers and power.
  'machine.platform': { who: [...nodeAdmins, 'security'], result: 'shows' },
  'machine.network': { who: [...nodeAdmins, 'security'], result: 'shows' },
  'machine.changeNetwork': { who: nodeAdmins, result: 'runs' },
  'machine.confirmNetwork': { who: nodeAdmins, result: 'runs' },
  // Proved by the token that `machine.changeNetwork` returned.
  'machine.confirmNetworkByToken': { who: 'public', result: 'enters' },
  'machine.revertNetwork': { who: nodeAdmins, result: 'runs' },
  'machine.timeServers': { who: [...nodeAdmins, 'security'], result: 'shows' },
  // Like `time.set`: retention deletes messages by the server's time.
  'machine.setTimeServers': { who: ['owner', 'operator'], result: 'erases' },
  'machine.power': { who: nodeAdmins, result: 'runs' },
  'machine.updateBootLoader': { who: nodeAdmins, result: 'runs' },
  // The security report and disk recovery keys.
  'security.report': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'security.diskKeys': { who: ['owner'], result: 'keys' },
  // Needs the key's hash, which only `security.diskKeys` returns.
  'security.markDiskKeysSaved': { who: ['owner'], result: 'runs' },
  // Backup targets.
  'backupTarget.status': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'backupTarget.test': { who: ['owner', 'operator'], result: 'runs' },
  // Copies stay encrypted, but older ones on the target are pruned.
  'backupTarget.set': { who: ['owner', 'operator'], result: 'erases' },
  'backupTarget.retry': { who: ['owner', 'operator'], result: 'runs' },
  'backupTarget.sshKey': { who: ['owner', 'operator'], result: 'runs' },
  'backupTarget.replaceSshKey': { who: ['owner', 'operator'], result: 'erases' },
  // Ownership.
  'ownership.list': { who: staff, result: 'shows' },
  // Each resource also needs the right to set it up. A token works again, and a backup target is pruned again.
  'ownership.takeOver': { who: alertAdmins, result: 'erases' },
  // Audit forwarding.
  'auditForwarding.status': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'auditForwarding.test': { who: ['owner', 'security'], result: 'runs' },
  'auditForwarding.set': { who: ['owner', 'security'], result: 'rules' },
  // Alerts.
  'alerts.list': { who: alertReaders, result: 'shows' },
  'alerts.resolved': { who: alertReaders, result: 'shows' },
  'alerts.mute': { who: alertAdmins, result: 'runs' },
  'alerts.config': { who: alertAdmins, result: 'shows' },
  // Only for a channel in which the caller may post.
  'alerts.saveRule': { who: alertAdmins, result: 'runs' },
  'alerts.removeRule': { who: alertAdmins, result: 'runs' },
  'alerts.setRelay': { who: alertAdmins, result: 'runs' },
  'alerts.setDefault': { who: alertAdmins, result: 'runs' },
  'alerts.test': { who: alertAdmins, result: 'runs' },
} as const satisfies Record<string, Rule>
