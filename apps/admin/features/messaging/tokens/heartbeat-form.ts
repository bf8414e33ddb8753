import { parseHeartbeatInterval } from '@holdfast/api/contract/heartbeats'
import { t } from '@lingui/core/macro'
import * as z from 'zod'

/** Empty: no heartbeat. */
export const intervalField = z
  .string()
  .refine(
    (text) => text.trim() === '' || parseHeartbeatInterval(text) !== null,
    t`Enter an interval from 10s to 35d, such as 10m or 25h.`,
  )
