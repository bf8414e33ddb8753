/** Duty roles: inputs, views and the service. Taking and releasing a role are operations, so that they work during an outage. */

import * as z from 'zod'
import { type Caller, reference } from './calls.ts'
import { dutyLimits } from './duty-limits.ts'
import type { OwnDuty, OwnShift, OwnShiftsQuery } from './duty-shifts.ts'
import { idSchema, lineSchema } from './names.ts'
import type { UnreachableReason } from './reach.ts'
import type { HasTexts } from './text-fields.ts'
import { dateSchema, rangeDateSchema, timeOfDaySchema, timeZoneSchema } from './time-schemas.ts'
import type { ZoneWarning } from './time-zone.ts'

export const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const
export type Weekday = (typeof weekdays)[number]

/** A role's name; of an existing role, also its handle or ID. */
export const dutyName = lineSchema(dutyLimits.nameLength).regex(
  /[\p{L}\p{N}]/u,
  'Enter a name with a letter or digit.',
)

/** Such as `2027-03-01 08:00`. Without an offset or a time zone, it is in the role's. A date alone means 00:00. */
const dateTime = z.string().max(100)
const people = z
  .array(reference)
  .min(1, 'Name at least 1 person.')
  .max(dutyLimits.people, `Name at most ${dutyLimits.people} people.`)

export const dutyShift = z.strictObject({
  /** The days on which the shift starts. */
  days: z.array(z.enum(weekdays)).min(1, 'Choose at least 1 day.').max(weekdays.length),
  from: timeOfDaySchema,
  /** On the next day, unless it is later than `from`. */
  to: timeOfDaySchema,
  people,
  /** The people take turns of `everyDays` days, the first from `startsOn`. Absent: they hold the role together. */
  rotation: z
    .strictObject({ startsOn: dateSchema, everyDays: z.int().min(1).max(dutyLimits.turnDays) })
    .optional(),
})
export type DutyShift = z.infer<typeof dutyShift>

/** A row of a plan. */
const planRow = z.strictObject({
  /** A label such as "Night", which may be empty. */
  name: z
    .string()
    .max(dutyLimits.nameLength)
    .regex(/^\P{Cc}*$/u, 'Enter the name of a shift on 1 line.'),
  from: timeOfDaySchema,
  /** On the next day, unless it is later than `from`. */
  to: timeOfDaySchema,
  /** 1 text per day: people and groups, separated by `+`, `,` or `;`. `person:NAME` and `group:NAME` resolve an ambiguous name. */
  cells: z
    .array(z.string().max(dutyLimits.cellLength))
    .min(1)
    .max(dutyLimits.cycleDays, `A cycle can have at most ${dutyLimits.cycleDays} days.`),
})

/** A cycle of days, which begins on `startsOn` and then repeats. A shift belongs to the day on which it starts. */
export const dutyPlan = z.strictObject({
  startsOn: dateSchema,
  rows: z
    .array(planRow)
    .max(dutyLimits.shifts, `A plan can have at most ${dutyLimits.shifts} shifts.`)
    .refine(
      (rows) => rows.every(({ cells }) => cells.length === rows[0]?.cells.length),
      'Give every shift the same number of days.',
    ),
})
export type DutyPlan = z.infer<typeof dutyPlan>

export const dutyRef = z.object({ role: dutyName })

export const dutyCreate = z.object({
  name: dutyName,
  /** Its members can hold the role, and its managers plan it. */
  channel: reference,
  timeZone: timeZoneSchema,
  /** Whether that channel's alarms ring the holder first. */
  ringFirst: z.boolean().default(true),
})
export type DutyCreate = z.infer<typeof dutyCreate>

export const dutyUpdate = dutyRef.extend({
  /** The version that the change is based on; the call fails with `conflict` if it is outdated. */
  version: z.int().min(0).optional(),
  name: dutyName.optional(),
  timeZone: timeZoneSchema.optional(),
  /** Replaces the plan. The people of overlapping shifts hold the role together. */
  shifts: z
    .array(dutyShift)
    .max(dutyLimits.shifts, `A plan can have at most ${dutyLimits.shifts} shifts.`)
    .optional(),
  /** Replaces the plan, as `shifts` does. Give only 1 of them. */
  plan: dutyPlan.optional(),
  /** Whether the times for which the plan names nobody are intended, and raise no warning. */
  allowsGaps: z.boolean().optional(),
})
export type DutyUpdate = z.infer<typeof dutyUpdate>

/** Replaces the planned holders. Of overlapping overrides, the newest applies. `from` is by default now. */
export const dutyOverride = dutyRef.extend({
  people,
  from: dateTime.optional(),
  until: dateTime,
  /** Makes it a cover: `people` replace only this person, and only while that person would be on duty. */
  replaces: reference.optional(),
})
export type DutyOverrideInput = z.infer<typeof dutyOverride>

/** A change whose effect is computed, but not saved. */
export const dutyPreviewQuery = dutyUpdate
  .omit({ name: true })
  .extend({ override: dutyOverride.omit({ role: true }).optional() })
export type DutyPreviewQuery = z.infer<typeof dutyPreviewQuery>

export const dutyOverrideRef = dutyRef.extend({ id: idSchema })

/** `from` is a day in the role's time zone, by default today. */
export const dutyCalendarQuery = dutyRef.extend({
  from: rangeDateSchema.optional(),
  days: z.int().min(1).max(dutyLimits.calendarDays).default(7),
  /** Includes the recorded holders of the time that has passed. */
  past: z.boolean().optional(),
})
export type DutyCalendarQuery = z.infer<typeof dutyCalendarQuery>

export interface DutyPerson {
  id: string
  /** Login name. */
  name: string
  displayName: string
  /** Only in shifts and overrides: the person is suspended or no longer in the role's channel, and is skipped. */
  isUnavailable?: true
}

export type DutySource = 'plan' | 'override' | 'taken'

/** Times are ms since 1970. Without people, it is a gap. */
export interface DutyPeriod {
  from: number
  until: number
  people: DutyPerson[]
  source: DutySource
  /** Only with `past`: the period before it was cut at midnight, up to 1 day beyond the calendar's range. */
  whole?: { from: number; until: number }
  /** Only with `past`: the names of the plan's groups that these people mostly are, by today's members. */
  crews?: string[]
}

export type DutyWarning =
  /** The first unintended gap within the notice period. `until` null: no later shift has a holder. */
  | { kind: 'gap'; from: number; until: number | null }
  /** The person has no pager or chat that can sound. `from` null: they are on duty now. */
  | { kind: 'unreachable'; person: DutyPerson; from: number | null; reason?: UnreachableReason }
  /** The node doubts its clock, so alarms ignore the plan and ring the whole channel. */
  | { kind: 'clock' }

export interface DutyRoleView extends ZoneWarning {
  id: string
  name: string
  /** The name in a mention, without `@`. */
  handle: string
  /** Null: the caller is not in the role's channel. */
  channel: { id: string; name: string } | null
  timeZone: string
  /** Login names of `holders`. */
  people: string[]
  holders: DutyPerson[]
  source: DutySource
  /** The next change of the holders; null: none is planned. */
  until: number | null
  /** The next holders, who may follow a gap. `until` null: no later handover is planned. */
  next: { from: number; until: number | null; people: DutyPerson[] } | null
  /** IDs of the caller's channels whose alarms ring this role first. */
  ringsFirstIn: string[]
  warnings: DutyWarning[]
  canTake: boolean
  /** The role was taken, by the caller or in a channel that the caller manages. */
  canRelease: boolean
  canManage: boolean
}

export interface DutyCalendar {
  role: DutyRoleView
  version: number
  /** Empty if the plan was saved as a cycle, which `duty.plan` returns. */
  shifts: (Omit<DutyShift, 'people'> & { people: DutyPerson[] })[]
  /** Current and future overrides, oldest first. */
  overrides: {
    id: string
    from: number
    until: number
    people: DutyPerson[]
    replaces?: DutyPerson
    canRemove: boolean
  }[]
  /** Each day's periods are cut at midnight. Time that has passed has only recorded ones, and only with `past`. */
  days: { date: string; from: number; until: number; periods: DutyPeriod[] }[]
  /** Only with `past`: the end of a take without a duration that began now. Null: it would last until released. */
  takeUntil?: number | null
}

export interface DutyPlanView extends HasTexts {
  version: number
  /**
   * It starts with the current pass of the cycle, so that appended days do not move the current turn.
   * Null: the plan was saved as `shifts` that fit no grid, because their common cycle is too long or they begin on different days.
   */
  plan: DutyPlan | null
  allowsGaps: boolean
  /** Sentences about the people and groups of the plan who cannot hold the role, ambiguous shifts and times, and sites that cannot follow it. */
  notes: string[]
}

/** `row` and `day` count from 0. */
export interface DutyCellProblem extends HasTexts {
  row: number
  day: number
  message: string
}

export type DutyOutlook = Pick<DutyRoleView, 'holders' | 'source' | 'until' | 'next'>

export interface DutyPreview extends Pick<DutyPlanView, 'version' | 'notes' | 'texts'> {
  before: DutyOutlook
  /** Null: the plan has `problems`. */
  after: DutyOutlook | null
  problems: DutyCellProblem[]
  /** The first time in the calendar's range at which the holders differ; null: none. */
  firstChange: { from: number; before: DutyPerson[]; after: DutyPerson[] } | null
  /** The first unintended gap in the calendar's range after the change. */
  gap: { from: number; until: number | null } | null
}

export interface UpdatedDutyRole extends DutyRoleView, HasTexts {
  /** Only for shifts that are probably not meant as they are read, such as 09:00-05:00. */
  shiftWarnings?: string[]
}

export interface DutyOverrideResult extends HasTexts {
  id: string
  from: number
  until: number
  /** Only for an ambiguous `from` or `until`: how it is read, and the alternative. */
  timeWarnings?: string[]
}

export interface DutyApi {
  /** Every role of the facility, by name. `now` is the node's time. */
  list(caller: Caller): Promise<{ roles: DutyRoleView[]; now: number }>
  /** The roles that the caller holds now, and the caller's next shift. */
  mine(caller: Caller): OwnDuty
  /** The caller's recorded and planned shifts that overlap a range, by their start. */
  shifts(query: OwnShiftsQuery, caller: Caller): { shifts: OwnShift[] }
  /** For the members of the role's channel. */
  calendar(query: DutyCalendarQuery, caller: Caller): Promise<DutyCalendar>
  /** For the members of the role's channel. */
  plan(query: { role: string }, caller: Caller): Promise<DutyPlanView>
  /** For those who may make the change. */
  preview(query: DutyPreviewQuery, caller: Caller): Promise<DutyPreview>
  create(value: DutyCreate, caller: Caller): Promise<DutyRoleView>
  update(value: DutyUpdate, caller: Caller): Promise<UpdatedDutyRole>
  remove(value: { role: string }, caller: Caller): Promise<void>
  /** Members who are not managers can add and remove only overrides that name themselves alone. */
  addOverride(value: DutyOverrideInput, caller: Caller): Promise<DutyOverrideResult>
  removeOverride(value: { role: string; id: string }, caller: Caller): Promise<void>
}
