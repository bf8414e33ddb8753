/** The audit log's actions in words, and what each means for the reader of the log. */
import { t } from '@lingui/core/macro'

/** Areas of actions, for the filter: an action begins with its area and a dot. */
export const actionAreas: { prefix: string; title: string }[] = [
  { prefix: 'auth.', title: t`Sign-in` },
  { prefix: 'factor.', title: t`Second factors` },
  { prefix: 'person.', title: t`People` },
  { prefix: 'group.', title: t`Groups` },
  { prefix: 'channel.', title: t`Channels` },
  { prefix: 'message.', title: t`Message changes` },
  { prefix: 'file.', title: t`Files` },
  { prefix: 'device.', title: t`Devices` },
  { prefix: 'settings.', title: t`Settings` },
  { prefix: 'time.', title: t`Time` },
  { prefix: 'audit.', title: t`Audit log` },
  { prefix: 'facility.', title: t`Set-up and CA` },
  { prefix: 'log.', title: t`Log seals` },
  { prefix: 'state.', title: t`Rollbacks` },
  { prefix: 'copy.', title: t`Node clones` },
  { prefix: 'update.', title: t`Updates` },
  { prefix: 'backup.', title: t`Backups` },
  { prefix: 'cluster.', title: t`Cluster nodes` },
  { prefix: 'edge.', title: t`Edge nodes` },
  { prefix: 'token.', title: t`Program tokens` },
  { prefix: 'grant.', title: t`Script approvals` },
  { prefix: 'access.', title: t`Access refused` },
]

interface ActionWords {
  title: string
  meaning: string
}

const known: Record<string, ActionWords> = {
  'access.refused': {
    title: t`Access refused`,
    meaning: t`A user attempted an action that their role does not allow. The details show the action and the number of attempts that were not logged.`,
  },
  'cluster.created': {
    title: t`Cluster created`,
    meaning: t`A single node became the first node of a cluster.`,
  },
  'edge.invited': {
    title: t`Edge node invited`,
    meaning: t`Anyone with the join code can add 1 node that receives messages from the channels listed in the details.`,
  },
  'edge.joined': {
    title: t`Edge node joined`,
    meaning: t`The edge node now replicates from the core and authenticates with the key shown in the details.`,
  },
  'edge.line': {
    title: t`Edge node link changed`,
    meaning: t`The link’s bandwidth or hourly quota was changed.`,
  },
  'edge.removed': { title: t`Edge node removed`, meaning: t`The edge node’s key was revoked.` },
  'edge.lost': {
    title: t`Edge node reported lost`,
    meaning: t`The edge node may have been stolen. Its key was revoked, sessions used through it were ended, and messages sent through it since the time shown in the details are flagged.`,
  },
  'edge.found': {
    title: t`Edge node reported found`,
    meaning: t`The edge node was not compromised. Messages sent through it are no longer flagged.`,
  },
  'message.exported': {
    title: t`Messages exported`,
    meaning: t`A reader of the channel exported its messages for the period shown in the details.`,
  },
  'token.created': {
    title: t`Token created`,
    meaning: t`Anyone with the token can act as this program, with the permissions and channels listed in the details.`,
  },
  'token.rotated': {
    title: t`Token rotated`,
    meaning: t`The new token has the same permissions. Previous tokens stay valid until the time shown in the details.`,
  },
  'token.ca-changed': {
    title: t`Webhook CA changed`,
    meaning: t`The outgoing webhook trusts the listed certificates in addition to the default CAs.`,
  },
  'token.revoked': {
    title: t`Tokens revoked`,
    meaning: t`The tokens are no longer valid, and connections that used them were closed.`,
  },
  'token.snmp-user-set': {
    title: t`SNMPv3 user set`,
    meaning: t`The device can send SNMP traps and informs as this user. The passwords are not recorded here.`,
  },
  'token.snmp-user-removed': {
    title: t`SNMPv3 user removed`,
    meaning: t`Authenticated SNMP traps and informs from this device are refused.`,
  },
  'grant.created': {
    title: t`Script approval created`,
    meaning: t`Anyone with the code can run 1 kind of operation a limited number of times without signing in.`,
  },
  'grant.revoked': { title: t`Script approval revoked`, meaning: t`The code is no longer valid.` },
  'grant.used': {
    title: t`Script approval used`,
    meaning: t`The code was used to run the approved operation. The resulting events follow and name the approval.`,
  },
  'cluster.invited': {
    title: t`Node invited`,
    meaning: t`A join code was created. Anyone with the code can add 1 node to the cluster until it expires.`,
  },
  'cluster.invitation-revoked': {
    title: t`Invitation revoked`,
    meaning: t`The join code is no longer valid.`,
  },
  'cluster.node-added': {
    title: t`Node added`,
    meaning: t`The node replicates all of the facility’s data, and counts towards the quorum once it has caught up.`,
  },
  'cluster.node-updated': {
    title: t`Node changed`,
    meaning: t`The node’s name, address, port or version changed.`,
  },
  'cluster.node-key-pinned': {
    title: t`Node key pinned`,
    meaning: t`The other nodes now accept only this key from the node.`,
  },
  'cluster.node-removed': {
    title: t`Node removed`,
    meaning: t`The node is no longer a cluster member and receives no new data.`,
  },
  'cluster.node-diverged': {
    title: t`Node diverged`,
    meaning: t`The node’s state differed from the majority’s and was replaced with it. The cause is a disk fault, a memory fault or tampering. Mismatched audit files are kept in the folder shown in the details.`,
  },
  'cluster.entries-left-out': {
    title: t`Messages dropped by the cluster`,
    meaning: t`The majority continued without messages that this node had, for example because another node was rolled back while this one was offline. The details list the channels. The senders are asked whether to post the messages again.`,
  },
  'cluster.authority-begun': {
    title: t`Cluster key rotation started`,
    meaning: t`The cluster’s certificate authority is being replaced, so that a removed node cannot use its copy.`,
  },
  'cluster.authority-replaced': {
    title: t`Cluster keys rotated`,
    meaning: t`Online nodes no longer accept the cluster’s previous certificate authority. Offline nodes receive the new one when they reconnect.`,
  },
  'cluster.recovered': {
    title: t`Cluster recovered from 1 node`,
    meaning: t`A majority of the nodes was declared lost, and 1 node continued as the only member. Data stored only on the lost nodes is gone.`,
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
  'copy.found': {
    title: t`Node clone detected`,
    meaning: t`A clone of the node was running at the address shown in the details. The clone was read-only.`,
  },
  'copy.kept': {
    title: t`Node clone conflict resolved`,
    meaning: t`The node was running twice, and a user chose to keep this instance.`,
  },
  'copy.renewed': {
    title: t`Clone converted to a separate node`,
    meaning: t`The clone has a new ID and new keys. All users had to sign in again.`,
  },
  'state.went-back': {
    title: t`Node rolled back`,
    meaning: t`Clients had messages that this node does not have, because a data folder, snapshot or backup was restored. The details list the channels and the lost entries.`,
  },
  'backup.key-set': {
    title: t`Backup key set`,
    meaning: t`New backups are encrypted with this public key. Anyone with the secret key can read them, so check who has it.`,
  },
  'backup.settings-changed': {
    title: t`Backup schedule changed`,
    meaning: t`The schedule, the nodes that create backups, the number kept or the inclusion of files changed.`,
  },
  'backup.created': { title: t`Backup created`, meaning: t`The details show the file name and its SHA-256.` },
  'backup.failed': { title: t`Backup failed`, meaning: t`The details show the reason.` },
  'backup.proven': {
    title: t`Backup restore tested`,
    meaning: t`The backup was decrypted with the backup key and fully verified. It can be restored.`,
  },
  'backup.copied': {
    title: t`Backup copied`,
    meaning: t`The backup was downloaded or copied to a USB stick. It cannot be read without the backup key.`,
  },
  'backup.deleted': { title: t`Backup deleted`, meaning: t`A user deleted the backup file from its node.` },
  'backup.restored': {
    title: t`Backup restored`,
    meaning: t`The facility was restored from a backup on another node. Changes made after the backup are lost, so repeat any later revocations.`,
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
  'channel.joined': { title: t`Channel joined`, meaning: t`A user joined an open channel.` },
  'channel.left': { title: t`Channel left`, meaning: t`A user left a channel.` },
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
    meaning: t`The details contain hashes of the previous and the new text, but not the text itself.`,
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
    meaning: t`The malware scanner flagged the file or could not scan it. Release or delete it under Files.`,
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
  'message.pinned': { title: t`Message pinned`, meaning: t`The details show its sequence number.` },
  'message.unpinned': { title: t`Message unpinned`, meaning: t`The details show its sequence number.` },
  'message.deleted': {
    title: t`Message deleted`,
    meaning: t`The text was deleted. The details contain its hash.`,
  },
  'device.enrolled': {
    title: t`Device enrolled`,
    meaning: t`The device registered a new key and proved possession of it.`,
  },
  'device.approved': {
    title: t`Device approved`,
    meaning: t`The device received a certificate from the facility’s CA.`,
  },
  'device.revoked': {
    title: t`Device revoked`,
    meaning: t`The device was disconnected, and its key is permanently rejected.`,
  },
  'device.updated': { title: t`Device changed`, meaning: t`The device’s name, site or tags changed.` },
  'settings.changed': {
    title: t`Facility settings changed`,
    meaning: t`Settings that apply to all users changed. The details show the values.`,
  },
  'settings.topology-changed': {
    title: t`Topology diagram changed`,
    meaning: t`Node positions, network names or the background image changed.`,
  },
  'settings.node-changed': {
    title: t`Node settings changed`,
    meaning: t`The node’s discovery settings changed. The details show the values.`,
  },
  'time.confirmed': { title: t`Time confirmed`, meaning: t`A user confirmed that the clocks are correct.` },
  'time.set-back': {
    title: t`Future timestamps corrected`,
    meaning: t`A wrong clock had dated messages in the future. These messages and other future-dated records now have the time of this event. The details show how many. Earlier audit events keep their timestamps.`,
  },
  'update.installed': {
    title: t`Update installed`,
    meaning: t`A new version was installed. It runs on trial after the restart.`,
  },
  'update.trial': {
    title: t`Update on trial`,
    meaning: t`The new version started, with client connections blocked.`,
  },
  'update.confirmed': {
    title: t`Update confirmed`,
    meaning: t`The new version passed its health checks and was kept.`,
  },
  'update.rolled-back': {
    title: t`Update rolled back`,
    meaning: t`The new version failed its health checks. The previous version is running again with its own databases.`,
  },
  'update.refused': {
    title: t`Update refused`,
    meaning: t`The update bundle was rejected. The details show the reason. Investigate any unknown signature.`,
  },
  'update.failed': {
    title: t`Update failed`,
    meaning: t`The installation failed. The previous version is still running.`,
  },
  'update.rollout-begun': {
    title: t`Cluster update started`,
    meaning: t`The nodes are updated one at a time. The details show the order.`,
  },
  'update.rollout-asked': {
    title: t`Node update requested`,
    meaning: t`The node was asked to install the new version.`,
  },
  'update.rollout-updated': {
    title: t`Node updated`,
    meaning: t`The node is running the new version and serving clients.`,
  },
  'update.rollout-failed': {
    title: t`Node update failed`,
    meaning: t`The node was not updated, and no further nodes will be. The details show the reason.`,
  },
  'update.rollout-done': { title: t`Cluster updated`, meaning: t`Every node runs the new version.` },
  'update.rollout-stopped': {
    title: t`Cluster update stopped`,
    meaning: t`Some nodes still run the previous version, which is compatible with the new one. The details show the reason.`,
  },
  'audit.restored': {
    title: t`Audit files restored`,
    meaning: t`Events were missing from the audit files when the node started, and were rewritten from the database.`,
  },
  'audit.verified': {
    title: t`Audit log verified`,
    meaning: t`A user verified the hash chain. The details show the result.`,
  },
  'audit.key-published': {
    title: t`Checkpoint key published`,
    meaning: t`A node published its checkpoint signing key. A second event for the same node means that the key was replaced.`,
  },
  'audit.disputed': {
    title: t`Checkpoint disputed`,
    meaning: t`The node’s events do not match a checkpoint that another node signed, so one of the 2 logs was altered. Verify the log on both nodes.`,
  },
  'audit.dispute-settled': {
    title: t`Dispute settled`,
    meaning: t`The node confirmed a later checkpoint, so its log matches the other nodes again.`,
  },
  'audit.exported': { title: t`Audit log exported`, meaning: t`A user exported a copy of the audit log.` },
  'facility.ca-replaced': {
    title: t`CA replaced`,
    meaning: t`Computers and phones must trust the new CA before the overlap period ends. The details show the end time.`,
  },
  'facility.ca-overlap-changed': {
    title: t`CA overlap period changed`,
    meaning: t`After the overlap period, clients that do not trust the new CA show a certificate warning.`,
  },
  'facility.created': {
    title: t`Facility created`,
    meaning: t`This node was set up. This is the first event in the log.`,
  },
  'log.sealed': {
    title: t`Log sealed`,
    meaning: t`The seal is a hash of all changes applied since the previous seal, including messages.`,
  },
}

/** An action in words; one that this page does not know yet is spelt out: `edge.linkLost` → "Edge link lost". */
export function actionText(action: string): string {
  const words = known[action]
  if (words !== undefined) return words.title
  const text = action
    .replaceAll(/[._-]/g, ' ')
    .replaceAll(/([a-z])([A-Z])/g, (_, before: string, after: string) => `${before} ${after.toLowerCase()}`)
    .trim()
  return text.charAt(0).toUpperCase() + text.slice(1)
}

export const actionMeaning = (action: string): string | null => known[action]?.meaning ?? null
