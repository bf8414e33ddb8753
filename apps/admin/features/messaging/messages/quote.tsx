'use client'
import { isSameMessage, type MessageRef } from '@holdfast/api/client/queued'
import type { TextOrigin } from '@holdfast/api/client/translation/frozen-entries'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import css from '../../../components/chat/messages.module.css'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { usePlainText } from '../rich-text/use-tree.ts'
import { type AnyMessage, useRevised } from './queued.tsx'
import { useIsThreadRoot } from './thread-links.tsx'

interface Quoted extends TextOrigin {
  author: string
  text: string
  data?: MessageData | undefined
}

interface QuoteProps {
  quoted: Quoted
  /** Inside a message, which is reached by arrow keys, Tab passes over it. */
  tabIndex?: number
  onJump?: () => void
}

export function Quote({ quoted, tabIndex = -1, onJump }: QuoteProps) {
  const text = usePlainText({ ...quoted, body: quoted.text })
  const content = (
    <>
      <strong dir="auto">{quoted.author}</strong>
      <span dir="auto">{text}</span>
    </>
  )
  if (onJump === undefined) return <div className={css.quote}>{content}</div>
  return (
    <button type="button" tabIndex={tabIndex} className={css.quote} onClick={onJump}>
      {content}
    </button>
  )
}

interface ReplyQuoteProps {
  channel: string
  message: MessageRef
  tabIndex?: number
  onJump: (seq: number) => void
}

/** Quotes a message from the window or the site's queue, or fetches an older one. */
export function ReplyQuote({ channel, message, tabIndex = -1, onJump }: ReplyQuoteProps) {
  const messaging = useMessaging()
  const authorOf = useAuthorOf()
  const isThreadRoot = useIsThreadRoot(message)
  const seq = typeof message === 'number' ? message : undefined
  const isQuoted = (each: AnyMessage) =>
    typeof message === 'number' ? each.seq === message : isSameMessage(each, message)
  const near = useLive<AnyMessage | undefined>(
    (state) =>
      state.conversations.get(channel)?.entries.find(isQuoted) ?? state.waiting.get(channel)?.find(isQuoted),
  )
  const far = useQuery({
    queryKey: ['entry', channel, seq],
    queryFn: () => messaging.entry(channel, seq ?? 0),
    enabled: near === undefined && seq !== undefined && !isThreadRoot,
    staleTime: Number.POSITIVE_INFINITY,
  })
  const entry = useRevised(near ?? (seq === undefined ? null : far.data))
  if (isThreadRoot) return null
  if (entry === undefined)
    return (
      <Quote
        quoted={{ author: t`Reply`, text: far.isError ? t`The message could not be loaded.` : t`Loading…` }}
      />
    )
  if (entry === null)
    return <Quote quoted={{ author: t`Reply`, text: t`This message is no longer available.` }} />
  const text = entry.deleted === true ? t`This message was deleted.` : entry.body
  const quoted = { ...entry, author: authorOf(entry.from).displayName, text }
  const stored = entry.seq
  if (stored === undefined) return <Quote quoted={quoted} />
  return <Quote quoted={quoted} tabIndex={tabIndex} onJump={() => onJump(stored)} />
}
