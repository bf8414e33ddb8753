/** The node's texts in components. They are rendered again when their translations arrive, and when a named person changes. */
import type { NodeText } from '@holdfast/api/contract/node-text'
import { useMemo, useSyncExternalStore } from 'react'
import { subscribeParts } from '../lib/text/catalogue-parts.ts'
import { renderNodeText, resolveNamesWith } from '../lib/text/node-text.ts'
import { people } from './people/people.ts'

resolveNamesWith((id) => people.get(id)?.displayName)

function subscribe(listener: () => void): () => void {
  const ends = [subscribeParts(listener), people.onChange(listener)]
  return () => {
    for (const end of ends) end()
  }
}
const subscribeToNothing = () => () => {}

/** Renders only if the translations or the people have changed, because React reads a snapshot at every render. */
function snapshotOf(text: NodeText | null | undefined): () => string | null {
  let last: { messages: unknown; known: unknown; rendered: string } | undefined
  return () => {
    if (!text) return null
    const [messages, known] = [globalThis.holdfastParts?.node, people.known]
    if (last === undefined || last.messages !== messages || last.known !== known)
      last = { messages, known, rendered: renderNodeText(text) }
    return last.rendered
  }
}

/** @param english shown if there is no `text`, as from an older node */
export function useNodeText<English extends string | null | undefined>(
  text: NodeText | null | undefined,
  english: English,
): English | string {
  const snapshot = useMemo(() => snapshotOf(text), [text])
  return useSyncExternalStore(text ? subscribe : subscribeToNothing, snapshot, () => null) ?? english
}

export const RenderedText = ({
  text,
  english,
}: {
  text: NodeText | null | undefined
  english: string
}): string => useNodeText(text, english)
