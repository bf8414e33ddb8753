/** The node's texts in components. They are rendered again when their translations arrive, and when a named person changes. */
import type { NodeText } from '@holdfast/api/contract/node-text'
import { useMemo, useSyncExternalStore } from 'react'
import { loadedParts } from '../lib/text/catalogue-parts.ts'
import { renderNodeText, resolveNamesWith } from '../lib/text/node-text.ts'
import { people } from './people/people.ts'

resolveNamesWith((id) => people.get(id)?.displayName)

function subscribe(listener: () => void): () => void {
  const ends = [loadedParts.subscribe(listener), people.known.subscribe(listener)]
  return () => {
    for (const end of ends) end()
  }
}
const subscribeToNothing = () => () => {}

/** Renders only if the translations or the people have changed, because React reads a snapshot at every render. */
function snapshotOf(text: NodeText | null): () => string | null {
  let last: { messages: unknown; known: unknown; rendered: string } | undefined
  return () => {
    if (!text) return null
    const [messages, known] = [globalThis.holdfastParts?.node, people.known.getState()]
    if (last === undefined || last.messages !== messages || last.known !== known)
      last = { messages, known, rendered: renderNodeText(text) }
    return last.rendered
  }
}

/** A string is returned as it is. */
export function useNodeText<Text extends string | NodeText | null | undefined>(
  text: Text,
): Exclude<Text, NodeText> | string {
  const nodeText = typeof text === 'object' ? text : null
  const snapshot = useMemo(() => snapshotOf(nodeText), [nodeText])
  const rendered = useSyncExternalStore(nodeText ? subscribe : subscribeToNothing, snapshot, snapshot)
  return rendered ?? (text as Exclude<Text, NodeText>)
}

export const RenderedText = ({ text }: { text: string | NodeText | null | undefined }): string =>
  useNodeText(text) ?? ''
