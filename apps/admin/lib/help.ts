/** The sections of the manual that pages and alerts link to. */
import type { SecurityFinding } from '@holdfast/api/contract/security'
import { paths, type SettingsTab } from './paths.ts'

export const pageHelp: Readonly<Record<string, string>> = {
  [paths.overview()]: 'operating/monitoring',
  [paths.nodes()]: 'operating/monitoring#nodes',
  [paths.backups()]: 'operating/backup',
  [paths.updates()]: 'operating/update',
  [paths.messages()]: 'using/messages',
  [paths.presence()]: 'concepts/devices',
  [paths.people()]: 'operating/people-and-devices',
  [paths.devices()]: 'operating/people-and-devices',
  [paths.channels()]: 'concepts/channels',
  [paths.storedFiles()]: 'concepts/channels',
  [paths.alerts()]: 'operating/monitoring#alerts',
  [paths.security()]: 'operating/security#security-report',
  [paths.audit()]: 'concepts/audit',
  [paths.directory()]: 'operating/directory',
  [paths.singleSignOn()]: 'operating/single-sign-on',
  [paths.import()]: 'operating/import',
  [paths.equipment()]: 'operating/equipment',
}

export const settingsHelp: Readonly<Record<SettingsTab, string>> = {
  facility: 'operating/security',
  node: 'operating/discovery',
  clock: 'operating/clock',
  certificates: 'operating/names',
  grants: 'concepts/roles#grants-for-scripts',
  account: 'using/account',
}

export const securityHelp: Readonly<Record<SecurityFinding['check'], string>> = {
  ca: 'operating/names#replace-the-ca',
  'second-factors': 'operating/sign-in#second-factor',
  'audit-forwarding': 'operating/audit-forwarding',
  report: 'operating/security#security-report',
  encryption: 'operating/encryption',
  'disk-key': 'operating/security#disk-recovery-keys',
  'secure-boot': 'operating/secure-boot',
  'boot-loader': 'operating/secure-boot',
  certificate: 'operating/names',
  'site-certificate': 'operating/site-certificate',
  ports: 'reference/ports',
  outgoing: 'reference/ports#outgoing-connections',
  version: 'operating/update',
}

/** The table of all alerts, with the cause and remedy of each. */
export const alertTable = 'reference/alerts'
export const dutyHelp = 'using/duty'
export const maintenanceHelp = 'using/maintenance'
export const pagerHelp = 'using/phone'
export const siteCertificateHelp = 'operating/site-certificate'
export const jobTable = 'reference/jobs'

/** Alerts whose remedy has a section of its own. */
export const alertHelp: Readonly<Record<string, string>> = {
  address: 'operating/cluster#change-a-nodes-address',
  'alert-delivery': 'operating/monitoring#notifications',
  'audit-forwarding': 'operating/audit-forwarding#errors',
  backup: 'operating/backup',
  'backup-copy': 'operating/backup-copies#copy-backups-to-a-server-or-another-node',
  'backup-copy-overdue': 'operating/backup-copies#copy-backups-to-a-server-or-another-node',
  'backup-missing': 'operating/backup#set-up-backups',
  'backup-target': 'operating/backup-copies#copy-backups-to-a-server-or-another-node',
  'restore-drill': 'operating/restore#restore-drill',
  'shared-address': 'operating/failover#set-a-shared-address',
  'shared-address-inputs': 'operating/failover#set-a-shared-address',
  'shared-address-node': 'operating/failover#set-a-shared-address',
  'backup-stick': 'operating/backup-copies#download-a-backup-or-copy-it-to-a-stick',
  'built-in-program': 'operating/integrations#built-in-programs',
  'certificate-expiry': 'operating/monitoring#certificates-of-other-servers',
  chain: 'operating/cluster#check-the-status',
  clock: 'operating/clock',
  copy: 'operating/disaster-recovery#two-copies-of-a-node',
  'device-offline': 'operating/people-and-devices#offline-devices',
  'devices-offline': 'operating/people-and-devices#offline-devices',
  'directory-sync-failing': 'operating/directory-sync#failures',
  'directory-sync-held': 'operating/directory-sync#confirm-a-held-sync',
  disk: 'operating/troubleshooting#disk-full',
  'disk-key-unsaved': 'operating/security#disk-recovery-keys',
  'bond-link': 'operating/node-network',
  'card-replaced': 'operating/node-network',
  'disk-key-used': 'operating/encryption',
  'disk-unlock': 'operating/encryption',
  'duty-gap': dutyHelp,
  'duty-unreachable': dutyHelp,
  'entries-left-out': 'operating/disaster-recovery#undelivered-messages',
  'foreign-names': 'operating/names#what-the-ca-may-sign',
  'former-keys': 'operating/cluster#remove-a-node',
  generation: 'operating/disaster-recovery#if-the-lost-nodes-come-back',
  'input-delayed': 'operating/equipment#delayed-alarms',
  'input-dropped': 'operating/equipment#dropped-input',
  'input-port': 'operating/node-settings#inputs',
  'input-refused': 'operating/equipment#dropped-input',
  'input-unknown-sender': 'operating/equipment#dropped-input',
  'alarm-unanswered': 'using/escalation',
  'escalation-empty': 'using/escalation',
  'alarm-flood': 'concepts/alarms#repeats-and-all-clears',
  'job-failing': 'operating/node-logs#background-jobs',
  line: 'reference/edge-queue#what-works-during-an-outage',
  'node-unreachable': 'operating/cluster#check-the-status',
  'peer-key': 'operating/cluster#replace-a-node',
  'program-unassigned': 'operating/integrations#assigned-channels',
  quorum: 'operating/disaster-recovery#loss-of-quorum',
  'raft-log': 'operating/cluster#check-the-status',
  scanner: 'operating/malware',
  'set-aside': 'operating/disaster-recovery#undelivered-messages',
  'site-certificate-expiry': siteCertificateHelp,
  'site-certificate-failover': siteCertificateHelp,
  'site-certificate-files': siteCertificateHelp,
  'site-certificate-name': siteCertificateHelp,
  'site-certificate-partial': siteCertificateHelp,
  'site-certificate-renewal': siteCertificateHelp,
  'site-disconnected': 'reference/edge-queue#what-works-during-an-outage',
  'site-update-failed': 'operating/update#edge-nodes-and-relays',
  'state-went-back': 'operating/disaster-recovery#a-node-was-rolled-back',
  'subscriptions-closed': 'operating/integrations#assigned-channels',
  'token-expiry': 'operating/integrations#tokens',
  unfit: 'operating/cluster#check-the-status',
  unreturned: 'operating/disaster-recovery#undelivered-messages',
}
