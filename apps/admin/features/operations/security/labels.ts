import type {
  FacilityDestination,
  ListeningPort,
  NodeDestination,
  SecurityFinding,
} from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'

export const checkTitles: Record<SecurityFinding['check'], string> = {
  ca: t`Facility CA`,
  'second-factors': t`Second factors of staff`,
  'audit-forwarding': t`Audit forwarding`,
  report: t`Security state`,
  encryption: t`Disk encryption`,
  'disk-key': t`Disk recovery key`,
  'secure-boot': t`Secure Boot`,
  'boot-loader': t`Boot loader`,
  certificate: t`Node certificate`,
  'site-certificate': t`Site certificate`,
  ports: t`Open ports`,
  outgoing: t`Outgoing connections`,
  version: t`Version`,
}

export const serviceTitles: Record<ListeningPort['service'], string> = {
  https: 'HTTPS',
  peer: t`Peer link`,
  raft: t`Raft`,
  mdns: 'mDNS',
  beacon: t`Discovery`,
  syslog: t`Syslog`,
  snmp: 'SNMP',
  smtp: 'SMTP',
  mqtt: 'MQTT',
  acme: t`ACME, only during validation`,
}

export const purposeTitles: Record<(FacilityDestination | NodeDestination)['purpose'], string> = {
  directory: t`Directory`,
  'identity-provider': t`Identity provider`,
  'mail-relay': t`Mail relay`,
  'log-server': t`Log server`,
  'backup-target': t`Backup target`,
  webhook: t`Outgoing webhook`,
  acme: t`ACME server`,
  core: t`Core node`,
  member: t`Cluster member`,
  'static-peer': t`Static peer`,
  dns: t`DNS server`,
  time: t`Time server`,
}
