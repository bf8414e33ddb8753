'use client'
import { limits } from '@holdfast/api/contract/limits'
import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { trpc } from '../../lib/api.ts'
import { useLive } from '../use-messaging.tsx'
import { detailInput, isPaged } from './member-pages.ts'
import type { ChannelReceipts, MemberReceipt } from './receipts.ts'

/** The receipts of the user's own messages arrive as frames. Those of others' urgent messages can wait. */
const receiptsDelayMs = 30_000

/** A channel's details and members. */
export function useMembers(channel: string) {
  const { data, error, refetch } = useQuery(trpc.channels.membership.queryOptions(detailInput(channel)))
  return { detail: data, error, refetch }
}

export const receiptsInput = (channel: string) => ({ channel, maxMembers: limits.listRows })

/** How far each member of a channel has received and read. */
export function useReceipts(channel: string): ChannelReceipts {
  const { detail } = useMembers(channel)
  const query = trpc.messages.marks.queryOptions(receiptsInput(channel), {
    meta: { delayMs: receiptsDelayMs },
  })
  const stored = useQuery(query).data
  const live = useLive((state) => state.receipts.get(channel))
  const members = stored && detail?.members
  const receipts = useMemo((): MemberReceipt[] => {
    const byPerson = new Map(stored?.map((mark) => [mark.person, mark]))
    return (members ?? [])
      .filter(({ isProgram }) => !isProgram)
      .map(({ id, displayName, joinedAt }) => ({
        person: id,
        name: displayName,
        joinedAt,
        delivered: Math.max(byPerson.get(id)?.delivered ?? 0, live?.get(id)?.delivered ?? 0),
        read: Math.max(byPerson.get(id)?.read ?? 0, live?.get(id)?.read ?? 0),
      }))
  }, [members, stored, live])
  return detail && isPaged(detail) ? 'paged' : receipts
}
