'use client'
import type { MouseEvent } from 'react'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useLive } from '../../../live/use-messaging.tsx'

/** Splits a text so that each odd part is a `#name`. */
export const channelReference = /(?<![^\s(])(#\p{L}(?:[\p{L}\p{M}\p{N}._-]*[\p{L}\p{M}\p{N}])?)/u

/** A `#name` in a message: a link if the reader is in that channel, and otherwise text. */
export function ChannelLink({ text }: { text: string }) {
  const id = useLive(
    ({ channels }) =>
      [...channels.values()].find(({ kind, name }) => kind !== 'direct' && `#${name}` === text)?.id,
  )
  if (id === undefined) return text
  const onClick = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey || location.pathname !== paths.messages()) return
    event.preventDefault()
    changeQuery(paths.messages(id))
  }
  return (
    <a href={paths.messages(id)} dir="auto" onClick={onClick}>
      {text}
    </a>
  )
}
