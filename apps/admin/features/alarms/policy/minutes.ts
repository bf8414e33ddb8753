import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import * as z from 'zod'

export const minuteMs = 60_000
const maxMinutes = limits.ackDeadlineMs / minuteMs
const message = t`Enter a number of minutes above 0 and up to ${maxMinutes}.`

/** Minutes in a form, as whole seconds in ms. Fractions occur when the command line has set seconds. */
export const minutesAsMs = z
  .number(message)
  .positive(message)
  .max(maxMinutes, message)
  .transform((minutes) => Math.max(1, Math.round(minutes * 60)) * 1000)
