/** Text of others made safe for a terminal. */

const escaped = (c: string, letter: string, digits: number): string =>
  `\\${letter}${c.charCodeAt(0).toString(16).padStart(digits, '0')}`

/**
 * Text from other people can hold escape sequences that would drive the terminal, and marks that turn the direction of
 * writing so that a line reads as another one; they are shown, not obeyed.
 */
export function printable(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, (c) =>
    c === '\n' || c === '\t' ? c : c > '\xff' ? escaped(c, 'u', 4) : escaped(c, 'x', 2),
  )
}

/** JSON text leaves some characters as they are that drive a terminal; escaped they are the same value. */
export function printableJson(json: string): string {
  return json.replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, (c) => (c === '\n' ? c : escaped(c, 'u', 4)))
}

/** `printable` in one line, for a place where another line would read as one of the program's own. */
export function oneLine(text: string): string {
  return printable(text).replaceAll(/[\n\t]/g, ' ')
}
