/** The sections of the manual that pages and alerts link to. */
import { paths, type SettingsTab } from './paths.ts'

export const pageHelp: Readonly<Record<string, string>> = {
  [paths.overview()]: 'operating/monitoring',
  [paths.cluster()]: 'operating/cluster',
  [paths.topology()]: 'operating/edge',
  [paths.nodes()]: 'operating/monitoring',
  [paths.backups()]: 'operating/backup',
  [paths.updates()]: 'operating/update',
  [paths.messages()]: 'using/messages',
  [paths.presence()]: 'concepts/devices',
  [paths.people()]: 'operating/people-and-devices',
  [paths.devices()]: 'operating/people-and-devices',
  [paths.channels()]: 'concepts/channels',
  [paths.storedFiles()]: 'concepts/channels',
  [paths.alerts()]: 'operating/monitoring#alerts',
  [paths.audit()]: 'concepts/audit',
  [paths.directory()]: 'operating/directory',
  [paths.singleSignOn()]: 'operating/single-sign-on',
  [paths.import()]: 'operating/import',
}

export const settingsHelp: Readonly<Record<SettingsTab, string>> = {
  facility: 'operating/security',
  node: 'operating/discovery',
  clock: 'operating/clock',
  certificates: 'operating/names',
  tokens: 'operating/integrations',
  grants: 'concepts/roles#grants-for-scripts',
  account: 'using/account',
}

/** The table of all alerts, with the cause and remedy of each. */
export const alertTable = 'reference/alerts'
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
  'backup-stick': 'operating/backup-copies#download-a-backup-or-copy-it-to-a-stick',
  'built-in-program': 'operating/integrations#built-in-programs',
  'certificate-expiry': 'operating/monitoring#certificates-of-other-servers',
  chain: 'operating/cluster#check-the-status',
  clock: 'operating/clock',
  copy: 'operating/disaster-recovery#two-copies-of-a-node',
  'device-offline': 'operating/people-and-devices#offline-devices',
  'devices-offline': 'operating/people-and-devices#offline-devices',
  'directory-sync-failing': 'operating/directory-sync#failures',
  'directory-sync-held': 'operating/directory-sync#confirm-a-large-suspension',
  disk: 'operating/troubleshooting#disk-full',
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
  quorum: 'operating/disaster-recovery#loss-of-quorum',
  'raft-log': 'operating/cluster#check-the-status',
  scanner: 'operating/malware',
  'set-aside': 'operating/disaster-recovery#undelivered-messages',
  'site-disconnected': 'reference/edge-queue#what-works-during-an-outage',
  'state-went-back': 'operating/disaster-recovery#a-node-was-rolled-back',
  'token-expiry': 'operating/integrations#tokens',
  unfit: 'operating/cluster#check-the-status',
  unreturned: 'operating/disaster-recovery#undelivered-messages',
}
