import { TextError } from '@holdfast/api/contract/errors'
import { inEnglish, joinTexts, type NodeText } from '@holdfast/api/contract/node-text'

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
export const errorText = (error: unknown): NodeText =>
  (error instanceof TextError && error.text) ||
  verbatim((error instanceof Error && error.message) || String(error))
