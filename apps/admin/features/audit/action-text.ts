/** The audit log's actions in words, and what each means for the reader of the log. */

/** Areas of actions, for the filter: an action begins with its area and a dot. */
export const actionAreas: { prefix: string; title: string }[] = [
  { prefix: 'auth.', title: 'Signing in' },
  { prefix: 'factor.', title: 'Second factors' },
  { prefix: 'person.', title: 'People' },
  { prefix: 'group.', title: 'Groups' },
  { prefix: 'channel.', title: 'Channels' },
  { prefix: 'message.', title: 'Messages changed' },
  { prefix: 'file.', title: 'Files' },
  { prefix: 'device.', title: 'Devices' },
  { prefix: 'settings.', title: 'Settings' },
  { prefix: 'time.', title: 'Time' },
  { prefix: 'audit.', title: 'The audit log itself' },
  { prefix: 'facility.', title: 'Set-up and CA' },
  { prefix: 'log.', title: 'Seals of the log' },
  { prefix: 'state.', title: 'State set back' },
  { prefix: 'copy.', title: 'Copies of the node' },
  { prefix: 'update.', title: 'Updates' },
  { prefix: 'backup.', title: 'Backups' },
  { prefix: 'cluster.', title: 'Nodes of the cluster' },
  { prefix: 'edge.', title: 'Edge nodes' },
  { prefix: 'token.', title: 'Tokens of programs' },
  { prefix: 'grant.', title: 'Grants for scripts' },
  { prefix: 'access.', title: 'Refused for the role' },
]

interface ActionWords {
  title: string
  meaning: string
}

const known: Record<string, ActionWords> = {
  'access.refused': {
    title: 'Access refused',
    meaning:
      'Somebody tried what the role does not allow; the detail says what, and how many tries were left out.',
  },
  'cluster.created': {
    title: 'Cluster created',
    meaning: 'A node that had worked alone became the first of a cluster.',
  },
  'edge.invited': {
    title: 'Edge node invited',
    meaning: 'Anyone who has its code can make one node that gets messages of the channels in the detail.',
  },
  'edge.joined': {
    title: 'Edge node joined',
    meaning: 'It follows the facility from now on, and is known by the key in the detail.',
  },
  'edge.line': {
    title: 'Line to an edge node changed',
    meaning: 'Its speed, or what it may carry in an hour.',
  },
  'edge.removed': { title: 'Edge node removed', meaning: 'Its key is worth nothing any more.' },
  'edge.lost': {
    title: 'Edge node lost',
    meaning:
      'Somebody else may have it. Its key is worth nothing any more, the sessions that were used through it have ended, and messages that came through it since the time in the detail are marked.',
  },
  'edge.found': {
    title: 'Edge node was not lost',
    meaning: 'It was in good hands: messages that came through it are marked no more.',
  },
  'message.exported': {
    title: 'Messages exported',
    meaning: 'Somebody who reads the channel took a copy of its messages, of the time in the detail.',
  },
  'token.created': {
    title: 'Token made',
    meaning: 'Anyone who has it can do what the detail says, in these channels, as this program.',
  },
  'token.rotated': {
    title: 'Another token made',
    meaning: 'The program can do the same with it. Those of before are good until the time in the detail.',
  },
  'token.ca-changed': {
    title: 'Webhook CA changed',
    meaning: 'The outgoing webhook trusts the listed certificates in addition to the default CAs.',
  },
  'token.revoked': {
    title: 'Tokens revoked',
    meaning: 'They are of no use any more, and connections that were open with them have ended.',
  },
  'token.snmp-user-set': {
    title: 'SNMPv3 user set',
    meaning: 'The device can send SNMP traps and informs as this user. The passwords are not recorded here.',
  },
  'token.snmp-user-removed': {
    title: 'SNMPv3 user removed',
    meaning: 'Authenticated SNMP traps and informs from this device are refused.',
  },
  'grant.created': {
    title: 'Grant made',
    meaning: 'Anyone who has its code can do one thing, so many times, without a session.',
  },
  'grant.revoked': { title: 'Grant revoked', meaning: 'Its code is of no use any more.' },
  'grant.used': {
    title: 'Grant used',
    meaning: 'Somebody with its code did what it allows. What came of it follows, and names the grant.',
  },
  'cluster.invited': {
    title: 'Node invited',
    meaning: 'A join code was made. Anyone who has it can bring one node into the cluster until it ends.',
  },
  'cluster.invitation-revoked': {
    title: 'Invitation revoked',
    meaning: 'The join code is of no use any more.',
  },
  'cluster.node-added': {
    title: 'Node added',
    meaning: 'It has everything that the facility has, and counts for a majority once it has caught up.',
  },
  'cluster.node-updated': {
    title: 'Node changed',
    meaning: 'Its name, address, port or version is another one.',
  },
  'cluster.node-key-pinned': {
    title: 'Key of a node recorded',
    meaning: 'From now on the other nodes know it by this key alone.',
  },
  'cluster.node-removed': {
    title: 'Node removed',
    meaning: 'It is no member any more and is told nothing new.',
  },
  'cluster.node-diverged': {
    title: 'Node differed',
    meaning:
      'Its state was not that of most nodes, and it took theirs. Its disk, its memory or somebody is at fault; audit files that did not fit are kept in the folder that the detail names.',
  },
  'cluster.entries-left-out': {
    title: 'Messages were left out',
    meaning:
      'Most nodes had gone on without messages that this one had, as when the machine of another node was set back while it was away. The detail names the channels; the senders are asked whether to post them again.',
  },
  'cluster.authority-begun': {
    title: 'New keys between nodes',
    meaning:
      'The authority between the nodes is being replaced, so that a removed node can do nothing with its copy.',
  },
  'cluster.authority-replaced': {
    title: 'Keys between nodes replaced',
    meaning:
      'No node that is there accepts the old authority any more. Nodes that were away take the new one when they are back.',
  },
  'cluster.recovered': {
    title: 'Went on alone',
    meaning:
      'Most nodes were given up as lost, and one went on as the only member. What only the lost ones had is gone.',
  },
  'factor.added': {
    title: 'Second factor added',
    meaning: 'From now on signing in as this person asks for it as well.',
  },
  'factor.asked': {
    title: 'Second factor asked for',
    meaning: 'The rules want one of the people in the detail. Their time to add it began.',
  },
  'factor.password-dropped': {
    title: 'Password removed',
    meaning: 'The person signs in with a passkey alone from now on.',
  },
  'factor.used': {
    title: 'Second factor used',
    meaning: 'The person showed it; the same code is not accepted again.',
  },
  'factor.reset-asked': {
    title: 'Reset of second factors asked for',
    meaning:
      'The helpdesk wants to remove them for somebody who lost them. A second person has to approve it.',
  },
  'factor.reset': {
    title: 'Second factors reset',
    meaning: 'All of the person were removed; the password alone signs in again.',
  },
  'factor.removed': {
    title: 'Second factor removed',
    meaning: 'It is not asked for or accepted any more.',
  },
  'factor.recovery-code-used': {
    title: 'Recovery code used',
    meaning: 'It stood for a second factor that was not at hand. The detail says how many codes are left.',
  },
  'copy.found': {
    title: 'Copy of the node found',
    meaning: 'The same node ran a second time at the address in the detail. The copy took no changes.',
  },
  'copy.kept': {
    title: 'Copy chosen',
    meaning: 'Two copies of the node ran, and a person decided that this one is the real one.',
  },
  'copy.renewed': {
    title: 'Copy made a node of its own',
    meaning: 'It has another id and other keys from here on, and everybody had to sign in again.',
  },
  'state.went-back': {
    title: 'State went back',
    meaning:
      'People had messages that this node does not know: a data folder, a snapshot or a backup was put back. The detail names the channels and the entries that are gone.',
  },
  'backup.key-set': {
    title: 'Recovery key set',
    meaning:
      'Backups are encrypted for this public key from now on. Anyone who has its secret half can read them: make sure that you know who that is.',
  },
  'backup.settings-changed': {
    title: 'Backup schedule changed',
    meaning: 'When backups are made, by which nodes, how many are kept, or whether they contain files.',
  },
  'backup.created': { title: 'Backup made', meaning: 'The file and its SHA-256 are in the detail.' },
  'backup.failed': { title: 'Backup failed', meaning: 'The detail says why.' },
  'backup.proven': {
    title: 'Backup proven',
    meaning: 'It was decrypted with the recovery key, checked as a whole, and could have been restored.',
  },
  'backup.copied': {
    title: 'Backup copied',
    meaning: 'It was downloaded, or is on a USB stick. Without the recovery key nobody can read it.',
  },
  'backup.deleted': { title: 'Backup deleted', meaning: 'Somebody removed the file from its node.' },
  'backup.restored': {
    title: 'Backup restored',
    meaning:
      'The facility goes on from a backup, on another node. What happened after its moment is lost; what was revoked since has to be again.',
  },
  'auth.login': { title: 'Signed in', meaning: 'Somebody signed in with a password; a session began.' },
  'auth.proven': {
    title: 'Showed again who they are',
    meaning: 'Somebody entered their password again, for what gives power or cannot be undone.',
  },
  'auth.login-failed': {
    title: 'Sign-in failed',
    meaning: 'A wrong name or password. Several from one address may be somebody guessing.',
  },
  'auth.locked-out': {
    title: 'Locked out',
    meaning: 'Too many wrong passwords: the person has to wait, or be unlocked under People.',
  },
  'auth.owner-code-made': {
    title: 'Owner’s code made on the machine',
    meaning:
      'Somebody with root on a node’s machine, or at the appliance’s screen, made a recovery code for an owner. Make sure that you know who.',
  },
  'auth.recovered': {
    title: 'Signed in with a recovery code',
    meaning:
      'A code of the recovery kit was used to set a new password. Make sure that the person knows of it.',
  },
  'auth.recovery-codes-renewed': {
    title: 'Recovery codes renewed',
    meaning: 'An owner made new recovery codes after showing the password; all codes from before are void.',
  },
  'auth.session-ended': {
    title: 'Session ended',
    meaning: 'Signed out, or ended by somebody; the detail says why.',
  },
  'person.added': { title: 'Person added', meaning: 'A new account.' },
  'person.updated': { title: 'Person changed', meaning: 'The display name was changed.' },
  'person.role': {
    title: 'Role changed',
    meaning: 'What the person may do has changed; the detail has both roles.',
  },
  'person.confirmed': {
    title: 'Person confirmed',
    meaning:
      'Somebody else had set the password. Now it is known who has the account, and older messages are open to it again.',
  },
  'person.ways-in-ended': {
    title: 'Ways into an account ended',
    meaning:
      'Somebody else had set the password. Another one was chosen, which ends the devices, second factors and recovery codes that were added meanwhile.',
  },
  'person.password': { title: 'Password set', meaning: 'A new password; all sessions of the person ended.' },
  'person.suspended': {
    title: 'Person suspended',
    meaning: 'May not sign in; all sessions were cut at once.',
  },
  'person.resumed': { title: 'Person resumed', meaning: 'May sign in again.' },
  'person.unlocked': { title: 'Person unlocked', meaning: 'A lock-out after wrong passwords was lifted.' },
  'person.erased': {
    title: 'Person erased',
    meaning:
      'Name, password, sessions, devices and sent files are gone for good; what was written stays, without the name.',
  },
  'person.sessions-ended': {
    title: 'Sessions ended',
    meaning: 'All sessions of the person were cut at once.',
  },
  'group.created': { title: 'Group created', meaning: 'A new group of people.' },
  'group.updated': { title: 'Group changed', meaning: 'Its name or description was changed.' },
  'group.removed': {
    title: 'Group removed',
    meaning: 'People who were in a channel only through it have left that channel.',
  },
  'group.members-added': {
    title: 'Group members added',
    meaning: 'They are in the channels of the group from now on.',
  },
  'group.members-removed': {
    title: 'Group members removed',
    meaning: 'They leave the channels of the group.',
  },
  'channel.created': { title: 'Channel created', meaning: 'A new channel, or a first direct conversation.' },
  'channel.updated': {
    title: 'Channel changed',
    meaning: 'Name, topic, or how long messages and files are kept; the detail has before and after.',
  },
  'channel.archived': { title: 'Channel archived', meaning: 'It can be read; nobody writes in it.' },
  'channel.unarchived': { title: 'Channel unarchived', meaning: 'It can be written in again.' },
  'channel.joined': { title: 'Channel joined', meaning: 'Somebody joined an open channel.' },
  'channel.left': { title: 'Channel left', meaning: 'Somebody left a channel.' },
  'channel.members-added': { title: 'Channel members added', meaning: 'By name or by group.' },
  'channel.members-removed': { title: 'Channel members removed', meaning: 'By name or by group.' },
  'channel.member-role': { title: 'Role in a channel changed', meaning: 'Who may write or manage there.' },
  'channel.expired': {
    title: 'Messages removed by retention',
    meaning: 'Messages older than the channel keeps them were removed; the detail says up to which.',
  },
  'message.edited': {
    title: 'Message edited',
    meaning: 'The detail has digests of both texts, not the texts.',
  },
  'message.set-aside': {
    title: 'Messages set aside',
    meaning:
      'A node had acknowledged messages that the facility continued without. Their senders are asked to post them again or to discard them.',
  },
  'file.expired': {
    title: 'Files expired',
    meaning: 'Retention removed the files of old messages; the messages stay.',
  },
  'file.held': {
    title: 'File held back',
    meaning: 'The malware scanner found something in it, or could not check it. Decide about it under Files.',
  },
  'file.released': {
    title: 'File released',
    meaning: 'It was held back, and somebody decided that people can open it.',
  },
  'file.deleted': {
    title: 'Held file deleted',
    meaning: 'It was held back, and somebody decided to delete it. Its messages stay.',
  },
  'file.removed': {
    title: 'File deleted',
    meaning: 'It was taken out of every message that carried it; the detail has its size.',
  },
  'file.repaired': {
    title: 'File repaired',
    meaning: 'The copy of a node was damaged or missing, and was fetched from another node. Check its disk.',
  },
  'file.key-made': {
    title: 'Key for files made',
    meaning: 'The first file was uploaded. All files are encrypted for this key on every disk.',
  },
  'file.key-renewed': {
    title: 'Key for files replaced',
    meaning:
      'New files are encrypted for it. Each node changes those that it has, and says so when it is done.',
  },
  'file.rewrapped': {
    title: 'Files have the new key',
    meaning:
      'The files of the node in the detail open with the newest key for files and the newest recovery key only.',
  },
  'message.pinned': { title: 'Message pinned', meaning: 'The detail has its sequence number.' },
  'message.unpinned': { title: 'Message unpinned', meaning: 'The detail has its sequence number.' },
  'message.deleted': {
    title: 'Message deleted',
    meaning: 'Its text is gone; the detail has a digest of it.',
  },
  'device.enrolled': { title: 'Device enrolled', meaning: 'A new key was presented and proved.' },
  'device.approved': { title: 'Device approved', meaning: 'It got a certificate of the internal CA.' },
  'device.revoked': {
    title: 'Device revoked',
    meaning: 'Its connections were cut; its key is refused for good.',
  },
  'device.updated': { title: 'Device changed', meaning: 'Name, site or tags.' },
  'settings.changed': {
    title: 'Facility settings changed',
    meaning: 'Rules for everybody; the detail has the values.',
  },
  'settings.topology-changed': {
    title: 'Drawing of the nodes changed',
    meaning: 'Where nodes stand, what networks are called, or the picture behind them.',
  },
  'settings.node-changed': {
    title: 'Node settings changed',
    meaning: 'Discovery of this node; the detail has the values.',
  },
  'time.confirmed': {
    title: 'Time confirmed',
    meaning: 'Somebody said that the clocks are right.',
  },
  'time.set-back': {
    title: 'Time set back',
    meaning:
      'A wrong clock had dated messages ahead. They, and whatever else was dated later, got the time of this event; the detail says how many. Events before it keep their dates.',
  },
  'update.installed': {
    title: 'Update installed',
    meaning: 'A new version was written; it runs on trial after the restart.',
  },
  'update.trial': { title: 'Update on trial', meaning: 'The new version was started, clients kept out.' },
  'update.confirmed': { title: 'Update confirmed', meaning: 'The new version proved healthy and stays.' },
  'update.rolled-back': {
    title: 'Update rolled back',
    meaning: 'The new version did not prove healthy: the old one runs again with its own databases.',
  },
  'update.refused': {
    title: 'Update refused',
    meaning: 'The bundle was not taken; the detail says why. A foreign signature is worth asking about.',
  },
  'update.failed': {
    title: 'Update failed',
    meaning: 'Something broke while it was written; the old version runs.',
  },
  'update.rollout-begun': {
    title: 'Update of the cluster begun',
    meaning: 'Its nodes are updated one after the other; the detail has their order.',
  },
  'update.rollout-asked': {
    title: 'Node to be updated',
    meaning: 'The node was asked to install the new version.',
  },
  'update.rollout-updated': { title: 'Node updated', meaning: 'The node runs the new version and serves.' },
  'update.rollout-failed': {
    title: 'Node not updated',
    meaning: 'The node did not get to the new version; the detail says why. No other node follows.',
  },
  'update.rollout-done': { title: 'Cluster updated', meaning: 'Every node runs the new version.' },
  'update.rollout-stopped': {
    title: 'Update of the cluster stopped',
    meaning: 'Some nodes keep the old version; the detail says why. Both versions work together.',
  },
  'audit.restored': {
    title: 'Audit files restored',
    meaning: 'The files lacked events when the node started; they were written again from the database.',
  },
  'audit.verified': {
    title: 'Audit log verified',
    meaning: 'Somebody had the chain checked; the detail has the result.',
  },
  'audit.key-published': {
    title: 'Key for checkpoints published',
    meaning:
      'A node said by which key it signs checkpoints of this log. A second time for the same node means that it was replaced.',
  },
  'audit.disputed': {
    title: 'Checkpoint disputed',
    meaning:
      'The node’s events are not those of a checkpoint that another node signed: one of them was changed. Verify both.',
  },
  'audit.dispute-settled': {
    title: 'Dispute settled',
    meaning: 'The node confirms a later checkpoint: it has the same history as the others again.',
  },
  'audit.exported': { title: 'Audit log exported', meaning: 'Somebody took a copy of the log away.' },
  'facility.ca-replaced': {
    title: 'CA replaced',
    meaning: 'Computers and phones have to trust the new one until the end in the detail.',
  },
  'facility.ca-overlap-changed': {
    title: 'End of the CA before changed',
    meaning: 'From then on only systems that trust the new CA are served without a warning.',
  },
  'facility.created': {
    title: 'Facility created',
    meaning: 'This node was set up; the first event of the log.',
  },
  'log.sealed': {
    title: 'Log sealed',
    meaning: 'A hash over everything that was applied since the last seal, messages included.',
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
