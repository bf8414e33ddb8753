'use client'
import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { trpc } from '../../lib/api.ts'
import { useLive } from '../use-messaging.tsx'
import { detailInput, isPaged } from './member-pages.ts'
import type { ChannelMarks, MemberMark } from './receipts.ts'

/** A channel's members with how far each has received and read. */
export function useMembers(channel: string) {
  const query = useQuery(trpc.channels.get.queryOptions(detailInput(channel)))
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
