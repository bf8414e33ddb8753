/** A user's own shifts, across all duty roles. */
import * as z from 'zod'
import { dutyLimits } from './duty-limits.ts'

export const ownShiftsQuery = z.object({
  /** In ms since 1970; default: now. */
  from: z.int().min(0).max(Date.UTC(3000, 0)).optional(),
  days: z.int().min(1).max(dutyLimits.calendarDays).default(dutyLimits.calendarDays),
})
export type OwnShiftsQuery = z.infer<typeof ownShiftsQuery>

/** An uninterrupted time in which the user holds a role, even if its other holders change. */
export interface OwnShift {
  role: { id: string; name: string; timeZone: string }
  from: number
  /** Null: no end is planned. */
  until: number | null
}

export interface OwnDuty {
  isOnDuty: boolean
  /** The earliest end is first. */
  current: Omit<OwnShift, 'from'>[]
  next: OwnShift | null
}
