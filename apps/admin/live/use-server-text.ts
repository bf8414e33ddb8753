/** The node's text on the chat's pages, where its translations load on demand. Until then, the English text is shown. */

import { mayBeServerWritten, type TextOrigin, translateEntry } from '@holdfast/api/client/translation/entries'
import { nodeTextOf } from '@holdfast/api/client/translation/render'
import { useEffect, useMemo, useSyncExternalStore } from 'react'
import { loadPart, subscribeParts } from '../lib/text/catalogue-parts.ts'
import { serverTranslator } from '../lib/text/translate-text.ts'
import { usePerson } from './people/people.ts'
import { useNodeText } from './use-node-text.ts'

const none = () => null

function useTranslator(isNeeded: boolean) {
  useEffect(() => {
    if (isNeeded) loadPart('frozen')
  }, [isNeeded])
  return useSyncExternalStore(subscribeParts, isNeeded ? serverTranslator : none, none)
}

/** For an alert, an error or the reason for being read-only. */
export function useServerText<Text extends string | null | undefined>(text: Text): Text | string {
  const translate = useTranslator(Boolean(text))
  return useMemo(() => (text && translate?.(text)) || text, [text, translate])
}

/** For any message or alarm. Only notices, posted alerts, heartbeat alarms and the notes of escalations change. */
export function useEntryText(text: string, origin: TextOrigin = {}): string {
  const { id, kind, from } = origin
  const nodeText = nodeTextOf(text, origin)
  const translate = useTranslator(nodeText === undefined && mayBeServerWritten({ id, kind }))
  const sender = usePerson(translate ? from : undefined)
  const stored = useMemo(
    () => (translate ? translateEntry(text, { id, kind, sender }, translate) : text),
    [text, id, kind, sender, translate],
  )
  return useNodeText(nodeText ?? stored)
}

export const ServerText = ({ text }: { text: string }): string => useServerText(text)

export const EntryText = ({ text, of }: { text: string; of: TextOrigin }): string => useEntryText(text, of)
