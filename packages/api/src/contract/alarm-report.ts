/** The alarm report's input and service. */

import * as z from 'zod'
import { type AlarmReport, alarmReportLimits } from './alarm-report-view.ts'
import { type Caller, reference } from './calls.ts'
import { rangeDateSchema, timeZoneSchema } from './time-schemas.ts'

export const alarmReportQuery = z
  .object({
    /** Default: all of the caller's conversations. */
    channel: reference.optional(),
    /** The first day. Default: the period has `days` days. */
    from: rangeDateSchema.optional(),
    /** The last day. Default: today. */
    to: rangeDateSchema.optional(),
    /** Length of the period, instead of `from`. Default: 30. */
    days: z.int().min(1).max(alarmReportLimits.days).optional(),
    timeZone: timeZoneSchema.default('UTC'),
  })
  .prefault({})
export type AlarmReportQuery = z.infer<typeof alarmReportQuery>

export interface AlarmReportApi {
  /** Statistics of the alarms in the history that the caller may read. */
  get(query: AlarmReportQuery, caller: Caller): Promise<AlarmReport>
}
