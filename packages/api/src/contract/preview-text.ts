import { limits } from './limits.ts'
import type { NodeText } from './node-text.ts'

/** The beginning of a message on one line, for a channel list. A shortened text ends with an ellipsis. Empty only if the message is. */
export function previewText(body: string): string {
  const { previewCharacters } = limits
  // A character takes at most 2 code units.
  const characters = [...body.slice(0, 2 * previewCharacters + 1)]
  if (characters.length <= previewCharacters) return body.replace(/\s+/gu, ' ')
  // The ellipsis replaces the last character, and the whole of a number there: "12" must not become "1".
  return characters
    .slice(0, previewCharacters)
    .join('')
    .replace(/(?:\p{N}[\p{N}.,:]*|.)$/su, '…')
    .replace(/\s+/gu, ' ')
}

/** Of the JSON. `ready` has a preview for many channels, and a longer text mostly quotes a user or a device. */
const maxNodeTextCharacters = 3000

export const previewNodeText = (nodeText: NodeText): { nodeText?: NodeText } =>
  JSON.stringify(nodeText).length <= maxNodeTextCharacters ? { nodeText } : {}
