/** Withdrawals of access that are applied again after a rollback, recovery or restore has undone them. */
import type { Role } from '@holdfast/api/contract/policy'
import { type Applying, refuse } from '../applying.ts'
import { type Actor, systemActor } from '../commands.ts'
import type { PersonRecord } from '../directory.ts'
import { isPagerSession } from '../pager-session.ts'
import { clusterHandlers } from './cluster.ts'
import { edgeHandlers } from './edges.ts'
import { dropGivenPowers } from './given-powers.ts'
import { grantHandlers } from './grants.ts'
import { changeMembers, setSelfAppointed } from './members.ts'
import { endSessions, personHandlers } from './people.ts'
import { forgetBrowsers, removeSession, revokeDevice } from './session-locations.ts'

/** What each kind needs besides the target and the time of its audit event. */
interface Kinds {
  suspension: { provider?: string | undefined }
  erasure: { look?: string | undefined }
  role: { role: Role }
  /** `hash` is null unless the person chose the password and the replaced database was readable. */
  password: { hash: string | null }
  recoveryCodes: object
  /** Without a name, all of them. */
  factors: { name?: string | undefined }
  identity: { provider: string }
  /** Without IDs, all that the person had. */
  sessions: { ids?: string[] | undefined }
  /** The program's tokens expire at this time, in ms since 1970. */
  rotation: { until: number }
  device: object
  group: object
  groupMember: { person: string }
  channelMember: { person: string }
  channelGroup: { group: string }
  channelRole: { person: string; role: 'poster' | 'member' }
  grant: object
  invitation: object
  edge: { isLost: boolean; since: number | null }
}

export type Withdrawal = { [K in keyof Kinds]: { kind: K } & Kinds[K] }[keyof Kinds]

/** The lost audit event: what it changed, and when, in ms since 1970. */
export interface Origin {
  target: string
  at: number
}

/** Its name tells a repeated withdrawal from a new decision. */
export const recoveryActor: Actor = { ...systemActor, name: 'system (recovery)' }

export const isByRecovery = ({ actor, actorName }: { actor: string; actorName: string }): boolean =>
  actor === recoveryActor.id && actorName === recoveryActor.name

/** @returns whether the state has changed @throws HoldfastError if the rules forbid the change now */
type Reapply<K extends keyof Kinds> = (applying: Applying, withdrawal: Kinds[K], origin: Origin) => boolean

function presentPerson({ directory }: Applying, id: string): PersonRecord | undefined {
  const person = directory.people.get(id)
  return person?.status === 'erased' ? undefined : person
}

/** Without such an owner, nobody could read the alert or set a new password. */
const hasOtherOwner = (applying: Applying, id: string): boolean =>
  applying.get(
    "SELECT 1 FROM person WHERE role = 'owner' AND status = 'active' AND passwordHash IS NOT NULL AND id <> ?",
    id,
  ) !== undefined

const reapplyPassword: Reapply<'password'> = (applying, { hash }, { target }) => {
  const person = presentPerson(applying, target)
  const differs = 'SELECT 1 FROM person WHERE id = ? AND passwordHash IS NOT ?'
  if (!person || person.identities.length > 0 || !applying.get(differs, target, hash)) return false
  if (hash === null && person.role === 'owner' && !hasOtherOwner(applying, target))
    refuse('conflict', `${person.name} is the last owner who has a password.`)
  const sql = 'UPDATE person SET passwordHash = ?, mustChange = 0, updatedAt = ? WHERE id = ?'
  applying.run(sql, hash, applying.at, target)
  endSessions(applying, target)
  dropGivenPowers(applying, person)
  forgetBrowsers(applying, target)
  applying.changed('person', target)
  return true
}

/** Deletes the rows of `from`, which decide who is in these channels. */
function removeMembership(
  applying: Applying,
  { channels, person, group }: { channels: string[]; person?: string; group?: string },
  from: string,
  ...values: string[]
): boolean {
  if (applying.get(`SELECT 1 FROM ${from}`, ...values) === undefined) return false
  const people = person === undefined ? undefined : [person]
  changeMembers(applying, { channels, actor: recoveryActor, people }, () => {
    applying.run(`DELETE FROM ${from}`, ...values)
    if (group !== undefined) applying.changed('group', group, people)
  })
  return true
}

const channelsOfGroup = ({ directory }: Applying, group: string): string[] =>
  directory.channelsWithGroup(group).map(({ id }) => id)

const reapply: { [K in keyof Kinds]: Reapply<K> } = {
  suspension: (applying, { provider }, { target: id }) => {
    if (applying.directory.people.get(id)?.status !== 'active') return false
    personHandlers['person.suspend'].apply(applying, { id }, recoveryActor)
    if (provider === undefined) return true
    // The directory sync resumes only the accounts that it has suspended.
    const sql =
      'UPDATE identity SET suspendedBySync = 1, cachedHash = NULL WHERE personId = ? AND provider = ?'
    applying.run(sql, id, provider)
    applying.changed('person', id)
    return true
  },
  erasure: (applying, { look }, { target: id }) => {
    if (!presentPerson(applying, id)) return false
    personHandlers['person.eraseAndKeepName'].apply(applying, { id, ...(look && { look }) }, recoveryActor)
    return true
  },
  role: (applying, { role }, { target: id }) => {
    const person = presentPerson(applying, id)
    // A member has no rights to lose, and an owner has all of them.
    if (!person || person.role === role || person.role === 'member' || role === 'owner') return false
    personHandlers['person.setRole'].apply(applying, { id, role }, recoveryActor)
    return true
  },
  password: reapplyPassword,
  recoveryCodes: (applying, _, { target, at }) => {
    const sql = 'DELETE FROM recovery_code WHERE personId = ? AND createdAt <= ?'
    if (applying.run(sql, target, at).changes === 0) return false
    applying.changed('credential', target)
    return true
  },
  factors: (applying, { name = null }, { target, at }) => {
    const sql = 'DELETE FROM factor WHERE personId = ? AND createdAt <= ? AND name = coalesce(?, name)'
    if (applying.run(sql, target, at, name).changes === 0) return false
    applying.changed('person', target)
    return true
  },
  identity: (applying, { provider }, { target, at }) => {
    const sql = 'DELETE FROM identity WHERE personId = ? AND provider = ? AND linkedAt <= ?'
    if (applying.run(sql, target, provider, at).changes === 0) return false
    applying.run('UPDATE person SET updatedAt = ? WHERE id = ?', applying.at, target)
    endSessions(applying, target)
    applying.changed('person', target)
    return true
  },
  sessions: (applying, { ids }, { target, at }) => {
    const { directory } = applying
    // A program's sessions are its tokens, which outlive a suspension.
    if (ids === undefined && directory.people.get(target)?.can !== null) return false
    const ended = directory
      .sessionsOf(target)
      .filter((each) => !isPagerSession(each) && (ids?.includes(each.id) ?? each.createdAt <= at))
    for (const { id } of ended) removeSession(applying, id)
    return ended.length > 0
  },
  rotation: (applying, { until }, { target, at }) => {
    const tokens = applying.directory
      .sessionsOf(target)
      .filter(({ createdAt, expiresAt }) => createdAt <= at && expiresAt > until)
    for (const { id } of tokens) {
      if (until <= applying.at) applying.run('DELETE FROM session WHERE id = ?', id)
      else applying.run('UPDATE session SET expiresAt = ? WHERE id = ?', until, id)
      applying.changed('session', id)
    }
    return tokens.length > 0
  },
  device: (applying, _, { target }) => {
    const device = applying.directory.devices.get(target)
    if (device === undefined || device.status === 'revoked') return false
    revokeDevice(applying, device, { actor: recoveryActor, reason: 'its revocation was lost' })
    return true
  },
  group: (applying, _, { target: group }) =>
    removeMembership(
      applying,
      { channels: channelsOfGroup(applying, group), group },
      '"group" WHERE id = ?',
      group,
    ),
  groupMember: (applying, { person }, { target: group }) =>
    removeMembership(
      applying,
      { channels: channelsOfGroup(applying, group), group, person },
      'group_member WHERE groupId = ? AND personId = ?',
      ...[group, person],
    ),
  channelMember: (applying, { person }, { target }) =>
    removeMembership(
      applying,
      { channels: [target], person },
      'channel_member WHERE channelId = ? AND personId = ?',
      ...[target, person],
    ),
  channelGroup: (applying, { group }, { target }) =>
    removeMembership(
      applying,
      { channels: [target] },
      'channel_group WHERE channelId = ? AND groupId = ?',
      ...[target, group],
    ),
  channelRole: (applying, { person: id, role }, { target }) => {
    const [channel, person] = [applying.directory.channels.get(target), presentPerson(applying, id)]
    const sql =
      "UPDATE channel_member SET role = ? WHERE channelId = ? AND personId = ? AND role NOT IN (?, 'member')"
    if (!channel || !person || applying.run(sql, role, target, id, role).changes === 0) return false
    setSelfAppointed(applying, { channel, person }, false)
    applying.changed('channel', target, [id])
    return true
  },
  grant: (applying, _, { target: id }) => {
    grantHandlers['grant.revoke'].apply(applying, { id }, recoveryActor)
    return true
  },
  invitation: (applying, _, { target: id }) => {
    clusterHandlers['invitation.revoke'].apply(applying, { id }, recoveryActor)
    return true
  },
  edge: (applying, { isLost, since }, { target: id }) => {
    const isUnmarked = 'SELECT 1 FROM former_edge WHERE id = ? AND lostAt IS NULL'
    const isDue = applying.directory.edges.has(id) || (since !== null && applying.get(isUnmarked, id))
    if (!isDue) return false
    edgeHandlers['edge.remove'].apply(applying, { id, isLost, since }, recoveryActor)
    return true
  },
}

/** @returns whether the state has changed @throws HoldfastError if the rules forbid the change now */
export const reapplyWithdrawal = (applying: Applying, withdrawal: Withdrawal, origin: Origin): boolean =>
  (reapply[withdrawal.kind] as Reapply<keyof Kinds>)(applying, withdrawal, origin)

/** The audit actions that decide the same question, and the person or group that their details must name. */
export function decisionsAbout(withdrawal: Withdrawal): { actions: readonly string[]; about: string } {
  switch (withdrawal.kind) {
    case 'suspension':
    case 'erasure':
      return { actions: ['person.resumed'], about: '' }
    case 'role':
      return { actions: ['person.role'], about: '' }
    case 'password':
      return { actions: ['person.password', 'auth.recovered', 'factor.password-dropped'], about: '' }
    case 'groupMember':
      return { actions: ['group.members-added'], about: withdrawal.person }
    case 'channelMember':
      return { actions: ['channel.members-added', 'channel.joined'], about: withdrawal.person }
    case 'channelGroup':
      return { actions: ['channel.members-added'], about: withdrawal.group }
    case 'channelRole':
      return { actions: ['channel.member-role'], about: withdrawal.person }
    case 'edge':
      return { actions: ['edge.lost', 'edge.found'], about: '' }
    default:
      return { actions: [], about: '' }
  }
}

/** Whether an audit event concerns the person or group of `decisionsAbout`. */
export const concerns = (
  { action, actor, detail }: { action: string; actor: string; detail: Record<string, unknown> },
  about: string,
): boolean =>
  about === '' ||
  (action === 'channel.joined'
    ? actor === about
    : [detail.members, detail.groups, detail.person].flat().includes(about))
