import type { SourceRule } from '@holdfast/api/contract/source-rules'

/** A condition on fields: each has 1 of its values, or any value if its list is empty. */
export const having = (fields: Record<string, string | string[]>): SourceRule['when'] => ({
  fields: Object.entries(fields).map(([name, values]) => ({ name, values: [values].flat() })),
})
