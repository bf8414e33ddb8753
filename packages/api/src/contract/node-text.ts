/**
 * A text that the node writes: a message ID with values. The ID is the English message with the placeholders `{0}`, `{1}`…, so a reader
 * without the translation, or of another version, can always render English.
 */

export interface NodeText {
  id: string
  values?: TextValue[] | undefined
  /** This part copies the text of the message with this sender ID and client ID, and follows its changes. */
  quotes?: string | undefined
  /** The same for the names of its files. */
  quotesFiles?: string | undefined
  /** This part stands for the name of a channel, or of a person in it, which only some readers may see. */
  conceals?: { channel: string; person?: string | undefined } | undefined
}

/** A value that each language formats for itself. `english` is its form in the English text. */
export type TypedValue =
  | { person: string; english: string }
  | { timeMs: number; english: string; timeZone?: string | undefined }
  | { durationMs: number; english: string }

/** Strings are copied and never translated: names, users' text, and the errors of other programs. */
export type TextValue = string | number | TypedValue | NodeText

const placeholder = /\{(\d+)\}/g

/** The template tag for the node's texts. `npm run docs` adds each template with this tag to the PO files. */
export function msg(literals: TemplateStringsArray, ...values: TextValue[]): NodeText {
  const id = literals.reduce((start, literal, at) => `${start}{${at - 1}}${literal}`)
  return values.length === 0 ? { id } : { id, values }
}

/** An ID without letters needs no translation. */
export const joinTexts = (values: readonly TextValue[], separator = ' '): NodeText => ({
  id: values.map((_, at) => `{${at}}`).join(separator),
  values: [...values],
})

export const personValue = ({ id, displayName }: { id: string; displayName: string }): TypedValue => ({
  person: id,
  english: displayName,
})

/** The stored display name of every erased person. It never changes, and readers translate it. */
export const erasedPersonName = 'Erased person'

/** A display name for a reader of any language. */
export const nameText = (displayName: string): TextValue =>
  displayName === erasedPersonName ? msg`Erased person` : displayName

/** @param timeZone for readers without a zone of their own, such as pagers; default: UTC */
export const timeValue = (timeMs: number, english: string, timeZone?: string): TypedValue => ({
  timeMs,
  english,
  ...(timeZone && { timeZone }),
})

export const durationValue = (durationMs: number, english: string): TypedValue => ({ durationMs, english })

export function inEnglish(value: TextValue): string {
  if (typeof value !== 'object') return String(value)
  if ('english' in value) return value.english
  return fillIn(value.id, value, inEnglish)
}

/** Puts a text's values into its ID or into a translation of it. */
export const fillIn = (
  template: string,
  { values }: NodeText,
  format: (value: TextValue) => string,
): string => template.replace(placeholder, (whole, at) => format(values?.[Number(at)] ?? whole))

/** The fields of a report or a view that has this text. */
export const textFields = (text: string | NodeText): { text: string; nodeText?: NodeText } =>
  typeof text === 'string' ? { text } : { text: inEnglish(text), nodeText: text }

/** The fields of a message that has this text. */
export const bodyFields = (text: NodeText): { body: string; nodeText: NodeText } => ({
  body: inEnglish(text),
  nodeText: text,
})
