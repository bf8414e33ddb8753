/** The one table of who may do what. Anything not in it is refused. */
export const roles = ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk', 'member'] as const
export type Role = (typeof roles)[number]

export const roleTitles: Record<Role, string> = {
  owner: 'Owner',
  security: 'Security officer',
  operator: 'Operator',
  installer: 'Installer',
  auditor: 'Auditor',
  helpdesk: 'Helpdesk',
  member: 'Member',
}

const staff: readonly Role[] = ['owner', 'security', 'operator', 'helpdesk']
/** Everybody but auditor and installer, who do not take part in conversations. */
const talkers: readonly Role[] = ['owner', 'security', 'operator', 'helpdesk', 'member']

/**
 * `public`: without a session. `session`: any signed-in person. Otherwise the roles that may.
 * A tRPC procedure's action is its path; a protocol frame's action is `frame.<type>`.
 */
export const policy = {
  'setup.state': 'public',
  'setup.checkCode': 'public',
  'setup.complete': 'public',
  // Proved by a file that only root and the node's user can write.
  'local.alerts': 'public',
  'local.ownerCode': 'public',
  'local.courierExport': 'public',
  'local.courierImport': 'public',
  'auth.login': 'public',
  'auth.loginWithPasskey': 'public',
  'auth.recover': 'public',
  'auth.prove': 'session',
  'auth.logout': 'session',
  'auth.me': 'session',
  'auth.changePassword': 'session',
  'auth.renewRecoveryCodes': 'session',
  'auth.sessions': 'session',
  'auth.endSession': 'session',
  'factors.mine': 'session',
  'factors.addCode': 'session',
  'factors.newPasskey': 'session',
  'factors.addPasskey': 'session',
  'factors.passkeyRequest': 'public',
  // A terminal and a browser, neither of which has a session yet.
  'terminals.ask': 'public',
  'terminals.about': 'public',
  'terminals.confirm': 'public',
  'terminals.answer': 'public',
  'factors.dropPassword': 'session',
  'factors.remove': 'session',
  'notices.list': 'session',
  'notices.seen': 'session',
  'overview.status': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'overview.live': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'presence.list': talkers,
  'presence.live': talkers,
  'presence.here': 'session',
  'people.list': talkers,
  'people.get': staff,
  'people.add': ['owner', 'security', 'helpdesk'],
  'people.update': ['owner', 'security', 'helpdesk'],
  'people.setRole': ['owner', 'security'],
  'people.setPassword': ['owner', 'security', 'helpdesk'],
  'people.resetFactors': ['owner', 'security', 'helpdesk'],
  'people.confirm': ['owner', 'security'],
  'people.suspend': ['owner', 'security', 'helpdesk'],
  'people.resume': ['owner', 'security', 'helpdesk'],
  'people.erase': ['owner'],
  'people.unlock': ['owner', 'security', 'helpdesk'],
  'people.endSessions': ['owner', 'security', 'helpdesk'],
  'people.addMany': ['owner', 'security'],
  'tokens.list': staff,
  'tokens.create': ['owner', 'security'],
  'tokens.rotate': ['owner', 'security'],
  'tokens.revoke': ['owner', 'security', 'helpdesk'],
  'groups.list': talkers,
  'groups.create': ['owner', 'security', 'operator', 'helpdesk'],
  'groups.update': ['owner', 'security', 'operator', 'helpdesk'],
  'groups.remove': ['owner', 'security', 'operator'],
  'groups.addMembers': ['owner', 'security', 'operator', 'helpdesk'],
  'groups.removeMembers': ['owner', 'security', 'operator', 'helpdesk'],
  'channels.list': talkers,
  'channels.listAll': ['owner', 'security', 'operator'],
  'channels.get': talkers,
  'channels.create': ['owner', 'security', 'operator', 'helpdesk'],
  'channels.direct': talkers,
  'channels.update': ['owner', 'security', 'operator'],
  'channels.archive': ['owner', 'security', 'operator'],
  'channels.unarchive': ['owner', 'security', 'operator'],
  'channels.addMembers': talkers,
  'channels.removeMembers': talkers,
  'channels.setMemberRole': talkers,
  'channels.join': talkers,
  'channels.leave': talkers,
  'messages.page': talkers,
  'messages.search': talkers,
  'messages.marks': talkers,
  'messages.post': talkers,
  'messages.pin': talkers,
  // Only of channels that the caller is in.
  'messages.export': ['owner', 'security'],
  'messages.setAside': talkers,
  'messages.settle': talkers,
  'files.list': talkers,
  'files.remove': talkers,
  'files.renewKey': ['owner', 'operator'],
  // Requests at /files/, not procedures.
  'files.upload': talkers,
  'files.download': talkers,
  // Names only of files that the caller may read.
  'storedFiles.list': ['owner', 'security', 'operator'],
  'storedFiles.get': ['owner', 'security', 'operator'],
  'storedFiles.held': ['owner', 'security'],
  'storedFiles.decide': ['owner', 'security'],
  'storedFiles.usage': ['owner', 'security', 'operator'],
  'storedFiles.nodes': ['owner', 'security', 'operator'],
  'devices.challenge': 'session',
  'devices.enrol': 'session',
  'devices.mine': 'session',
  'devices.list': ['owner', 'security', 'operator', 'helpdesk'],
  'devices.get': ['owner', 'security', 'operator', 'helpdesk'],
  'devices.approve': ['owner', 'security', 'operator'],
  'devices.revoke': ['owner', 'security', 'operator', 'helpdesk'],
  'devices.update': ['owner', 'security', 'operator'],
  'audit.search': ['owner', 'security', 'auditor'],
  'audit.get': ['owner', 'security', 'auditor'],
  'audit.verify': ['owner', 'security', 'auditor'],
  'audit.verifyAgainst': ['owner', 'security', 'auditor'],
  'audit.export': ['owner', 'security', 'auditor'],
  'audit.checkpoint': ['owner', 'security', 'auditor'],
  'audit.takeCheckpoint': ['owner', 'security', 'auditor'],
  'audit.prove': ['owner', 'security', 'auditor'],
  'settings.get': ['owner', 'security', 'operator', 'installer'],
  'settings.update': ['owner', 'security'],
  'settings.node': ['owner', 'security', 'operator', 'installer'],
  'settings.updateNode': ['owner', 'operator', 'installer'],
  'updates.status': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'updates.upload': ['owner', 'operator', 'installer'],
  'updates.check': ['owner', 'operator', 'installer'],
  'updates.install': ['owner', 'operator', 'installer'],
  'updates.stopRollout': ['owner', 'operator', 'installer'],
  'time.read': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'time.confirm': ['owner', 'operator'],
  'time.set': ['owner', 'operator'],
  'ca.status': ['owner', 'security', 'operator'],
  'ca.replace': ['owner'],
  'ca.end': ['owner'],
  'ca.check': 'session',
  // Proved by a code that the browser got with its session.
  'ca.confirm': 'public',
  'discovery.peers': ['owner', 'security', 'operator', 'installer'],
  'discovery.dns': ['owner', 'security', 'operator', 'installer'],
  'cluster.status': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'cluster.live': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  // A node that votes has all that the facility has: letting one in is making an owner.
  'cluster.create': ['owner'],
  'cluster.invite': ['owner'],
  'cluster.revokeInvitation': ['owner', 'operator'],
  'cluster.admit': 'public',
  'cluster.join': 'public',
  'cluster.offer': 'public',
  'cluster.add': ['owner'],
  'cluster.remove': ['owner', 'operator'],
  'cluster.renewKeys': ['owner', 'operator'],
  'cluster.setAddress': ['owner', 'operator', 'installer'],
  'cluster.recoveryPlan': ['owner', 'operator'],
  'cluster.recover': ['owner'],
  'cluster.recoverAsRoot': 'public',
  'edges.list': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'edges.former': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  // It gets messages of every channel that it is invited for.
  'edges.invite': ['owner'],
  'edges.join': 'public',
  'edges.cost': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'edges.line': ['owner', 'security', 'operator'],
  'edges.remove': ['owner', 'security', 'operator'],
  'topology.get': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'topology.test': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'topology.arrange': ['owner', 'operator', 'installer'],
  'topology.picture': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'topology.setPicture': ['owner', 'operator', 'installer'],
  // Two copies of a node ask each other, and neither has a session; see services/copies.
  'grants.list': ['owner', 'security', 'auditor'],
  'grants.create': ['owner'],
  'grants.revoke': ['owner', 'security'],
  'grants.use': 'public',
  'copies.facts': 'public',
  'copies.get': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'copies.keep': ['owner', 'operator'],
  'copies.renew': ['owner', 'operator'],
  'backups.status': ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  'backups.list': ['owner', 'security', 'operator'],
  'backups.create': ['owner', 'operator'],
  /** A file at /backups/, not a procedure. What it holds stays encrypted. */
  'backups.download': ['owner', 'operator'],
  'backups.remove': ['owner', 'operator'],
  'backups.configure': ['owner', 'operator'],
  // The person who chooses the key can read every backup that is made from then on.
  'backups.setKey': ['owner'],
  'backups.proven': ['owner', 'operator'],
  // On a node that is not set up, with the code on its console.
  'restore.upload': 'public',
  'restore.sticks': 'public',
  'restore.take': 'public',
  'restore.look': 'public',
  'restore.begin': 'public',
  'restore.progress': 'public',
  'frame.auth': 'public',
  'frame.sync': talkers,
  'frame.send': talkers,
  'frame.edit': talkers,
  'frame.delete': talkers,
  'frame.sign': talkers,
  'frame.mark': talkers,
  'frame.history': talkers,
  'frame.presence': 'session',
  'frame.watch': talkers,
  'frame.typing': talkers,
  'frame.ping': 'public',
} as const satisfies Record<string, 'public' | 'session' | readonly Role[]>

/** What people whose password was set by somebody else may do before they have chosen their own. */
export const beforePasswordChange: ReadonlySet<string> = new Set([
  'auth.me',
  'auth.changePassword',
  'auth.logout',
  // Signing in enrols the device in the same step; it still waits for its approval.
  'devices.mine',
  'devices.challenge',
  'devices.enrol',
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
  'factors.mine',
  'factors.addCode',
  'factors.newPasskey',
  'factors.addPasskey',
])

export type Action = keyof typeof policy

/** What an edge node whose line is cut answers by itself, mostly from its copy of the state; everything else waits for home. */
export const answeredAtEdge: ReadonlySet<string> = new Set([
  'setup.state',
  'local.alerts',
  'local.courierExport',
  'local.courierImport',
  'auth.login',
  'auth.logout',
  'auth.me',
  'people.list',
  'presence.list',
  'channels.list',
  'channels.get',
  'messages.page',
  'messages.search',
  'messages.marks',
  'messages.setAside',
  'devices.mine',
  'overview.status',
] satisfies Action[])

/** Whether `role` (null: nobody is signed in) may do `action`; an action outside the table is refused. */
export function allowed(action: string, role: Role | null): boolean {
  const rule = (policy as Record<string, 'public' | 'session' | readonly Role[] | undefined>)[action]
  if (rule === undefined) return false
  if (rule === 'public') return true
  if (role === null) return false
  return rule === 'session' || rule.includes(role)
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
    'messages.search',
    'messages.marks',
    'files.download',
    'frame.sync',
    'frame.history',
    'frame.mark',
  ] satisfies Action[]),
  post: new Set([
    'auth.me',
    'messages.post',
    'files.upload',
    // Who may only post gets no entry by it: see Directory.
    'frame.sync',
    'frame.send',
    'frame.edit',
    'frame.delete',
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
