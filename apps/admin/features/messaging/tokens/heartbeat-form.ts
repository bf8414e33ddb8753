import { parseHeartbeatInterval } from '@holdfast/api/contract/heartbeats'
import { t } from '@lingui/core/macro'
import * as z from 'zod'

/** Empty: no heartbeat. */
export const intervalField = z
  .string()
  .refine(
    (text) => text.trim() === '' || parseHeartbeatInterval(text) !== null,
    t`Enter a whole number, for a time from 10 seconds to 35 days.`,
  )
