import { alarmExpiryHandlers } from './apply/alarm-expiry.ts'
import { alarmPolicyHandlers } from './apply/alarm-policy.ts'
import { alarmTimelineHandlers } from './apply/alarm-timeline.ts'
import { alertHandlers } from './apply/alerts.ts'
import { auditHandlers } from './apply/audit.ts'
import { auditForwardingHandlers } from './apply/audit-forwarding.ts'
import { authHandlers } from './apply/auth.ts'
import { backupHandlers } from './apply/backup.ts'
import { backupTargetHandlers } from './apply/backup-target.ts'
import { caHandlers } from './apply/ca.ts'
import { channelHandlers } from './apply/channels.ts'
import { historyHandlers } from './apply/closed-history.ts'
import { clusterHandlers } from './apply/cluster.ts'
import { copyHandlers } from './apply/copies.ts'
import { defaultChannelHandlers } from './apply/default-channels.ts'
import { deviceHandlers } from './apply/devices.ts'
import { diskHandlers } from './apply/disks.ts'
import { dutyHandlers } from './apply/duty.ts'
import { dutyHistoryHandlers } from './apply/duty-history.ts'
import { edgeHandlers } from './apply/edges.ts'
import { factorHandlers } from './apply/factors.ts'
import { fileHandlers } from './apply/files.ts'
import { grantHandlers } from './apply/grants.ts'
import { groupHandlers } from './apply/groups.ts'
import { identityHandlers } from './apply/identities.ts'
import { importHandlers } from './apply/imports.ts'
import { ldapHandlers } from './apply/ldap.ts'
import { ldapSyncHandlers } from './apply/ldap-sync.ts'
import { lostChangeHandlers } from './apply/lost-changes.ts'
import { messageHandlers } from './apply/messages.ts'
import { noticeHandlers } from './apply/notices.ts'
import { oidcHandlers } from './apply/oidc.ts'
import { ownershipHandlers } from './apply/ownership.ts'
import { pagerHandlers } from './apply/pagers.ts'
import { passwordChangeHandlers } from './apply/password-change.ts'
import { personHandlers } from './apply/people.ts'
import { preferenceHandlers } from './apply/preferences.ts'
import { profileHandlers } from './apply/profiles.ts'
import { referenceHandlers } from './apply/references.ts'
import { restartHandlers } from './apply/restart.ts'
import { retentionHandlers } from './apply/retention.ts'
import { rotationHandlers } from './apply/rotation.ts'
import { settingsHandlers } from './apply/settings.ts'
import { sharedAddressHandlers } from './apply/shared-address.ts'
import { siteCertificateHandlers } from './apply/site-certificate.ts'
import { siteUpdateHandlers } from './apply/site-updates.ts'
import { sourceRuleHandlers } from './apply/source-rules.ts'
import { timeHandlers } from './apply/time.ts'
import { tokenHandlers } from './apply/tokens.ts'
import { topologyHandlers } from './apply/topology.ts'
import { undeliveredHandlers } from './apply/undelivered.ts'
import { rolloutHandlers } from './apply/updates.ts'
import { wentBackHandlers } from './apply/went-back.ts'
import type { Handler, Handling } from './applying.ts'

const table = {
  ...personHandlers,
  ...historyHandlers,
  ...groupHandlers,
  ...identityHandlers,
  ...ldapHandlers,
  ...ldapSyncHandlers,
  ...oidcHandlers,
  ...importHandlers,
  ...grantHandlers,
  ...tokenHandlers,
  ...ownershipHandlers,
  ...sourceRuleHandlers,
  ...authHandlers,
  ...noticeHandlers,
  ...alertHandlers,
  ...channelHandlers,
  ...defaultChannelHandlers,
  ...alarmPolicyHandlers,
  ...dutyHandlers,
  ...dutyHistoryHandlers,
  ...profileHandlers,
  ...messageHandlers,
  ...alarmExpiryHandlers,
  ...retentionHandlers,
  ...alarmTimelineHandlers,
  ...preferenceHandlers,
  ...fileHandlers,
  ...undeliveredHandlers,
  ...referenceHandlers,
  ...deviceHandlers,
  ...pagerHandlers,
  ...passwordChangeHandlers,
  ...factorHandlers,
  ...settingsHandlers,
  ...caHandlers,
  ...clusterHandlers,
  ...copyHandlers,
  ...edgeHandlers,
  ...sharedAddressHandlers,
  ...siteCertificateHandlers,
  ...topologyHandlers,
  ...restartHandlers,
  ...diskHandlers,
  ...rotationHandlers,
  ...auditHandlers,
  ...auditForwardingHandlers,
  ...backupHandlers,
  ...backupTargetHandlers,
  ...rolloutHandlers,
  ...siteUpdateHandlers,
  ...timeHandlers,
  ...wentBackHandlers,
  ...lostChangeHandlers,
}
export type ControlName = keyof typeof table
/** The payload of each control command, for those who propose them. */
export type ControlPayload<N extends ControlName> =
  (typeof table)[N]['apply'] extends Handler<infer P> ? P : never

/** Every control command of the log, except the repairs in `upgrade/`. A name that was in a release is never given another meaning. */
export const handlers = table as unknown as Record<string, Handling<unknown>>
