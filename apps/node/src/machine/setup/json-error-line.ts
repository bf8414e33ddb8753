/**
 * The line of the first syntax error in invalid JSON; for a trailing comma, the line of the comma. The parser's own message is not
 * shown, because it may quote a password and does not always have a position.
 */
export function syntaxErrorLine(text: string): number {
  let [valid, invalid] = [0, text.trimEnd().length]
  while (invalid - valid > 1) {
    const middle = (valid + invalid) >> 1
    if (isJsonPrefix(text.slice(0, middle))) valid = middle
    else invalid = middle
  }
  const before = text.slice(0, valid)
  const isTrailingComma = /[}\]]/.test(text.charAt(valid)) && before.trimEnd().endsWith(',')
  return (isTrailingComma ? before.trimEnd() : before).split('\n').length
}

function isJsonPrefix(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch (error) {
    const { message } = error as SyntaxError
    const position = / at position (\d+)(?: \(line \d+ column \d+\))?$/.exec(message)?.[1]
    return message.startsWith('Unexpected end') || Number(position) >= text.length
  }
}
