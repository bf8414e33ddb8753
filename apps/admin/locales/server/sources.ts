/**
 * The server's text that is translated, besides alerts and `say` templates, which are found in every file. Paths are globs below
 * apps/node/src, without `.ts`. `FILE` stands for all its sentences, and `FILE#NAME` for the texts of a function, constant or property.
 */

const contract = '../../../packages/api/src/contract'

/** Members meet these, so they are translated into every language. */
export const memberSources = [
  // Notices and escalations
  'state/apply/{escalation-notices,lost-edges}#body',
  'state/apply/members#notice',
  'state/apply/duty-operations',
  'services/alarms/duty/notices/notice-text',
  `${contract}/policy#roleTitles`,
  'services/alarms/runtime/escalation-text',
  'services/alarms/heartbeats/heartbeat-text',
  // Banners
  'log/etcd/why-read-only',
  'data/standing',
  'cluster/membership/own-address',
  'cluster/cluster-node#unfitBecause',
  // Errors
  'state/conversation',
  'state/alarms/{alarm-access,alarm-operations}',
  'state/apply/preferences',
  'state/operations/target',
]

/** The causes that alerts quote, and further errors. Only languages with a translated console have them. */
export const staffSources = [
  'cluster/{member-alerts,recovery/later-generation,raft-safety/raft-check}',
  'cluster/membership/member-versions#whyNotStart',
  'cluster/raft-safety/raft-check#loss',
  'cluster/raft-safety/raft-start#lossOf',
  'services/operations/alerts/mail/recipient-queue#reasonOf',
  `${contract}/ldap-sync#holdReason`,
  'http/server/scrape-alert#remedy',
  'log/etcd/etcd-remedy',
  'platform/listen-problem',
  'platform/version-window#whyTooOld',
  'trust/certificate-problem',
  'services/network/site-certificate/{chain,client-rules,edge-delivery,lockout,name-rules,validate,formats/read-files,acme/order,acme/renewal}',
  `${contract}/certificate#confirmationRequest`,
  'services/audit/forwarding/problems',
  'services/identity/ldap/problems',
  'services/operations/backup/{backup-disk,create-backup,stick-copy,targets/*}',
  'services/alarms/intake/{drops,input-alerts,intake,spool/dispatcher}',
  'services/alarms/runtime/alarm-alerts#problemOf',
  'services/cluster/copies/copies',
  'services/cluster/shared-address/*',
  'services/devices/registry/offline-alerts',
  'services/operations/alerts/{delivery,edge-report,mail/problems}',
  'services/operations/alerts/notification#paragraph',
  'services/operations/alerts/notification#moreText',
  'services/operations/alerts/rules#text',
  'services/{operations/alerts/{tls-peers,mail/smtp},audit/forwarding/deliver,identity/ldap/connection}#noun',
  'services/operations/backup/protection-alerts',
  'services/operations/overview/slowness',
  'services/operations/security/findings',
  // Node settings and network paths
  'services/operations/node-config/{locks,change-checks,local-settings}',
  'config/load-config#explain',
  'config/config#error',
  'services/cluster/nodes/restart',
  'cluster/recovery/recovery#reason',
  'cluster/recovery/recovery#warning',
  'services/network/topology/topology#problem',
  'platform/try-port#problems',
  'platform/try-port#findings',
  `${contract}/former-keys`,
  // Errors
  'services/alarms/pagers/pagers',
  'state/{file-rules,built-in-programs}',
  'state/{apply/duty,apply/source-rules,duty/admit,duty/planning}',
  'services/alarms/duty/{cell-names,duty-service,planner,zoned-time}',
  'state/apply/{channels,members,messages,entries,files,groups,people,devices,pagers}',
  'services/files/upload/room',
  'services/messaging/messages/search-{days,scope}',
  'edge/{link/link-status,outbox/write-router}',
  'http/proxy/core-requests',
]

/** Sentences without words of their own. Each sentence of an alert must be known, or all of it stays English. */
export const wordlessSentences = {
  'services/alarms/intake/drops.ts': ['syslog', 'snmp', 'smtp', 'mqtt'].map(
    (name) => `{0}, ${name}: {reason}`,
  ),
  'services/cluster/shared-address/reports.ts': ['HTTPS', 'SNMP', 'SMTP', 'MQTT'].map(
    (name) => `${name}: {0}.`,
  ),
}
