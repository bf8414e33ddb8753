/** Shortens a text at a word boundary and marks the cut, so that "point 12" never becomes "point 1". */
export function shorten(text: string, characters: number, lines: number): string {
  const end = Math.min(characters, text.split('\n', lines).join('\n').length)
  if (end >= text.trimEnd().length) return text
  const words = text.slice(0, end + 1).replace(/\S*$/, '')
  // A script without spaces is cut anywhere except in a number.
  const kept = words.length > end / 2 ? words : text.slice(0, end).replace(/[\p{N}.,:]+$/u, '')
  return `${kept.trimEnd().toWellFormed()} …`
}
