/** Validates the text of a `DurationField`, and converts it to ms. */
import { clientLimits } from '@holdfast/api/contract/client-limits'
import { parseDuration, unitMs } from '@holdfast/api/contract/duration'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { formatExactDuration as format } from '../../lib/format.ts'

export function durationSchema(maxMs: number, minMs: number = unitMs.s) {
  return z.string().transform((text, context) => {
    try {
      return parseDuration(text, maxMs, minMs)
    } catch {
      context.addIssue(
        t`Enter a duration from ${{ min: format(minMs) }} to ${{ max: format(maxMs) }}, such as ${{ example: format(10 * unitMs.m) }}.`,
      )
      return z.NEVER
    }
  })
}

export const deadlineSchema = durationSchema(clientLimits.ackDeadlineMs)

/** @returns undefined: the deadline is invalid, and was reported to `context` */
export function deadlineOf(text: string, context: z.RefinementCtx, path: string[] = []): number | undefined {
  const { data, error } = deadlineSchema.safeParse(text)
  for (const { message } of error?.issues ?? []) context.addIssue({ code: 'custom', path, message })
  return data
}
