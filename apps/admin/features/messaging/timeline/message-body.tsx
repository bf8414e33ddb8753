'use client'
import { linkParts } from '@holdfast/api/client/markdown/links'
import { ownText } from '@holdfast/api/contract/forwarding'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { plural, t } from '@lingui/core/macro'
import { useState } from 'react'
import css from '../../../components/chat/messages.module.css'
import { ForwardedQuote } from '../forward/forwarded-quote.tsx'
import { TextNodes } from '../rich-text/text-nodes.tsx'
import { useTree } from '../rich-text/use-tree.ts'

/** Texts longer than this are folded, so that one pasted log does not displace the conversation. */
const foldCharacters = 1600
const foldLines = 18

/** Never cuts a URL, whose link would then lead elsewhere. */
function fold(text: string): string {
  const length = Math.min(foldCharacters, text.split('\n', foldLines).join('\n').length)
  if (length >= text.length) return text
  let end = 0
  for (const part of linkParts(text)) {
    if (end + part.text.length > length)
      return text.slice(0, part.kind === 'link' ? end : length).toWellFormed()
    end += part.text.length
  }
  return text
}

interface BodyProps {
  text: string
  data?: MessageData | undefined
}

/** A message's text as React elements, never as HTML. Each line has its own direction. */
export function MessageBody({ text, data }: BodyProps) {
  const quote = data?.forwarded
  if (quote === undefined) return <FoldedText text={text} data={data} />
  const comment = ownText(text)
  return (
    <>
      {comment !== '' && <FoldedText text={comment} data={data} />}
      <ForwardedQuote quote={quote}>
        {quote.ended ? (
          <p className={css.tombstone}>
            {quote.ended === 'deleted' ? t`This message was deleted.` : t`This message was changed.`}
          </p>
        ) : (
          quote.text !== '' && <FoldedText text={quote.text} data={data?.format && { format: data.format }} />
        )}
      </ForwardedQuote>
    </>
  )
}

function FoldedText({ text, data }: BodyProps) {
  const [open, setOpen] = useState(false)
  // An alarm can be acknowledged below its message, so it is never folded.
  const folded = data?.ack ? text : fold(text)
  const isLong = folded.length < text.length
  const nodes = useTree({ body: isLong && !open ? `${folded}…` : text, data })
  return (
    <>
      <div className={css.body} dir="auto">
        <TextNodes nodes={nodes} mentions={data?.mentions} />
      </div>
      {isLong && (
        <button type="button" className="hf-link" aria-expanded={open} onClick={() => setOpen(!open)}>
          {open
            ? t`Show less`
            : plural(text.length, { one: 'Show all (# character)', other: 'Show all (# characters)' })}
        </button>
      )}
    </>
  )
}
