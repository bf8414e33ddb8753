/** The inputs of the permission rules. Both the node's records and the pages' views satisfy these types. */
import type { ChannelKind, MemberRole } from '../names.ts'
import { type Ability, allowed, type Role } from '../policy.ts'

/** The account that acts. A page omits the optional fields, because its user is always an active person. */
export interface User {
  id: string
  role: Role
  kind?: 'person' | 'service'
  status?: 'active' | 'suspended' | 'erased'
  /** The abilities of a program's tokens. */
  can?: readonly Ability[] | null
}

/** A channel in relation to the user. */
export interface UserChannel {
  kind: ChannelKind
  archived: boolean
  /** The channel's history is still being imported. */
  isImporting?: boolean | undefined
  /** The user's channel role. Absent: the user is not a member. */
  myRole?: MemberRole | undefined
  /** The user made themselves a manager by their staff role. Never set in an open channel. */
  isSelfAppointed?: true | undefined
}

export const isActive = ({ status = 'active' }: User): boolean => status === 'active'

export const isStaff = (role: Role): boolean => role !== 'member'

/** Whether the role administers every channel, also without being a member. */
export const managesAllChannels = ({ role }: Pick<User, 'role'>): boolean => allowed('channels.listAll', role)

export const isManager = ({ myRole }: UserChannel): boolean => myRole === 'manager'

/** A self-appointed manager still acts by role, and therefore can neither share the channel's history nor delete other people's messages. */
export const isAppointedManager = (channel: UserChannel): boolean =>
  isManager(channel) && !channel.isSelfAppointed

/** Whether the user may change the channel's members. A member with this right also manages its alarm settings, duty roles and silences. */
export const managesChannel = (user: User, channel: UserChannel): boolean =>
  channel.kind !== 'direct' && (isAppointedManager(channel) || managesAllChannels(user))
