'use client'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import type { PresenceState } from '@holdfast/api/contract/frames'
import { useQuery } from '@tanstack/react-query'
import { useEffect, useMemo, useRef } from 'react'
import { queryClient, trpc } from '../../lib/api.ts'
import { useLive } from '../use-messaging.tsx'
import { detailInput, isPaged } from './member-pages.ts'
import type { ChannelMarks, MemberMark } from './receipts.ts'

/** Members come and go rarely, and their marks come live; this corrects what a lost connection hid. */
const refetchMs = 60_000

/** A channel's members with how far each has received and read. */
export function useMembers(channel: string) {
  const query = useQuery(trpc.channels.get.queryOptions(detailInput(channel), { refetchInterval: refetchMs }))
  const live = useLive((state) => state.marks.get(channel))
  const members = query.data?.members
  const marks = useMemo(
    (): MemberMark[] =>
      (members ?? [])
        .filter(({ isProgram }) => !isProgram)
        .map((member) => {
          const mark = live?.get(member.id)
          return {
            person: member.id,
            name: member.displayName,
            joinedAt: member.joinedAt,
            delivered: Math.max(member.delivered, mark?.delivered ?? 0),
            read: Math.max(member.read, mark?.read ?? 0),
          }
        }),
    [members, live],
  )
  const source: ChannelMarks = query.data && isPaged(query.data) ? 'paged' : marks
  return { detail: query.data, error: query.error, marks: source }
}

/** Whether the other person of a direct conversation is suspended. No frame announces that, but it ends their connections. */
export function useIsSuspended(
  detail: ChannelDetail | undefined,
  peer: string | undefined,
  presence: PresenceState['state'] | undefined,
): boolean {
  const isConnected = presence === 'online' || presence === 'away'
  const wasConnected = useRef(false)
  const channel = detail?.id
  useEffect(() => {
    if (wasConnected.current && presence === 'offline' && channel !== undefined)
      void queryClient.invalidateQueries(trpc.channels.get.queryFilter(detailInput(channel)))
    wasConnected.current = isConnected
  }, [channel, presence, isConnected])
  return !isConnected && (detail?.members.some(({ id, isSuspended }) => id === peer && isSuspended) ?? false)
}
