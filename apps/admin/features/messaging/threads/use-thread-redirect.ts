'use client'
import { useEffect } from 'react'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import type { Conversation } from '../../../live/channels/conversation.ts'
import { isThreadOnly } from '../../../live/channels/reply-counts.ts'

/** Opens the thread when the address names a thread-only reply, as a link, search result or notification does. */
export function useThreadRedirect(conversation: Conversation | undefined, seq: number | null): void {
  const reply = conversation?.entries.find((entry) => entry.seq === seq && isThreadOnly(entry))
  useEffect(() => {
    if (reply === undefined) return
    const query = new URLSearchParams({
      id: reply.channel,
      panel: 'thread',
      in: reply.channel,
      thread: String(reply.seq),
    })
    changeQuery(`/messages?${query}`, { replace: true })
  }, [reply])
}
