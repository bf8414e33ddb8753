'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { useInfiniteQuery } from '@tanstack/react-query'
import { api, trpc } from '../../../lib/api.ts'

/** The live list of a conversation's files, in pages, newest first. */
export function useSentFiles({ id, floor }: Pick<ChannelState, 'id' | 'floor'>, enabled = true) {
  return useInfiniteQuery({
    queryKey: [...trpc.files.list.queryKey({ channel: id }), 'pages', floor],
    queryFn: ({ pageParam: before, signal }) => api.files.list.query({ channel: id, before }, { signal }),
    meta: { refetchOn: trpc.files.list.queryKey({ channel: id }) },
    initialPageParam: undefined as number | undefined,
    getNextPageParam: ({ files, more }) => (more ? files.at(-1)?.seq : undefined),
    gcTime: 0,
    enabled,
  })
}
