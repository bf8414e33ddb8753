'use client'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import css from './messages.module.css'
import { useAuthorOf } from './use-authors.tsx'
import { useLive, useMessaging } from './use-messaging.tsx'

interface Quoted {
  author: string
  text: string
}

interface QuoteProps {
  quoted: Quoted
  /** Inside a message, which is reached by arrow keys, Tab passes over it. */
  tabIndex?: number
  onJump?: () => void
}

export function Quote({ quoted, tabIndex = -1, onJump }: QuoteProps) {
  const content = (
    <>
      <strong dir="auto">{quoted.author}</strong>
      <span dir="auto">{quoted.text}</span>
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
  /** Of the entry that is answered. */
  seq: number
  tabIndex?: number
  onJump: (seq: number) => void
}

/** What a message answers: from the window, or fetched when it stands further back. */
export function ReplyQuote({ channel, seq, tabIndex = -1, onJump }: ReplyQuoteProps) {
  const messaging = useMessaging()
  const authorOf = useAuthorOf()
  const near = useLive((state) =>
    state.conversations.get(channel)?.entries.find((entry) => entry.seq === seq),
  )
  const far = useQuery({
    queryKey: ['entry', channel, seq],
    queryFn: () => messaging.entry(channel, seq),
    enabled: near === undefined,
    staleTime: Number.POSITIVE_INFINITY,
  })
  const entry = near ?? far.data
  if (entry === undefined)
    return (
      <Quote
        quoted={{ author: t`Reply`, text: far.isError ? t`The message could not be loaded.` : t`Loading…` }}
      />
    )
  if (entry === null)
    return <Quote quoted={{ author: t`Reply`, text: t`This message is no longer available.` }} />
  const text = entry.deleted === true ? t`This message was deleted.` : entry.body
  const quoted = { author: authorOf(entry.from).displayName, text }
  return <Quote quoted={quoted} tabIndex={tabIndex} onJump={() => onJump(seq)} />
}
