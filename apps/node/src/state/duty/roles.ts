/** Stored duty roles. Nothing here reads a time zone, because nodes of different versions may have different zone data. */
import { dutyShift } from '@holdfast/api/contract/duty'
import { plainName } from '@holdfast/api/contract/name-text'
import * as z from 'zod'

const override = z.object({
  id: z.string(),
  people: z.array(z.string()),
  /** Its creation time, which orders overlapping overrides. */
  at: z.number(),
  from: z.number(),
  /** Null: until it is released. */
  until: z.number().nullable(),
  /** The person took the role. A role has at most 1 such override. */
  isTaken: z.literal(true).optional(),
  /** Of a cover: the only person whom it replaces. */
  replaces: z.string().optional(),
})
export type Override = z.infer<typeof override>

/** A cycle of days. Each row has 1 cell per day, with the IDs of people and groups. */
const cycle = z.object({
  startsOn: z.string(),
  rows: z.array(
    z.object({ name: z.string(), from: z.string(), to: z.string(), cells: z.array(z.array(z.string())) }),
  ),
})
export type Cycle = z.infer<typeof cycle>

export const dutyRoleSchema = z.object({
  id: z.string(),
  name: z.string(),
  handle: z.string(),
  channel: z.string(),
  timeZone: z.string(),
  /** A person's ID. Absent if unknown. */
  createdBy: z.string().optional(),
  /** Counts the changes of the plan, but not the overrides. */
  version: z.int(),
  /** The plan as weekly shifts. It is empty if the role has a `cycle`. */
  shifts: z.array(dutyShift.extend({ people: z.array(z.string()) })),
  cycle: cycle.optional(),
  allowsGaps: z.boolean().optional(),
  /** Oldest first. */
  overrides: z.array(override),
})
export type DutyRole = z.infer<typeof dutyRoleSchema>

/** "Duty electrician" is mentioned as `@duty-electrician`. */
export const handleOf = (name: string): string =>
  (plainName(name).match(/[\p{L}\p{N}][\p{L}\p{M}\p{N}_]*/gu) ?? []).join('-')

export type RoleChanges = Partial<Omit<DutyRole, 'id' | 'channel' | 'createdBy' | 'version' | 'overrides'>>

/** The IDs of the people and groups in the plan. */
export const plannedIds = ({ shifts = [], cycle }: Pick<RoleChanges, 'shifts' | 'cycle'>): Set<string> =>
  new Set([
    ...shifts.flatMap(({ people }) => people),
    ...(cycle?.rows.flatMap(({ cells }) => cells.flat()) ?? []),
  ])

export function afterUpdate(before: DutyRole, changes: RoleChanges): DutyRole {
  const { cycle: _replaced, ...others } = before
  const kept = changes.shifts || changes.cycle ? { ...others, shifts: [] } : before
  // A take without an end would hide the new plan.
  const hasNewPlan = plannedIds(changes).size > 0
  const overrides = before.overrides.filter(({ until }) => until !== null || !hasNewPlan)
  return { ...kept, ...changes, overrides, version: before.version + 1 }
}

export const hasEnded = ({ until }: Override, now: number): boolean => until !== null && until <= now

export const takeOf = ({ overrides }: DutyRole, now: number): Override | undefined =>
  overrides.find((each) => each.isTaken && !hasEnded(each, now))

/** @returns the same role if someone took it later, on the other side of an outage */
export function afterTake(role: DutyRole, take: Omit<Override, 'from' | 'isTaken'>, now: number): DutyRole {
  if ((takeOf(role, now)?.at ?? 0) > take.at) return role
  const others = role.overrides.filter((each) => !each.isTaken && !hasEnded(each, now))
  // It has no start, so that it also applies at once at a node whose clock is behind.
  const overrides = [...others, { ...take, from: 0, isTaken: true as const }].sort((a, b) => a.at - b.at)
  return { ...role, overrides }
}

/** @returns the same role if the person had not taken it at that time */
export function afterRelease(role: DutyRole, personId: string, at: number): DutyRole {
  const take = takeOf(role, at)
  if (take === undefined || take.at > at || !take.people.includes(personId)) return role
  return { ...role, overrides: role.overrides.filter((each) => each !== take) }
}
