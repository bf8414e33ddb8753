/**
 * Translatable fields of API results. A field keeps its English string, and the object's `texts` has the same text as a `NodeText` under
 * the field's name: `{ reason: 'No quorum.', texts: { reason: { id: 'No quorum.' } } }`.
 * A field named `message` has `text` beside it instead, as in errors, frames and alerts.
 */
import { inEnglish, type NodeText } from './node-text.ts'

/** A string is shown as it is, in every language. */
export type Text = string | NodeText

export type Texts = Record<string, Text | Text[]>

export interface HasTexts {
  texts?: Texts | undefined
}

type Field = Text | readonly Text[] | null | undefined

type English<Value> = Value extends NodeText ? string : Value extends readonly Text[] ? string[] : Value

/** The fields in English, and their `texts`. Spread it into a result once, with all of that object's translatable fields. */
export function withTexts<Fields extends Record<string, Field>>(
  fields: Fields,
): { [Name in keyof Fields]: English<Fields[Name]> } & HasTexts {
  const english: Record<string, unknown> = { ...fields }
  const texts: Texts = {}
  for (const [name, value] of Object.entries(fields)) {
    if (typeof value !== 'object' || value === null) continue
    english[name] = 'id' in value ? inEnglish(value) : value.map(inEnglish)
    if ('id' in value) texts[name] = value
    else if (value.some((item) => typeof item !== 'string')) texts[name] = [...value]
  }
  return { ...english, ...(Object.keys(texts).length > 0 && { texts }) } as never
}

type Translatable<Value> = Value extends string ? Text : Value extends readonly string[] ? Text[] : Value

/** The reverse of `withTexts`, for 1 field. It returns the English if the object has no text for the field. */
export const textOf = <View extends HasTexts, Name extends keyof View & string>(
  view: View,
  name: Name,
): Translatable<View[Name]> => ((view[name] && view.texts?.[name]) || view[name]) as never
