import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'

export type Member = ChannelMembership['members'][number]

export const roleWords: Record<Member['role'], string> = {
  member: t`Member`,
  poster: t`Poster`,
  manager: t`Manager`,
}

export const roleIn = ({ members }: ChannelMembership, personId: string): Member['role'] | undefined =>
  members.find(({ id }) => id === personId)?.role
