/** Descriptions of the audit events about people, devices, programs and conversations. */
import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

export const accountActions: Record<string, ActionWords> = {
  'access.refused': {
    title: t`Access refused`,
    meaning: t`A user attempted an action that their role does not allow. The details show the action and the number of attempts that were not logged.`,
  },
  'message.exported': {
    title: t`Messages exported`,
    meaning: t`A reader of the channel exported its messages for the period shown in the details.`,
  },
  'channel.memberships-reviewed': {
    title: t`Memberships reviewed`,
    meaning: t`The update stopped equipment and outgoing webhooks in conversations that were not assigned to them, and listed people who had stayed in a channel after leaving its group.`,
  },
  'token.created': {
    title: t`Token created`,
    meaning: t`Anyone with the token can act as this program, with the permissions and channels listed in the details.`,
  },
  'token.rotated': {
    title: t`Token rotated`,
    meaning: t`The new token has the same permissions. Previous tokens stay valid until the time shown in the details.`,
  },
  'ownership.taken-over': {
    title: t`Ownership taken over`,
    meaning: t`The program, delivery rule or outgoing connection has a new owner. If it was paused, it sends data again.`,
  },
  'token.ca-changed': {
    title: t`Webhook CA changed`,
    meaning: t`The outgoing webhook trusts the listed certificates in addition to the default CAs.`,
  },
  'token.revoked': {
    title: t`Tokens revoked`,
    meaning: t`The tokens are no longer valid, and connections that used them were closed.`,
  },
  'token.alarm-rule-set': {
    title: t`Alarm rule set`,
    meaning: t`The source’s input asks for acknowledgement, unless another rule matches it.`,
  },
  'token.alarm-rule-removed': {
    title: t`Alarm rule removed`,
    meaning: t`The source’s input is posted as ordinary messages, unless another rule matches it.`,
  },
  'token.rules-changed': {
    title: t`Source rules changed`,
    meaning: t`The details list the rules and presets that decide whether the source’s input rings.`,
  },
  'token.wordings-changed': {
    title: t`Confirmed wordings changed`,
    meaning: t`The details count the wordings that were confirmed or withdrawn for the source’s rules.`,
  },
  'token.heartbeat-set': {
    title: t`Heartbeat set`,
    meaning: t`The program raises an alarm if it sends nothing for its interval.`,
  },
  'token.heartbeat-removed': {
    title: t`Heartbeat removed`,
    meaning: t`A missing heartbeat of the program no longer raises an alarm.`,
  },
  'token.networks-set': {
    title: t`Allowed addresses changed`,
    meaning: t`The nodes accept the equipment’s alarms from these addresses.`,
  },
  'token.snmp-user-set': {
    title: t`SNMPv3 user set`,
    meaning: t`The equipment can send SNMP traps and informs as this user. The passwords are not recorded here.`,
  },
  'token.snmp-user-removed': {
    title: t`SNMPv3 user removed`,
    meaning: t`Authenticated SNMP traps and informs from this equipment are refused.`,
  },
  'grant.created': {
    title: t`Script approval created`,
    meaning: t`Anyone with the code can run one kind of operation a limited number of times without signing in.`,
  },
  'grant.revoked': { title: t`Script approval revoked`, meaning: t`The code is no longer valid.` },
  'grant.used': {
    title: t`Script approval used`,
    meaning: t`The code was used to run the approved operation. The resulting events follow and name the approval.`,
  },
  'factor.added': {
    title: t`Second factor added`,
    meaning: t`The user now needs a second factor to sign in.`,
  },
  'factor.asked': {
    title: t`Second factor required`,
    meaning: t`The facility policy requires a second factor for the users listed in the details. Their grace period has started.`,
  },
  'factor.password-dropped': {
    title: t`Password removed`,
    meaning: t`The user now signs in with a passkey only.`,
  },
  'factor.used': {
    title: t`Second factor used`,
    meaning: t`The user authenticated with a second factor. The same code cannot be used again.`,
  },
  'factor.reset-asked': {
    title: t`Second factor reset requested`,
    meaning: t`The helpdesk requested a reset for a user who lost their second factors. A second person must approve it.`,
  },
  'factor.reset': {
    title: t`Second factors reset`,
    meaning: t`All of the user’s second factors were removed. They can sign in with their password alone.`,
  },
  'factor.removed': {
    title: t`Second factor removed`,
    meaning: t`The factor is no longer requested or accepted.`,
  },
  'factor.recovery-code-used': {
    title: t`Recovery code used`,
    meaning: t`A recovery code was used instead of a second factor. The details show how many codes remain.`,
  },
  'auth.login': { title: t`Signed in`, meaning: t`A user signed in and started a session.` },
  'auth.proven': {
    title: t`Re-authenticated`,
    meaning: t`A user re-authenticated for a privileged or irreversible action.`,
  },
  'auth.login-failed': {
    title: t`Sign-in failed`,
    meaning: t`The login name or password was wrong. Repeated failures from the same address may indicate password guessing.`,
  },
  'auth.locked-out': {
    title: t`Locked out`,
    meaning: t`Too many wrong passwords were entered. The user must wait or be unlocked under People.`,
  },
  'auth.owner-code-made': {
    title: t`Owner recovery code created locally`,
    meaning: t`Someone with root access to a node, or at the appliance’s console, created a recovery code for an owner. Check who it was.`,
  },
  'auth.recovered': {
    title: t`Signed in with a recovery code`,
    meaning: t`A code from the recovery kit was used to set a new password. Check that the user knows about this.`,
  },
  'auth.recovery-codes-renewed': {
    title: t`Recovery codes renewed`,
    meaning: t`A user re-authenticated and created new recovery codes. All previous codes are invalid.`,
  },
  'auth.session-ended': {
    title: t`Session ended`,
    meaning: t`The user signed out, or someone ended the session. The details show the reason.`,
  },
  'person.added': { title: t`Person added`, meaning: t`A new account was created.` },
  'person.updated': { title: t`Person changed`, meaning: t`The display name was changed.` },
  'person.role': {
    title: t`Role changed`,
    meaning: t`The user’s permissions changed. The details show the previous and the new role.`,
  },
  'person.confirmed': {
    title: t`Person confirmed`,
    meaning: t`After a password reset, the account was confirmed to belong to its user. It can read older messages again.`,
  },
  'person.ways-in-ended': {
    title: t`Sign-in methods revoked`,
    meaning: t`A new password replaced one that someone else had set. Devices, second factors and recovery codes added in the meantime were revoked.`,
  },
  'person.credentials-revoked': {
    title: t`Credentials revoked with a password change`,
    meaning: t`The person changed their password. This voided their recovery codes, and revoked the credentials that they did not keep.`,
  },
  'person.password': {
    title: t`Password set`,
    meaning: t`A new password was set, and all of the user’s sessions were ended.`,
  },
  'person.suspended': {
    title: t`Person suspended`,
    meaning: t`The user cannot sign in. All of their sessions were ended immediately.`,
  },
  'person.resumed': { title: t`Person resumed`, meaning: t`The user can sign in again.` },
  'person.unlocked': {
    title: t`Person unlocked`,
    meaning: t`A lockout caused by wrong passwords was lifted.`,
  },
  'person.erased': {
    title: t`Person erased`,
    meaning: t`The user’s name, password, sessions, devices and sent files were permanently deleted. Their messages remain, without their name.`,
  },
  'person.sessions-ended': {
    title: t`Sessions ended`,
    meaning: t`All of the user’s sessions were ended immediately.`,
  },
  'group.created': { title: t`Group created`, meaning: t`A new group of people was created.` },
  'group.updated': { title: t`Group changed`, meaning: t`The group’s name or description was changed.` },
  'group.removed': {
    title: t`Group removed`,
    meaning: t`People who were in a channel only through this group lost access to that channel.`,
  },
  'group.members-added': {
    title: t`Group members added`,
    meaning: t`The new members joined the group’s channels.`,
  },
  'group.members-removed': {
    title: t`Group members removed`,
    meaning: t`The removed members left the group’s channels.`,
  },
  'channel.created': {
    title: t`Channel created`,
    meaning: t`A channel was created, or a direct conversation was started.`,
  },
  'channel.updated': {
    title: t`Channel changed`,
    meaning: t`The name, topic or retention changed. The details show the previous and the new values.`,
  },
  'channel.archived': { title: t`Channel archived`, meaning: t`The channel is read-only.` },
  'channel.unarchived': { title: t`Channel unarchived`, meaning: t`Members can post in the channel again.` },
  'channel.default-changed': {
    title: t`Default channel changed`,
    meaning: t`New people now join the channel, or no longer do. The details show how many current people were added.`,
  },
  'person.profile-cleared': {
    title: t`Picture or status removed`,
    meaning: t`An administrator removed the profile picture or the status of a person.`,
  },
  'channel.joined': { title: t`Channel joined`, meaning: t`A user joined an open channel.` },
  'channel.left': { title: t`Channel left`, meaning: t`A user left a channel.` },
  'channel.escalation-changed': {
    title: t`Escalation steps changed`,
    meaning: t`Unacknowledged alarms of the channel go to the people and channels shown in the details.`,
  },
  'channel.templates-changed': {
    title: t`Alarm templates changed`,
    meaning: t`The details list the channel's alarm templates, without their text.`,
  },
  'channel.shelving-changed': {
    title: t`Shelving permission changed`,
    meaning: t`The details show whether members who are not managers may shelve a fault in the channel.`,
  },
  'channel.members-added': {
    title: t`Channel members added`,
    meaning: t`People or groups were added to the channel.`,
  },
  'channel.members-removed': {
    title: t`Channel members removed`,
    meaning: t`People or groups were removed from the channel.`,
  },
  'channel.member-role': {
    title: t`Channel role changed`,
    meaning: t`A member’s permission to post in or manage the channel changed.`,
  },
  'channel.expired': {
    title: t`Messages removed by retention`,
    meaning: t`Messages older than the channel’s retention period were deleted. The details show the cut-off.`,
  },
  'message.edited': {
    title: t`Message edited`,
    meaning: t`The details say which message was edited, but contain neither the previous nor the new text.`,
  },
  'message.resent': {
    title: t`Undelivered messages resent`,
    meaning: t`Staff resent undelivered messages in a program's name.`,
  },
  'message.discarded': {
    title: t`Undelivered messages discarded`,
    meaning: t`Staff discarded a program's undelivered messages.`,
  },
  'message.undelivered-expired': {
    title: t`Undelivered messages removed by retention`,
    meaning: t`Undelivered messages older than their channel’s retention period were deleted.`,
  },
  'message.set-aside': {
    title: t`Messages undelivered`,
    meaning: t`A node accepted messages that the facility did not store. The senders are asked to post them again or discard them.`,
  },
  'file.expired': {
    title: t`Files expired`,
    meaning: t`Files older than the retention period were deleted. Their messages remain.`,
  },
  'file.held': {
    title: t`File quarantined`,
    meaning: t`The malware scanner flagged the file or could not scan it. Release or delete it under Channels > Files.`,
  },
  'file.released': {
    title: t`File released`,
    meaning: t`A user released the file from quarantine, so it can be opened.`,
  },
  'file.deleted': {
    title: t`Quarantined file deleted`,
    meaning: t`A user deleted a quarantined file. Its messages remain.`,
  },
  'file.removed': {
    title: t`File deleted`,
    meaning: t`The file was removed from every message that contained it. The details show its size.`,
  },
  'file.repaired': {
    title: t`File repaired`,
    meaning: t`A node’s copy was damaged or missing, and was fetched from another node. Check the affected node’s disk.`,
  },
  'file.key-made': {
    title: t`File key created`,
    meaning: t`The first file was uploaded. All files are encrypted with this key on every disk.`,
  },
  'file.key-renewed': {
    title: t`File key rotated`,
    meaning: t`New files are encrypted with the new key. Each node re-encrypts its existing files and logs an event when it finishes.`,
  },
  'file.rewrapped': {
    title: t`Files re-encrypted`,
    meaning: t`The files on the node shown in the details can now be decrypted only with the latest file key or the latest backup key.`,
  },
  'alarm.opened': {
    title: t`Alarm opened`,
    meaning: t`A message asked for acknowledgement. The details show its sequence number and deadline.`,
  },
  'alarm.acknowledged': { title: t`Alarm acknowledged`, meaning: t`The details show its sequence number.` },
  'alarm.revised': {
    title: t`Alarm changed`,
    meaning: t`A new message or an edit asked the recipients to acknowledge again.`,
  },
  'alarm.cleared': {
    title: t`All-clear recorded`,
    meaning: t`The source sent an all-clear, or a member marked the alarm as cleared.`,
  },
  'alarm.help-requested': {
    title: t`Help requested in an alarm`,
    meaning: t`The details show its sequence number.`,
  },
  'alarm.help-withdrawn': {
    title: t`Request for help withdrawn`,
    meaning: t`The details show its sequence number.`,
  },
  'alarm.reminded': { title: t`Alarm reminder sent`, meaning: t`The details show its sequence number.` },
  'alarm.escalated': {
    title: t`Alarm escalated`,
    meaning: t`Nobody acknowledged the alarm in time. The details show the escalation step.`,
  },
  'alarm.closed': {
    title: t`Alarm closed`,
    meaning: t`The details show the reason: acknowledged, all-clear, cancelled or expired.`,
  },
  'message.pinned': { title: t`Message pinned`, meaning: t`The details show its sequence number.` },
  'message.unpinned': { title: t`Message unpinned`, meaning: t`The details show its sequence number.` },
  'message.deleted': {
    title: t`Message deleted`,
    meaning: t`The details say which message was deleted, but do not contain its text.`,
  },
  'device.enrolled': {
    title: t`Device enrolled`,
    meaning: t`The device registered a new key and proved possession of it, or a user added a pager.`,
  },
  'device.approved': {
    title: t`Device approved`,
    meaning: t`The device received a certificate from the facility’s CA. A pager needs none.`,
  },
  'device.key-added': {
    title: t`Device used at another address`,
    meaning: t`An approved browser added a key for another of the facility’s addresses.`,
  },
  'device.revoked': {
    title: t`Device revoked`,
    meaning: t`The device was disconnected, and its key is permanently rejected.`,
  },
  'device.offline-alert-set': {
    title: t`Offline alert changed`,
    meaning: t`The device’s offline alert was set, changed or turned off.`,
  },
  'device.tested': { title: t`Pager tested`, meaning: t`The user sent a test notification to their pager.` },
  'device.updated': { title: t`Device changed`, meaning: t`The device’s name, site or tags changed.` },
}
