import { heartbeatIntervalMs } from '@holdfast/api/contract/heartbeats'
import * as z from 'zod'
import { durationSchema } from '../../../../components/forms/duration-schema.ts'

/** In ms. Empty: no heartbeat, which is null. */
export const intervalField = z
  .string()
  .transform((text) => text.trim() || null)
  .pipe(durationSchema(heartbeatIntervalMs.max, heartbeatIntervalMs.min).nullable())
