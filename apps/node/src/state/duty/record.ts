/** The recorded holders of duty roles. Alarms never read them: they serve the calendar's past and the handover notices. */
import type { DutySource } from '@holdfast/api/contract/duty'
import * as z from 'zod'

/** The period that was current when the leader last looked. */
export const dutyRecordSchema = z.object({
  /** The role's name, for the notices after its removal. */
  name: z.string(),
  from: z.number(),
  /** Its planned end; null: none. After downtime, the history continues from there. */
  until: z.number().nullable(),
  people: z.array(z.string()),
  source: z.string() as z.ZodType<DutySource>,
})
export type DutyRecord = z.infer<typeof dutyRecordSchema>

/** The column `holders` of a period that has ended. */
export type RecordedHolders = Omit<DutyRecord, 'name' | 'from' | 'until'>
export type RecordedPeriod = RecordedHolders & { from: number; until: number }

const prefix = 'duty.holders.'

/** Includes removed roles whose holders have not been told. */
export const recordedRoleIds = (settingKeys: Iterable<string>): string[] =>
  [...settingKeys].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length))
