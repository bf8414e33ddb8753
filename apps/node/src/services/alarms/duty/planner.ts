/** Turns a planner's input into changes of a role, and computes their effect before they are saved. */

import { addDays, hoursWarning } from '@holdfast/api/contract/date-text'
import type {
  DutyCellProblem,
  DutyOverrideInput,
  DutyPlanView,
  DutyPreview,
  DutyPreviewQuery,
} from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { shiftWarnings } from '@holdfast/api/contract/duty-shift-warnings'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { withTexts } from '@holdfast/api/contract/text-fields'
import { canHold } from '../../../state/duty/admit.ts'
import { admitUpdate, demandHolders, demandPlanner } from '../../../state/duty/planning.ts'
import { type DutyRole, plannedIds, type RoleChanges } from '../../../state/duty/roles.ts'
import { CellNames } from './cell-names.ts'
import { DutyViews, type DutyViewsOptions } from './duty-views.ts'
import { firstGap } from './gaps.ts'
import { horizonMs } from './roster.ts'
import { entryCount, gridOf } from './rows.ts'
import { firstDifference, periodsOf } from './schedule.ts'
import { canonicalZone, dayMs, parseDutyTime } from './zoned-time.ts'

interface NewOverride {
  from: number
  until: number
  people: string[]
  replaces?: string
  /** About ambiguous times. */
  warnings: NodeText[]
}

export class Planner {
  readonly #o: DutyViewsOptions
  readonly #views: DutyViews

  constructor(options: DutyViewsOptions) {
    this.#o = options
    this.#views = new DutyViews(options)
  }

  view(role: DutyRole): DutyPlanView {
    const grid = gridOf(role, this.#o.clock.now())
    return {
      version: role.version,
      plan: grid && new CellNames(this.#o.directory, role).write(grid),
      allowsGaps: role.allowsGaps ?? false,
      ...withTexts({ notes: this.#notes(role) }),
    }
  }

  preview(before: DutyRole, { override, ...input }: DutyPreviewQuery, personId: string): DutyPreview {
    const { directory, roster, clock } = this.#o
    const { changes, problems } = this.changes(before, input, personId)
    if (Object.keys(changes).length > 0) demandPlanner(directory, before, personId)
    const known = { version: before.version, before: this.#views.outlook(before), problems }
    if (problems.length > 0) return { ...known, after: null, firstChange: null, gap: null, notes: [] }
    const now = clock.now()
    let after = admitUpdate(directory, before, changes, input.version)
    const timeWarnings: NodeText[] = []
    if (override !== undefined) {
      const { warnings, ...terms } = this.override(after, override, personId)
      const added = { ...terms, id: '', at: now }
      timeWarnings.push(...warnings)
      demandPlanner(directory, after, personId, added.people)
      demandHolders(directory, after, added.people)
      after = { ...after, overrides: [...after.overrides, added] }
    }
    const periods = roster.periods(after, now, now + horizonMs)
    const change = firstDifference(roster.periods(before, now, now + horizonMs), periods)
    return {
      ...known,
      after: this.#views.outlook(after),
      firstChange: change
        ? {
            from: change.from,
            before: this.#views.people(before, change.periods[0].people),
            after: this.#views.people(after, change.periods[1].people),
          }
        : null,
      gap: firstGap(after, periods, now, horizonMs) ?? null,
      ...withTexts({ notes: [...timeWarnings, ...this.#notes(after)] }),
    }
  }

  /** The changes must not be saved if there are problems. */
  changes(
    role: DutyRole,
    { timeZone, shifts, plan, allowsGaps }: Omit<DutyPreviewQuery, 'override'>,
    personId: string,
  ): { changes: RoleChanges; problems: DutyCellProblem[] } {
    const { directory } = this.#o
    if (shifts && plan)
      throw new HoldfastError('bad-request', msg`Give the plan or its shifts, but not both.`)
    // The problems of a plan reveal the members of the channel.
    if (plan) demandPlanner(directory, role, personId)
    const { cycle, problems = [] } = plan ? new CellNames(directory, role).read(plan) : {}
    if (cycle && entryCount(cycle) > dutyLimits.planEntries)
      throw new HoldfastError(
        'bad-request',
        msg`A plan can have ${dutyLimits.planEntries} names. Put each crew in a group, and name the group.`,
      )
    const changes = {
      ...(timeZone && { timeZone: canonicalZone(timeZone) }),
      ...(shifts && {
        shifts: shifts.map((shift) => ({ ...shift, people: shift.people.map((each) => this.#idOf(each)) })),
      }),
      ...(cycle && (cycle.rows.length > 0 ? { cycle } : { shifts: [] })),
      ...(allowsGaps !== undefined && { allowsGaps }),
    }
    return { changes, problems }
  }

  override(role: DutyRole, value: Omit<DutyOverrideInput, 'role'>, personId: string): NewOverride {
    const { directory, roster, clock } = this.#o
    const [now, { timeZone }] = [clock.now(), role]
    const start = value.from === undefined ? undefined : parseDutyTime(value.from, timeZone, now)
    const end = parseDutyTime(value.until, timeZone, now)
    const [from, until] = [start?.at ?? now, end.at]
    const excluded =
      end.date &&
      msg`The override ends at 00:00 on ${end.date}. To include that day, end it on ${addDays(end.date, 1)}.`
    const warnings = [start?.warning, end.warning, excluded].flatMap((each) => each || [])
    if (until <= Math.max(from, now))
      throw new HoldfastError(
        'bad-request',
        msg`An override must end in the future, and after its start. Times are in ${timeZone}.`,
      )
    if (until - from > dutyLimits.overrideMs)
      throw new HoldfastError(
        'bad-request',
        msg`An override can last up to ${dutyLimits.overrideMs / dayMs} days.`,
      )
    const people = [...new Set(value.people.map((each) => this.#idOf(each)))]
    if (value.replaces === undefined) return { from, until, people, warnings }
    demandPlanner(directory, role, personId, people)
    const replaces = this.#idOf(value.replaces)
    const isAvailable = (id: string) => id === replaces || canHold(directory, role, directory.people.get(id))
    const periods = periodsOf(role, Math.max(from, now), until, isAvailable, (id) => roster.membersOf(id))
    if (!periods.some((each) => each.people.includes(replaces)))
      throw new HoldfastError(
        'bad-request',
        msg`${directory.people.get(replaces)?.name ?? replaces} is not on duty during this time, so the cover would change nothing.`,
      )
    return { from, until, people, replaces, warnings }
  }

  shiftWarnings({ shifts, cycle }: DutyRole): NodeText[] {
    const nameOf = (id: string) => this.#o.directory.people.get(id)?.name ?? id
    const warnings = [
      ...shifts.flatMap((shift) => shiftWarnings({ ...shift, people: shift.people.map(nameOf) })),
      ...(cycle?.rows.flatMap((row) => hoursWarning(row) ?? []) ?? []),
    ]
    return [...new Map(warnings.map((each) => [inEnglish(each), each])).values()]
  }

  #idOf(reference: string): string {
    const person = this.#o.directory.findPerson(reference)
    if (person === undefined) throw new HoldfastError('not-found', msg`There is no person ${reference}.`)
    return person.id
  }

  #notes(role: DutyRole): NodeText[] {
    const { directory, roster } = this.#o
    const ids = [...plannedIds(role)]
    const skipped = this.#views
      .people(role, [...new Set(ids.flatMap((id) => roster.membersOf(id)))])
      .filter(({ id, isUnavailable }) => isUnavailable && directory.people.has(id))
      .map(({ name }) => name)
      .sort()
      .join(', ')
    const empty = ids
      .flatMap((id) => directory.groups.get(id) ?? [])
      .filter(({ members }) => members.size === 0)
      .map(({ name }) => name)
      .join(', ')
    const isRemoved = (id: string) => !directory.groups.has(id) && !directory.people.has(id)
    return [
      skipped && msg`These people are suspended or not in the channel, and are skipped: ${skipped}.`,
      empty && msg`These groups have no members: ${empty}.`,
      ids.some(isRemoved) && msg`The plan names a group that has been removed.`,
      ...this.shiftWarnings(role),
    ].flatMap((note) => note || [])
  }
}
