'use client'
import type { ChannelView } from '@holdfast/api/contract/channels'
import { limits } from '@holdfast/api/contract/limits'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { api, trpc } from '../../../lib/api.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useChannelFlags } from '../../../live/channels/use-preferences.ts'
import { useDirectory } from '../../../live/people/use-directory.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import type { Destination } from './destinations.ts'

const maxChannelPages = 10

/** The node's own name filter does not ignore accents, so the browser filters the whole list. */
async function loadChannels(signal: AbortSignal): Promise<ChannelView[]> {
  const all: ChannelView[] = []
  for (let page = 0; page < maxChannelPages; page++) {
    const { rows, total } = await api.channels.list.query(
      { offset: all.length, limit: limits.listRows },
      { signal },
    )
    all.push(...rows)
    if (rows.length === 0 || all.length >= total) break
  }
  return all
}

export function useDestinations(): Destination[] {
  const channels = useLive((state) => state.channels)
  const me = useLive((state) => state.me?.id)
  const flagsOf = useChannelFlags()
  const { people } = useDirectory()
  const { data: listed } = useQuery({
    queryKey: [...trpc.channels.list.queryKey(), 'destinations'],
    queryFn: ({ signal }) => loadChannels(signal),
    meta: { refetchOn: trpc.channels.list.queryKey({ offset: 0, limit: limits.listRows }) },
    staleTime: 0,
  })
  return useMemo(() => {
    const own = [...channels.values()]
    const peers = new Set([me, ...own.map(({ peer }) => peer?.id)])
    const idle = { unread: 0, isArchived: false, lastAt: 0 }
    return [
      ...own.map(
        (channel): Destination => ({
          type: 'conversation',
          id: channel.id,
          kind: channel.kind,
          title: channelTitle(channel),
          name: channel.peer?.name ?? channel.name,
          ...(channel.peer && { person: channel.peer }),
          unread: flagsOf(channel).unread,
          isArchived: channel.archived,
          lastAt: channel.last?.at ?? 0,
        }),
      ),
      ...people
        .filter(({ id, status, kind }) => !peers.has(id) && status === 'active' && kind === 'person')
        .map(
          (person): Destination => ({
            ...idle,
            type: 'person',
            id: person.id,
            kind: 'direct',
            title: person.displayName,
            name: person.name,
            person,
          }),
        ),
      ...(listed ?? [])
        .filter(({ id, kind, archived }) => kind === 'open' && !archived && !channels.has(id))
        .map(({ id, kind, title, name }): Destination => ({ ...idle, type: 'open', id, kind, title, name })),
    ]
  }, [channels, flagsOf, me, people, listed])
}

/** Opens a destination, after starting the direct conversation or joining the channel. */
export function useGoTo(onOpen: (channel: string) => void) {
  const { mutate, error, isPending } = useMutation({
    mutationFn: ({ type, id }: Destination) =>
      type === 'person' ? api.channels.direct.mutate({ person: id }) : api.channels.join.mutate({ id }),
  })
  const goTo = (destination: Destination) => {
    if (destination.type === 'conversation') onOpen(destination.id)
    else if (!isPending) mutate(destination, { onSuccess: ({ id }) => onOpen(id) })
  }
  return { goTo, error }
}
