/** Finds, replaces and shortens the parts of a node's text. */
import { limits } from '@holdfast/api/contract/limits'
import { inEnglish, joinTexts, type NodeText, type TextValue } from '@holdfast/api/contract/node-text'
import { erasedPersonName } from '../erased.ts'

const isText = (value: TextValue): value is NodeText => typeof value === 'object' && 'id' in value
const isPerson = (value: TextValue) => typeof value === 'object' && 'person' in value

/** @param message its sender's ID and its client ID, as `alarmId` joins them */
export const quoteOf = (message: string, text: TextValue): NodeText => ({
  ...joinTexts([text]),
  quotes: message,
})
export const fileQuoteOf = (message: string, names: string): NodeText => ({
  ...joinTexts([names]),
  quotesFiles: message,
})

/** The text and all its values, at any depth. */
export const partsOf = (value: TextValue): TextValue[] =>
  isText(value) ? [value, ...(value.values ?? []).flatMap(partsOf)] : [value]

/** The people whom a text names and the messages that it quotes. */
export const subjectsOf = (text: NodeText): string[] =>
  partsOf(text).flatMap((part) =>
    isPerson(part) ? part.person : isText(part) ? (part.quotes ?? part.quotesFiles ?? []) : [],
  )

export const quotesText = (text: NodeText): boolean =>
  partsOf(text).some((part) => isText(part) && part.quotes !== undefined)

/** Replaces the innermost parts first. */
export function mapTexts(text: NodeText, replace: (part: NodeText) => NodeText): NodeText {
  const values = text.values?.map((value) => (isText(value) ? mapTexts(value, replace) : value))
  return replace({ ...text, ...(values && { values }) })
}

export const withoutNames = (text: NodeText, isErased: (personId: string) => boolean): NodeText =>
  mapTexts(text, (part) => {
    const values = part.values?.map((value) =>
      isPerson(value) && isErased(value.person) ? { ...value, english: erasedPersonName } : value,
    )
    return { ...part, ...(values && { values }) }
  })

const bytesOf = (value: TextValue): number => Buffer.byteLength(inEnglish(value))
const ellipsis = '…'

/** Shortens a text to the size of a message, and marks that. The part that is cut stays in English. */
export const fitted = (text: NodeText): NodeText =>
  bytesOf(text) <= limits.bodyBytes
    ? text
    : joinTexts([cut(text, limits.bodyBytes - bytesOf(ellipsis)), ellipsis], '')

/** Whether `shown` is what `fitted` has left of `whole` at the end of `body`. */
export const isShortened = (body: string, shown: string, whole: string): boolean =>
  body.endsWith(shown + ellipsis) && whole.startsWith(shown)

function cut(value: TextValue, bytes: number): TextValue {
  if (!isText(value)) {
    // A streaming decoder drops a character that the cut has split.
    const english = new TextDecoder().decode(Buffer.from(inEnglish(value)).subarray(0, bytes), {
      stream: true,
    })
    return isPerson(value) ? { ...value, english } : english
  }
  const kept: TextValue[] = []
  let left = bytes
  for (const [at, piece] of value.id.split(/\{(\d+)\}/).entries()) {
    const part = at % 2 === 0 ? piece : (value.values?.[Number(piece)] ?? '')
    const size = bytesOf(part)
    if (size > 0 && left > 0) kept.push(size <= left ? part : cut(part, left))
    left -= size
  }
  return { ...value, ...joinTexts(kept, '') }
}
