'use client'
import { isSameMessage, type MessageRef } from '@holdfast/api/client/queued'
import type { Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useEffect } from 'react'
import type { WaitingMessage } from '../../../live/live-state.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { type AnyMessage, useRevised } from './queued.tsx'

export interface ReferencedMessage {
  /** Null: the message no longer exists. Undefined: it has not been loaded. */
  entry: (AnyMessage & { at: number; revision?: number }) | null | undefined
  /** The text to show while there is no entry, or after its deletion; otherwise null. */
  placeholder: string | null
}

/** A message from the window or the site's queue, or else from the node. It follows edits and deletions. */
export function useReferencedMessage(channel: string, message: MessageRef): ReferencedMessage {
  const messaging = useMessaging()
  const seq = typeof message === 'number' ? message : undefined
  const isReferenced = (each: AnyMessage) =>
    typeof message === 'number' ? each.seq === message : isSameMessage(each, message)
  const near = useLive<Entry | WaitingMessage | undefined>(
    ({ conversations, waiting }) =>
      conversations.get(channel)?.entries.find(isReferenced) ?? waiting.get(channel)?.find(isReferenced),
  )
  const isFar = near === undefined && seq !== undefined
  const { data, isError, refetch } = useQuery({
    // The key changes when the message enters the window, so that its fetched copy is dropped.
    queryKey: ['entry', channel, seq, isFar],
    queryFn: () => messaging.entry(channel, seq ?? 0),
    enabled: isFar,
    staleTime: Number.POSITIVE_INFINITY,
    // Nothing updates a copy that is not shown.
    gcTime: 0,
  })
  useEffect(() => {
    if (!isFar) return
    return messaging.onEntry(({ kind, target, ...entry }) => {
      if (entry.channel === channel && target === seq && (kind === 'edit' || kind === 'delete'))
        void refetch()
    })
  }, [messaging, channel, seq, isFar, refetch])
  const entry = useRevised(near ?? (isFar ? data : null))
  return { entry, placeholder: placeholderOf(entry, isError) }
}

function placeholderOf(entry: ReferencedMessage['entry'], isError: boolean): string | null {
  if (entry === undefined) return isError ? t`The message could not be loaded.` : t`Loading…`
  if (entry === null) return t`This message is no longer available.`
  return entry.deleted === true ? t`This message was deleted.` : null
}
