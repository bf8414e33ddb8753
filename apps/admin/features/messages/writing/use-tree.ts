'use client'
import { type MessageText, needsParser, plainText, type TextNode } from '@holdfast/api/client/markdown/tree'
import { useEffect, useState } from 'react'

type Parse = (message: MessageText) => readonly TextNode[]
let loaded: Parse | undefined

/** A message's tree. The parser loads with the first message that needs it; until then, or if it cannot load, the text shows as typed. */
export function useTree(message: MessageText): readonly TextNode[] {
  const [parse, setParse] = useState(() => loaded)
  const isMissing = parse === undefined && needsParser(message)
  useEffect(() => {
    if (!isMissing) return
    import('@holdfast/api/client/markdown/parse').then(
      ({ messageTree }) => {
        loaded = messageTree
        setParse(() => messageTree)
      },
      // The next message with Markdown tries again.
      () => {},
    )
  }, [isMissing])
  return parse?.(message) ?? [message.body]
}

/** A message's text without Markdown markers, for quotes and previews. */
export const usePlainText = (message: MessageText): string => plainText(useTree(message))
