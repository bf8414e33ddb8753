'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { useInfiniteQuery } from '@tanstack/react-query'
import { api, trpc } from '../../../lib/api.ts'
import { useIsRevised, useRefetchIf } from '../../../live/messages/use-messages.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'

/** The live list of a conversation's files, in pages, newest first. */
export function useSentFiles({ id }: Pick<ChannelState, 'id'>, enabled = true) {
  const messaging = useMessaging()
  const query = useInfiniteQuery({
    queryKey: [...trpc.files.list.queryKey({ channel: id }), 'pages'],
    queryFn: async ({ pageParam: before, signal }) => ({
      revision: messaging.state.revision,
      ...(await api.files.list.query({ channel: id, before }, { signal })),
    }),
    // The node reports only changes of the first page.
    meta: { refetchOn: trpc.files.list.queryKey({ channel: id }) },
    initialPageParam: undefined as number | undefined,
    getNextPageParam: ({ files, more }) => (more ? files.at(-1)?.seq : undefined),
    gcTime: 0,
    enabled,
  })
  const pages = enabled ? query.data?.pages : undefined
  const isShown = useRefetchIf(useIsRevised([id], pages), query)
  return { query, files: (isShown && pages?.flatMap((page) => page.files)) || [] }
}
