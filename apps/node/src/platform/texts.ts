import { textOfError } from '@holdfast/api/contract/errors'
import { inEnglish, joinTexts, msg, type NodeText, type TextValue } from '@holdfast/api/contract/node-text'

/** A text as the node stores and sends it. Older versions write and read only `message`. */
export interface Wording {
  message: string
  text?: NodeText | undefined
}

/** A text that is never translated, such as the error of another program. */
export const verbatim = (text: string): NodeText => joinTexts([text])

export const wording = (text: string | NodeText): Wording =>
  typeof text === 'string' ? { message: text } : { message: inEnglish(text), text }

export const textOf = ({ message, text }: Wording): NodeText => text ?? verbatim(message)

/** An error as the cause in another text. */
export const errorText = (error: unknown): NodeText => asNodeText(textOfError(error) || String(error))

export const asNodeText = (text: string | NodeText): NodeText =>
  typeof text === 'string' ? verbatim(text) : text

/** The first `max` items, and the number of the others. */
export const shortList = (items: readonly TextValue[], max: number): NodeText =>
  joinTexts([...items.slice(0, max), ...(items.length > max ? [msg`${items.length - max} more`] : [])], ', ')

/** "A and B and C". */
export const conjunction = (items: readonly TextValue[]): TextValue =>
  items.length === 0 ? '' : items.reduce((first, next) => msg`${first} and ${next}`)

/** A longer text loses its ID, because only its English can be cut. */
export function truncated(text: NodeText, maxChars: number): NodeText {
  const english = inEnglish(text)
  return english.length > maxChars ? verbatim(english.slice(0, maxChars)) : text
}
