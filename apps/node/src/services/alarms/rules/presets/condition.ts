import { limits } from '@holdfast/api/contract/limits'
import type { PresetRule, SourceRule } from '@holdfast/api/contract/source-rules'

/** Each field has 1 of its values, or any value if its list is empty. */
export type FieldValues = Record<string, string | string[]>

/** A condition on fields, and on phrases in the text. */
export const having = (fields: FieldValues, ...contains: string[]): SourceRule['when'] => ({
  ...(contains.length > 0 && { contains }),
  fields: Object.entries(fields).map(([name, values]) => ({ name, values: [values].flat() })),
})

/** How a report of a bad state relates to the fault that a person may have taken already. */
export const reported = {
  /** The sender says that the state has just begun, or that it may have withheld a recovery. */
  asBeginning: { do: 'ring', readings: true, begins: true },
  /** The sender repeats its report, with a new time and output. */
  asRepeat: { do: 'ring', readings: true },
  /** A notice about something else names the state, so it rings only a fault that nobody has taken. */
  inPassing: { do: 'ring', readings: true, ringAgainMs: limits.ackDeadlineMs },
} as const satisfies Record<string, Omit<PresetRule, 'when'>>
