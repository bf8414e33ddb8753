'use client'
import { type MessageText, needsParser, type TextNode } from '@holdfast/api/client/markdown/tree'
import type { WithNodeTexts } from '@holdfast/api/client/translation/render'
import { useEffect, useState } from 'react'
import { useEntryText } from '../../../live/use-entry-text.ts'

type Parser = typeof import('@holdfast/api/client/markdown/parse')
let loaded: Parser | undefined

/** The parser loads with the first message that needs it. */
function useParser(message: MessageText): { parser: Parser | undefined; isLoading: boolean } {
  const [parser, setParser] = useState(loaded)
  const [hasFailed, setFailed] = useState(false)
  const isMissing = parser === undefined && needsParser(message)
  useEffect(() => {
    if (!isMissing) return
    import('@holdfast/api/client/markdown/parse').then(
      (module) => {
        loaded = module
        setParser(module)
      },
      // The next message with Markdown tries again.
      () => setFailed(true),
    )
  }, [isMissing])
  return { parser, isLoading: isMissing && !hasFailed }
}

/** A message's tree. Until the parser has loaded, or if it cannot load, the text shows as typed. */
export const useTree = (message: MessageText): readonly TextNode[] =>
  useParser(message).parser?.messageTree(message) ?? [message.body]

/** A message's text without Markdown markers, for quotes and previews. The node's own text is translated. */
export const usePlainText = (message: MessageText & WithNodeTexts): string =>
  useEntryText(useParser(message).parser?.messagePlainText(message) ?? message.body, message)

/** The plain text for a live region. Null while the parser loads, because a screen reader would read both versions. */
export function useSpokenText(message: MessageText): string | null {
  const { parser, isLoading } = useParser(message)
  return isLoading ? null : (parser?.messagePlainText(message) ?? message.body)
}
