/** The text of a message or an alarm, in which the node's own parts are translated. They are English until their catalogue has loaded. */
import {
  mayBeServerWritten,
  type TextOrigin,
  translateEntry,
} from '@holdfast/api/client/translation/frozen-entries'
import { sentenceTranslator, type Translate } from '@holdfast/api/client/translation/frozen-sentences'
import { nodeTextOf } from '@holdfast/api/client/translation/render'
import { useEffect, useMemo, useSyncExternalStore } from 'react'
import { loadPart, subscribeParts } from '../lib/text/catalogue-parts.ts'
import { usePerson } from './people/people.ts'
import { useNodeText } from './use-node-text.ts'

const none = () => null
let translateFrozen: Translate | null = null

/** Null in English, and until the frozen catalogue has loaded. */
function frozenTranslator(): Translate | null {
  const sentences = globalThis.holdfastParts?.frozen
  if (sentences) translateFrozen ??= sentenceTranslator(sentences)
  return translateFrozen
}

export function useEntryText(text: string, origin: TextOrigin = {}): string {
  const { id, kind, from } = origin
  const nodeText = nodeTextOf(text, origin)
  const isFrozen = nodeText === undefined && text !== '' && mayBeServerWritten({ id, kind })
  useEffect(() => {
    if (isFrozen) loadPart('frozen')
  }, [isFrozen])
  const translate = useSyncExternalStore(subscribeParts, isFrozen ? frozenTranslator : none, none)
  const sender = usePerson(translate ? from : undefined)
  const stored = useMemo(
    () => (translate ? translateEntry(text, { id, kind, sender }, translate) : text),
    [text, id, kind, sender, translate],
  )
  return useNodeText(nodeText ?? stored)
}

export const EntryText = ({ text, of }: { text: string; of: TextOrigin }): string => useEntryText(text, of)
