import { parseDeadline } from '@holdfast/api/contract/deadline'
import { t } from '@lingui/core/macro'
import * as z from 'zod'

/**
 * The value of a `DurationField` in ms, for a deadline or another time of up to 7 days.
 * @returns undefined: it is invalid, and was reported to `context`
 */
export function deadlineOf(text: string, context: z.RefinementCtx, path: string[] = []): number | undefined {
  try {
    return parseDeadline(text)
  } catch {
    context.addIssue({ code: 'custom', path, message: t`Enter a whole number, for a time of up to 7 days.` })
    return undefined
  }
}

export const deadlineSchema = z.string().transform((text, context) => deadlineOf(text, context) ?? z.NEVER)
