import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { memberRoles } from '@holdfast/api/contract/names'
import type { User } from '@holdfast/api/contract/permissions/facts'
import { mayGiveRole } from '@holdfast/api/contract/permissions/sources'
import { t } from '@lingui/core/macro'

export type Member = ChannelMembership['members'][number]

export const roleWords: Record<Member['role'], string> = {
  member: t`Member`,
  poster: t`Poster`,
  manager: t`Manager`,
}

export const managersOf = ({ members }: ChannelMembership): Member[] =>
  members.filter(({ role }) => role === 'manager')

export const managersFirst = (a: Member, b: Member): number =>
  Number(b.role === 'manager') - Number(a.role === 'manager')

/** The label beside a member's name; null for the default role. */
export const roleTag = ({ role }: Member): string | null => (role === 'member' ? null : roleWords[role])

/** A poster differs from a member only in an announcement channel. */
export const roleChoices = (user: User, channel: ChannelMembership, member: Member): Member['role'][] =>
  memberRoles.filter(
    (role) =>
      role === member.role ||
      ((role !== 'poster' || channel.kind === 'announcement') && mayGiveRole(user, channel, member, role)),
  )
