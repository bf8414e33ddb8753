/** Splits texts into parts that React draws as text: nothing of a message ever becomes markup. */

type TextPart = { kind: 'text' | 'hit'; text: string }

const hitStart = '\u2068'
const hitEnd = '\u2069'

/** Splits a search snippet at its marks: hits stand between U+2068 and U+2069 (contract SearchHit). */
export function snippetParts(snippet: string): TextPart[] {
  const parts: TextPart[] = []
  let rest = snippet
  while (rest !== '') {
    const start = rest.indexOf(hitStart)
    const end = start < 0 ? -1 : rest.indexOf(hitEnd, start)
    if (start < 0 || end < 0) break
    if (start > 0) parts.push({ kind: 'text', text: rest.slice(0, start) })
    parts.push({ kind: 'hit', text: rest.slice(start + 1, end) })
    rest = rest.slice(end + 1)
  }
  if (rest !== '') parts.push({ kind: 'text', text: rest.replaceAll(hitStart, '').replaceAll(hitEnd, '') })
  return parts.filter((part) => part.text !== '')
}
