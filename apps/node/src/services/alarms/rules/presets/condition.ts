import type { SourceRule } from '@holdfast/api/contract/source-rules'

/** Each field has 1 of its values, or any value if its list is empty. */
export type FieldValues = Record<string, string | string[]>

/** A condition on fields, and on phrases in the text. */
export const having = (fields: FieldValues, ...contains: string[]): SourceRule['when'] => ({
  ...(contains.length > 0 && { contains }),
  fields: Object.entries(fields).map(([name, values]) => ({ name, values: [values].flat() })),
})
