'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { limits } from '@holdfast/api/contract/limits'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useSettled } from '../../components/hooks/use-settled.ts'
import { trpc } from '../../lib/api.ts'

/** The input of `channels.get` and `channels.membership`. */
export const detailInput = (id: string) => ({ id, maxMembers: limits.listRows })

/** Whether `members` has only the user and the managers. */
export const isPaged = ({ members, memberCount }: ChannelMembership): boolean =>
  memberCount > limits.listRows && members.length < memberCount

/** Loads nothing for a channel whose members are all in its details. */
export function useMemberPage(
  channel: ChannelMembership,
  text: string,
  { offset, limit }: { offset: number; limit: number },
) {
  const input = { id: channel.id, text: useSettled(text.trim().slice(0, limits.searchLength)), offset, limit }
  return useQuery(
    trpc.channels.members.queryOptions(input, {
      enabled: isPaged(channel),
      placeholderData: keepPreviousData,
    }),
  )
}
