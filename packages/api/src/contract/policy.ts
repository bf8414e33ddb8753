/** The one table of who may do what, and what they have afterwards. Anything not in it is refused. */

import { alarmAccess } from './alarm-access.ts'
import { channelPolicy } from './channel-policy.ts'
import { identityPolicy } from './identity-policy.ts'
import { importPolicy } from './import-policy.ts'
import { ldapPolicy } from './ldap-policy.ts'
import { ldapSyncPolicy } from './ldap-sync-policy.ts'
import { oidcPolicy } from './oidc-policy.ts'
import { allButMembers, type Input, type Role, type Rule, staff, talkers } from './policy-rule.ts'
import { systemPolicy } from './system-policy.ts'
import { updatePolicy } from './update-policy.ts'

export { type GraveResult, type Role, type Rule, roles } from './policy-rule.ts'

export const roleTitles: Record<Role, string> = {
  owner: 'Owner',
  security: 'Security officer',
  operator: 'Operator',
  installer: 'Installer',
  auditor: 'Auditor',
  helpdesk: 'Helpdesk',
  member: 'Member',
}

export const inputOf = (value: unknown): Input =>
  typeof value === 'object' && value !== null ? (value as Input) : {}
const isStaff = ({ role }: Input): boolean => role !== undefined && role !== 'member'
/** Whether any field of a CSV text is a staff role. A text that declares its own separator counts as having one. */
const mayNameStaff = (csv: string): boolean =>
  /sep=/i.test(csv) ||
  csv
    .toLowerCase()
    .split(/[,;|\t\r\n"]+/)
    .some((field) => (allButMembers as readonly string[]).includes(field.trim()))

/** A tRPC procedure's action is its path; a protocol frame's action is `frame.<type>`. */
export const policy = {
  'setup.state': { who: 'public', result: 'shows' },
  'setup.checkCode': { who: 'public', result: 'enters' },
  'setup.complete': { who: 'public', result: 'enters' },
  // Proved by a file that only root and the node's user can write.
  'local.alerts': { who: 'public', result: 'shows' },
  'local.ownerCode': { who: 'public', result: 'enters' },
  'local.courierExport': { who: 'public', result: 'runs' },
  'local.courierImport': { who: 'public', result: 'runs' },
  'auth.login': { who: 'public', result: 'enters' },
  'auth.loginWithPasskey': { who: 'public', result: 'enters' },
  'auth.recover': { who: 'public', result: 'enters' },
  'auth.prove': { who: 'session', result: 'enters' },
  'auth.logout': { who: 'session', result: 'own' },
  'auth.setLanguage': { who: 'session', result: 'own' },
  'auth.me': { who: 'session', result: 'own' },
  'auth.failover': { who: 'session', result: 'own' },
  'auth.changePassword': { who: 'session', result: 'enters' },
  'auth.renewRecoveryCodes': { who: 'session', result: 'enters' },
  'auth.credentials': { who: 'session', result: 'own' },
  'auth.sessions': { who: 'session', result: 'own' },
  'auth.endSession': { who: 'session', result: 'own' },
  'factors.mine': { who: 'session', result: 'own' },
  'factors.addCode': { who: 'session', result: 'signsin' },
  'factors.newPasskey': { who: 'session', result: 'signsin' },
  'factors.addPasskey': { who: 'session', result: 'signsin' },
  'factors.passkeyRequest': { who: 'public', result: 'enters' },
  // A terminal and a browser, neither of which has a session yet.
  'terminals.ask': { who: 'public', result: 'enters' },
  'terminals.about': { who: 'public', result: 'enters' },
  'terminals.confirm': { who: 'public', result: 'enters' },
  'terminals.answer': { who: 'public', result: 'enters' },
  'factors.dropPassword': { who: 'session', result: 'signsin' },
  'factors.remove': { who: 'session', result: 'signsin' },
  'notices.list': { who: 'session', result: 'own' },
  'notices.seen': { who: 'session', result: 'own' },
  'overview.status': { who: allButMembers, result: 'shows' },
  'overview.current': { who: allButMembers, result: 'shows' },
  'presence.list': { who: talkers, result: 'shows' },
  'presence.states': { who: talkers, result: 'shows' },
  'people.list': { who: talkers, result: 'shows' },
  'people.names': { who: talkers, result: 'shows' },
  'people.get': { who: staff, result: 'shows' },
  // A member whom somebody adds has no past that the first password would open.
  'people.add': {
    who: ['owner', 'security', 'helpdesk'],
    result: { usually: 'runs', may: 'appoints', when: isStaff },
  },
  'people.update': { who: ['owner', 'security', 'helpdesk'], result: 'runs' },
  'people.setRole': { who: ['owner', 'security'], result: 'appoints' },
  'people.setPassword': { who: ['owner', 'security', 'helpdesk'], result: 'appoints' },
  'people.resetFactors': { who: ['owner', 'security', 'helpdesk'], result: 'appoints' },
  'people.confirm': { who: ['owner', 'security'], result: 'appoints' },
  'people.suspend': { who: ['owner', 'security', 'helpdesk'], result: 'runs' },
  'people.resume': { who: ['owner', 'security', 'helpdesk'], result: 'runs' },
  'people.erase': { who: ['owner'], result: 'erases' },
  'people.unlock': { who: ['owner', 'security', 'helpdesk'], result: 'runs' },
  'people.endSessions': { who: ['owner', 'security', 'helpdesk'], result: 'runs' },
  'people.addMany': {
    who: ['owner', 'security'],
    result: {
      usually: 'runs',
      may: 'appoints',
      when: ({ people }) => Array.isArray(people) && people.some((each) => isStaff(inputOf(each))),
    },
  },
  'people.checkMany': { who: ['owner', 'security'], result: 'runs' },
  'people.importCsv': {
    who: ['owner', 'security'],
    result: {
      usually: 'runs',
      may: 'appoints',
      when: ({ csv }) => typeof csv === 'string' && mayNameStaff(csv),
    },
  },
  'profiles.list': { who: talkers, result: 'shows' },
  'profiles.get': { who: talkers, result: 'shows' },
  'profiles.update': { who: talkers, result: 'own' },
  'profiles.clear': { who: ['owner', 'security', 'helpdesk'], result: 'runs' },
  // A request at /pictures/, not a procedure.
  'profiles.picture': { who: talkers, result: 'shows' },
  'tokens.list': { who: staff, result: 'shows' },
  'tokens.create': { who: ['owner', 'security'], result: 'appoints' },
  'tokens.rotate': { who: ['owner', 'security'], result: 'appoints' },
  'tokens.setPushCa': { who: ['owner', 'security'], result: 'appoints' },
  'tokens.setAlarmRule': { who: ['owner', 'security'], result: 'runs' },
  'tokens.setHeartbeat': { who: ['owner', 'security'], result: 'runs' },
  'tokens.setNetworks': { who: ['owner', 'security'], result: 'appoints' },
  'tokens.setSnmpUser': { who: ['owner', 'security'], result: 'appoints' },
  'tokens.revoke': { who: ['owner', 'security', 'helpdesk'], result: 'runs' },
  'groups.list': { who: talkers, result: 'shows' },
  'groups.create': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'runs' },
  'groups.update': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'runs' },
  'groups.remove': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'groups.addMembers': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'runs' },
  'groups.removeMembers': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'runs' },
  ...channelPolicy,
  ...alarmAccess,
  'messages.page': { who: talkers, result: 'talks' },
  'messages.thread': { who: talkers, result: 'talks' },
  'messages.search': { who: talkers, result: 'talks' },
  'messages.marks': { who: talkers, result: 'talks' },
  'messages.receipts': { who: talkers, result: 'talks' },
  'messages.receiptCounts': { who: talkers, result: 'talks' },
  'messages.mentions': { who: talkers, result: 'talks' },
  'messages.sent': { who: talkers, result: 'own' },
  'messages.post': { who: talkers, result: 'talks' },
  'messages.pin': { who: talkers, result: 'talks' },
  // Only of channels that the caller is in.
  'messages.export': { who: ['owner', 'security'], result: 'talks' },
  'messages.setAside': { who: talkers, result: 'own' },
  'messages.settle': { who: talkers, result: 'own' },
  'messages.undeliveredOfPrograms': { who: staff, result: 'shows' },
  // Operators and the helpdesk: only in channels where they may post.
  'messages.settleForProgram': { who: staff, result: 'runs' },
  'messages.setQuietHours': { who: talkers, result: 'own' },
  'files.list': { who: talkers, result: 'talks' },
  // Only what the caller sent, or may delete as a message.
  'files.remove': { who: talkers, result: 'talks' },
  'files.renewKey': { who: ['owner', 'operator'], result: 'keys' },
  // Requests at /files/, not procedures. So are the other areas' `upload` (uploads.ts).
  'files.upload': { who: talkers, result: 'talks' },
  'files.download': { who: talkers, result: 'talks' },
  // Names only of files that the caller may read.
  'storedFiles.list': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'storedFiles.get': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'storedFiles.held': { who: ['owner', 'security'], result: 'shows' },
  'storedFiles.decide': {
    who: ['owner', 'security'],
    result: {
      usually: 'runs',
      may: 'erases',
      when: ({ decision }) => decision === 'delete',
    },
  },
  'storedFiles.usage': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'storedFiles.nodes': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'devices.challenge': { who: 'session', result: 'own' },
  'devices.enrol': { who: 'session', result: 'own' },
  'devices.addKey': { who: 'session', result: 'own' },
  'devices.origins': { who: 'session', result: 'own' },
  'devices.mine': { who: 'session', result: 'own' },
  'devices.list': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'shows' },
  'devices.get': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'shows' },
  'devices.connections': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'shows' },
  'devices.setOfflineAlert': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'devices.approve': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'devices.revoke': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'runs' },
  'devices.update': { who: ['owner', 'security', 'operator'], result: 'runs' },
  // A pager receives its owner's messages.
  'pagers.add': { who: talkers, result: 'talks' },
  'pagers.mine': { who: talkers, result: 'own' },
  'pagers.test': { who: talkers, result: 'own' },
  'pagers.enableOfflineAlert': { who: talkers, result: 'own' },
  'pagers.remove': { who: talkers, result: 'own' },
  'audit.search': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.get': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.verify': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.verifyAgainst': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.export': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.exportEvents': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.checkpoint': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.takeCheckpoint': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'audit.prove': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'settings.get': { who: ['owner', 'security', 'operator', 'installer'], result: 'shows' },
  'settings.update': { who: ['owner', 'security'], result: 'rules' },
  'settings.previewDirectRetention': { who: ['owner', 'security'], result: 'shows' },
  'settings.node': { who: ['owner', 'security', 'operator', 'installer'], result: 'shows' },
  'settings.updateNode': { who: ['owner', 'operator', 'installer'], result: 'runs' },
  ...updatePolicy,
  'time.read': { who: allButMembers, result: 'shows' },
  // By the time that a person confirms, messages are deleted and sessions end.
  'time.confirm': { who: ['owner', 'operator'], result: 'erases' },
  'time.set': { who: ['owner', 'operator'], result: 'erases' },
  'ca.status': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'ca.replace': { who: ['owner'], result: 'keys' },
  'ca.end': { who: ['owner'], result: 'keys' },
  'ca.check': { who: 'session', result: 'own' },
  // Proved by a code that the browser got with its session.
  'ca.confirm': { who: 'public', result: 'enters' },
  'certificate.status': { who: allButMembers, result: 'shows' },
  'certificate.request': { who: ['owner'], result: 'keys' },
  'certificate.import': { who: ['owner'], result: 'keys' },
  'certificate.setAcme': { who: ['owner'], result: 'keys' },
  'certificate.renew': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'certificate.acceptCa': { who: ['owner'], result: 'keys' },
  'certificate.remove': { who: ['owner'], result: 'keys' },
  'discovery.peers': { who: ['owner', 'security', 'operator', 'installer'], result: 'shows' },
  'discovery.dns': { who: ['owner', 'security', 'operator', 'installer'], result: 'shows' },
  'cluster.status': { who: allButMembers, result: 'shows' },
  'cluster.current': { who: allButMembers, result: 'shows' },
  // A node that votes has all that the facility has: letting one in is making an owner.
  'cluster.create': { who: ['owner'], result: 'admits' },
  'cluster.invite': { who: ['owner'], result: 'admits' },
  'cluster.revokeInvitation': { who: ['owner', 'operator'], result: 'runs' },
  'cluster.requestInvitation': { who: 'public', result: 'enters' },
  'cluster.admit': { who: 'public', result: 'enters' },
  'cluster.join': { who: 'public', result: 'enters' },
  'cluster.offer': { who: 'public', result: 'enters' },
  'cluster.add': { who: ['owner'], result: 'admits' },
  'cluster.remove': { who: ['owner', 'operator'], result: 'erases' },
  'cluster.renewKeys': { who: ['owner', 'operator'], result: 'keys' },
  'cluster.setAddress': { who: ['owner', 'operator', 'installer'], result: 'runs' },
  'sharedAddress.get': { who: allButMembers, result: 'shows' },
  'sharedAddress.set': { who: ['owner', 'operator', 'installer'], result: 'runs' },
  'sharedAddress.clear': { who: ['owner', 'operator', 'installer'], result: 'runs' },
  'sharedAddress.test': { who: ['owner', 'operator', 'installer'], result: 'runs' },
  'cluster.recoveryPlan': { who: ['owner', 'operator'], result: 'shows' },
  'cluster.recover': { who: ['owner'], result: 'erases' },
  'cluster.recoverAsRoot': { who: 'public', result: 'enters' },
  'edges.list': { who: allButMembers, result: 'shows' },
  'edges.former': { who: allButMembers, result: 'shows' },
  // It gets messages of every channel that it is invited for.
  'edges.invite': { who: ['owner'], result: 'admits' },
  'edges.join': { who: 'public', result: 'enters' },
  'edges.cost': { who: allButMembers, result: 'shows' },
  'edges.line': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'edges.remove': { who: ['owner', 'security', 'operator'], result: 'erases' },
  'offlineSignIn.sites': { who: staff, result: 'shows' },
  'topology.get': { who: allButMembers, result: 'shows' },
  'topology.test': { who: allButMembers, result: 'runs' },
  'topology.arrange': { who: ['owner', 'operator', 'installer'], result: 'runs' },
  'topology.picture': { who: allButMembers, result: 'shows' },
  'topology.setPicture': { who: ['owner', 'operator', 'installer'], result: 'runs' },
  'grants.list': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'grants.create': { who: ['owner'], result: 'grants' },
  'grants.revoke': { who: ['owner', 'security'], result: 'runs' },
  'grants.use': { who: 'public', result: 'enters' },
  // Two copies of a node ask each other, and neither has a session; see services/cluster/copies.
  'copies.facts': { who: 'public', result: 'shows' },
  'copies.get': { who: allButMembers, result: 'shows' },
  'copies.keep': { who: ['owner', 'operator'], result: 'runs' },
  'copies.renew': { who: ['owner', 'operator'], result: 'runs' },
  'backups.status': { who: allButMembers, result: 'shows' },
  'backups.list': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'backups.create': { who: ['owner', 'operator'], result: 'runs' },
  // A file at /backups/, not a procedure. What it holds stays encrypted.
  // What it holds opens with the recovery key alone.
  'backups.download': { who: ['owner', 'operator'], result: 'shows' },
  'backups.remove': { who: ['owner', 'operator'], result: 'erases' },
  'backups.configure': {
    who: ['owner', 'operator'],
    result: { usually: 'runs', may: 'erases', when: ({ keep }) => keep !== undefined },
  },
  // The person who chooses the key can read every backup that is made from then on.
  'backups.setKey': { who: ['owner'], result: 'keys' },
  'backups.markKeySaved': { who: ['owner'], result: 'runs' },
  // Like `backupTarget.set`: the node starts to write to the target and to prune it.
  'backups.endDrill': { who: ['owner', 'operator'], result: 'erases' },
  'backups.test': { who: ['owner', 'operator'], result: 'runs' },
  'backups.testFailed': { who: ['owner', 'operator'], result: 'runs' },
  'backups.proven': { who: ['owner', 'operator'], result: 'runs' },
  // On a node that is not set up, with the code on its console.
  'restore.upload': { who: 'public', result: 'enters' },
  'restore.sticks': { who: 'public', result: 'enters' },
  'restore.take': { who: 'public', result: 'enters' },
  'restore.look': { who: 'public', result: 'enters' },
  'restore.begin': { who: 'public', result: 'enters' },
  'restore.progress': { who: 'public', result: 'enters' },
  ...systemPolicy,
  ...importPolicy,
  ...oidcPolicy,
  ...ldapSyncPolicy,
  ...ldapPolicy,
  ...identityPolicy,
  'frame.auth': { who: 'public', result: 'enters' },
  'frame.sync': { who: talkers, result: 'talks' },
  'frame.send': { who: talkers, result: 'talks' },
  'frame.edit': { who: talkers, result: 'talks' },
  'frame.delete': { who: talkers, result: 'talks' },
  'frame.pin': { who: talkers, result: 'talks' },
  'frame.react': { who: talkers, result: 'talks' },
  'frame.prefer': { who: talkers, result: 'own' },
  'frame.sign': { who: talkers, result: 'talks' },
  'frame.mark': { who: talkers, result: 'talks' },
  'frame.history': { who: talkers, result: 'talks' },
  'frame.presence': { who: 'session', result: 'own' },
  'frame.sound': { who: 'session', result: 'own' },
  'frame.watch': { who: talkers, result: 'shows' },
  // The query's own row applies as well.
  'frame.query': { who: 'session', result: 'shows' },
  'frame.unsubscribe': { who: 'session', result: 'own' },
  'frame.visibility': { who: 'session', result: 'own' },
  'frame.typing': { who: talkers, result: 'talks' },
  'frame.ping': { who: 'public', result: 'shows' },
} as const satisfies Record<string, Rule>

/** What people whose password was set by somebody else may do before they have chosen their own. */
export const beforePasswordChange: ReadonlySet<string> = new Set([
  'auth.me',
  'auth.changePassword',
  'auth.logout',
  // Signing in enrols the device in the same step; it still waits for its approval.
  'devices.mine',
  'devices.challenge',
  'devices.enrol',
  'devices.addKey',
])

/** What a session can do that was shown on no approved device, where the facility demands one. */
export const beforeDevice: ReadonlySet<string> = new Set([
  ...beforePasswordChange,
  'auth.sessions',
  'auth.endSession',
  'notices.list',
  'notices.seen',
])

/** What people can do whose time to add a second factor has ended. */
export const beforeFactor: ReadonlySet<string> = new Set([
  ...beforeDevice,
  'auth.renewRecoveryCodes',
  'auth.prove',
  'oidc.prove',
  'factors.mine',
  'factors.addCode',
  'factors.newPasskey',
  'factors.addPasskey',
])

export type Action = keyof typeof policy

/** What an edge node whose link is down answers by itself, mostly from its copy of the state; everything else waits for the core. */
export const answeredAtEdge: ReadonlySet<string> = new Set([
  'setup.state',
  'local.alerts',
  'local.courierExport',
  'local.courierImport',
  'auth.login',
  'auth.logout',
  'auth.me',
  'people.list',
  'people.names',
  'groups.list',
  'presence.list',
  'presence.states',
  'channels.list',
  'channels.get',
  'channels.membership',
  'channels.members',
  'channels.mayCreate',
  'channels.direct',
  'channels.directGroup',
  'alarms.list',
  'alarms.faults',
  'alarms.report',
  'alarms.timeline',
  'alarms.recipients',
  'alarms.unreachable',
  'alarms.health',
  'alarms.unstored',
  'alarmPolicy.templates',
  'duty.list',
  'duty.mine',
  'duty.shifts',
  'duty.calendar',
  'duty.plan',
  'silences.list',
  'equipment.rules',
  'equipment.presets',
  'equipment.inputs',
  'equipment.wordings',
  'equipment.review',
  'profiles.list',
  'profiles.get',
  'messages.page',
  'messages.thread',
  'messages.search',
  'messages.marks',
  'messages.receipts',
  'messages.receiptCounts',
  'messages.mentions',
  'messages.pin',
  'messages.sent',
  'files.list',
  'messages.setAside',
  'messages.undeliveredOfPrograms',
  'devices.mine',
  'pagers.mine',
  'pagers.test',
  'overview.status',
  'overview.current',
  'nodeJobs.list',
  'nodeStatus.get',
  'nodeStatus.charts',
  'nodeLogs.read',
] satisfies Action[])

/** Whether `role` (null: nobody is signed in) may do `action`; an action outside the table is refused. */
export function allowed(action: string, role: Role | null): boolean {
  const who = (policy as Record<string, Rule | undefined>)[action]?.who
  if (who === undefined) return false
  if (who === 'public') return true
  if (role === null) return false
  return who === 'session' || who.includes(role)
}

/** What the tokens of a program can be made for. */
export const abilities = ['read', 'post', 'device'] as const
export type Ability = (typeof abilities)[number]

/**
 * What a program may do with its tokens, by what they are for, and only in the channels that its account is in. It may do
 * nothing else: neither what every session may, nor all that members may.
 */
export const programActions: Readonly<Record<Ability, ReadonlySet<string>>> = {
  read: new Set([
    'auth.me',
    'messages.page',
    'messages.thread',
    'messages.search',
    'messages.marks',
    'messages.receipts',
    'messages.receiptCounts',
    'messages.mentions',
    'alarms.list',
    'alarms.faults',
    'alarms.report',
    'alarms.timeline',
    'alarms.unstored',
    'files.download',
    'duty.list',
    'duty.calendar',
    'duty.plan',
    'silences.list',
    'frame.sync',
    'frame.history',
    'frame.mark',
    'frame.prefer',
  ] satisfies Action[]),
  post: new Set([
    'auth.me',
    'messages.post',
    'messages.sent',
    'alarms.recipients',
    'files.upload',
    // Who may only post gets no entry by it: see Directory.
    'frame.sync',
    'frame.send',
    'frame.edit',
    'frame.delete',
    'frame.react',
    'frame.remind',
    'frame.cancelAlarm',
    'frame.clearAlarm',
    'frame.escalateAlarm',
    'frame.markSafe',
    'frame.reopenAlarm',
    'frame.silence',
    'frame.endSilence',
    'frame.sign',
    'frame.typing',
  ] satisfies Action[]),
  // The nodes post what comes from its addresses without a token, which can do nothing by that.
  device: new Set(),
}

/** Whether `actor` may grant `role` or take it away. Nobody can grant a role above their own. */
export function mayGrant(actor: Role, role: Role): boolean {
  if (actor === 'owner') return true
  if (actor === 'security') return role !== 'owner'
  if (actor === 'helpdesk') return role === 'member'
  return false
}

/** Whether a second person has to approve it when `actor` removes somebody's second factors. */
export const needsApprovalToReset = (actor: Role): boolean => actor !== 'owner' && actor !== 'security'

/** Roles whose own devices only owners and security officers decide about. */
const guardedRoles: ReadonlySet<Role> = new Set(['owner', 'security'])

/** Whether `actor` may approve or revoke a device of somebody else with the role `holder`. */
export function mayDecideDeviceOf(actor: Role, holder: Role): boolean {
  return guardedRoles.has(actor) || !guardedRoles.has(holder)
}

/** Whether `actor` may say who has the account of somebody with the role `role`, after a password was set for them. */
export const mayConfirm = (actor: Role, role: Role): boolean =>
  guardedRoles.has(actor) && mayGrant(actor, role)

/** Whether `actor` may set the password of a service or make a token for a program, and could then speak for it. */
export const maySpeakForServices = (actor: Role): boolean => guardedRoles.has(actor)

/** Whether a person whom `actor` adds may keep the first password. Otherwise only the person knows it in the end. */
export const mayLeaveFirstPassword = (actor: Role): boolean => actor === 'owner'
