import { limits } from './limits.ts'

/** The beginning of a message on one line, for a channel list. Empty only if the message is. */
export function previewText(body: string): string {
  const { previewCharacters } = limits
  // A character takes at most 2 code units.
  const characters = [...body.slice(0, 2 * previewCharacters)].slice(0, previewCharacters)
  return characters.join('').replace(/\s+/gu, ' ')
}
