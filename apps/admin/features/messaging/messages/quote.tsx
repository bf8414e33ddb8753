'use client'
import type { MessageRef } from '@holdfast/api/client/queued'
import type { WithNodeTexts } from '@holdfast/api/client/translation/render'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { t } from '@lingui/core/macro'
import css from '../../../components/chat/messages.module.css'
import { useMessage } from '../../../live/messages/use-messages.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { usePlainText } from '../rich-text/use-tree.ts'
import { type AnyMessage, useRevised } from './queued.tsx'
import { useIsThreadRoot } from './thread-links.tsx'

interface Quoted extends WithNodeTexts {
  author: string
  text: string
  data?: MessageData | undefined
}

interface QuoteProps {
  quoted: Quoted
  /** A remark after the author, such as "(edited)". */
  remark?: string | undefined
  /** Inside a message, which is reached by arrow keys, Tab passes over it. */
  tabIndex?: number
  onJump?: (() => void) | undefined
}

export function Quote({ quoted, remark, tabIndex = -1, onJump }: QuoteProps) {
  const text = usePlainText({ ...quoted, body: quoted.text })
  const content = (
    <>
      <span>
        <strong dir="auto">{quoted.author}</strong> {remark && <em>{remark}</em>}
      </span>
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

/** A message with its queued changes. `placeholder` is the text to show while there is none, or after its deletion. */
export function useQuoted(channel: string, message: MessageRef) {
  const found = useMessage(channel, message)
  const entry = useRevised<(AnyMessage & { at: number; revision?: number }) | null | undefined>(found.entry)
  return { entry, placeholder: placeholderOf(entry, found.isError) }
}

function placeholderOf(entry: AnyMessage | null | undefined, isError: boolean): string | null {
  if (entry === undefined) return isError ? t`The message could not be loaded.` : t`Loading…`
  if (entry === null) return t`This message is no longer available.`
  return entry.deleted === true ? t`This message was deleted.` : null
}

interface MessageQuoteProps {
  channel: string
  message: MessageRef
  /** The sequence number of the reply that has this quote. */
  replySeq?: number
  /** The heading, given the author's name. The default is the name. */
  heading?: (author: string) => string
  tabIndex?: number
  onJump?: (seq: number) => void
}

/** Quotes a message's current text. A reply has answered an earlier text if the message was edited after it, so the quote says so. */
export function MessageQuote({
  channel,
  message,
  replySeq,
  heading,
  tabIndex = -1,
  onJump,
}: MessageQuoteProps) {
  const authorOf = useAuthorOf()
  const { entry, placeholder } = useQuoted(channel, message)
  if (!entry) return <Quote quoted={{ author: t`Reply`, text: placeholder ?? '' }} />
  const { seq, revision = 0 } = entry
  const author = authorOf(entry.from).displayName
  const editedText = replySeq === undefined ? t`(edited)` : t`(edited after this reply)`
  return (
    <Quote
      quoted={{ ...entry, author: heading?.(author) ?? author, text: placeholder ?? entry.body }}
      remark={placeholder === null && revision > (replySeq ?? 0) ? editedText : undefined}
      tabIndex={tabIndex}
      onJump={onJump && seq !== undefined ? () => onJump(seq) : undefined}
    />
  )
}

/** The quote in a reply. A thread shows its root already, so replies do not quote it there. */
export function ReplyQuote(props: MessageQuoteProps) {
  return useIsThreadRoot(props.message) ? null : <MessageQuote {...props} />
}
