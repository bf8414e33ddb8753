import { snippetParts } from '../messages/text-parts.ts'

/** Characters before the first hit, from which on the beginning is left out. */
const maxLead = 120

/** The index holds the node's English text. This marks the hits of its snippet that the translation also has, such as names. */
export function translatedSnippet(snippet: string, translation: string): string {
  const hits = snippetParts(snippet)
    .filter(({ kind }) => kind === 'hit')
    .map(({ text }) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
    .sort((a, b) => b.length - a.length)
  if (hits.length === 0) return translation
  const pattern = new RegExp(hits.join('|'), 'giu')
  const start = translation.lastIndexOf(' ', translation.search(pattern) - maxLead) + 1
  return (start > 0 ? '…' : '') + translation.slice(start).replace(pattern, '\u2068$&\u2069')
}
