/**
 * A client receives only the kinds of entry that it has named. Any other arrives as a notice with the entry's plain text, so
 * that sequences have no gaps.
 */

import type { Entry } from '@holdfast/api/contract/frames'
import { entryKinds, operationKinds } from '@holdfast/api/contract/protocol'

const firstKinds: readonly string[] = entryKinds.slice(0, entryKinds.indexOf('notice') + 1)

const lists = new Map<string, readonly string[]>()

/** The kinds that both a client and this node know. Equal lists are the same object, so that their clients can share a frame. */
export function knownKinds(named: readonly string[] = []): readonly string[] {
  const kinds = operationKinds.filter((kind) => firstKinds.includes(kind) || named.includes(kind))
  const known = lists.get(kinds.join()) ?? kinds
  lists.set(kinds.join(), known)
  return known
}

/** Cannot occur inside a JSON string, where quotes are escaped. */
const laterKind = new RegExp(`"kind":"(?!(?:${firstKinds.join('|')})")`)

export const mayNeedPlaceholders = (entriesText: string): boolean =>
  entriesText.includes('"data":') && laterKind.test(entriesText)

/** @param text JSON objects of entries, joined by commas */
export function withPlaceholders(text: string, kinds: readonly string[]): string {
  if (!mayNeedPlaceholders(text)) return text
  const entries = (JSON.parse(`[${text}]`) as Entry[]).map((entry) =>
    firstKinds.includes(entry.kind) || kinds.includes(entry.kind)
      ? entry
      : { ...entry, kind: 'notice', target: undefined, data: undefined },
  )
  return JSON.stringify(entries).slice(1, -1)
}
