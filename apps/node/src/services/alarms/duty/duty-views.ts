import { dateOf, dayOf } from '@holdfast/api/contract/date-text'
import type {
  DutyCalendar,
  DutyCalendarQuery,
  DutyOutlook,
  DutyPerson,
  DutyRoleView,
  DutyWarning,
} from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { dutyPlanRefusal, dutyReleaseRefusal } from '@holdfast/api/contract/permissions/duty'
import { zoneWarningOf } from '@holdfast/api/contract/time-zone'
import type { Clock } from '../../../platform/clock.ts'
import { factsOf, isMember, mayRead } from '../../../state/conversation.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { canHold } from '../../../state/duty/admit.ts'
import { type DutyRole, takeOf } from '../../../state/duty/roles.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { firstGap } from './gaps.ts'
import type { Roster } from './roster.ts'
import { afterHandover } from './schedule.ts'
import { dayAt, instantOf } from './zoned-time.ts'

export interface DutyViewsOptions {
  directory: Directory
  roster: Roster
  clock: Clock
  presence: Pick<Presence, 'unreachableReason'>
}

export class DutyViews {
  readonly #o: DutyViewsOptions

  constructor(options: DutyViewsOptions) {
    this.#o = options
  }

  role(role: DutyRole, me: PersonRecord): DutyRoleView {
    const { directory, roster, clock } = this.#o
    const { id, name, handle, timeZone } = role
    const stored = directory.channels.get(role.channel)
    const channel = mayRead(stored, me.no) ? stored : undefined
    const periods = roster.upcoming(role)
    const { holders, ...outlook } = this.outlook(role)
    const facts = channel && factsOf(channel, me)
    const canManage = facts !== undefined && dutyPlanRefusal(me, facts) === null
    const take = periods[0].source === 'taken' ? takeOf(role, clock.now()) : undefined
    return {
      ...{ name, people: holders.map((each) => each.name), id, handle, timeZone, holders, canManage },
      channel: channel ? { id: channel.id, name: channel.name ?? '' } : null,
      ...outlook,
      ...zoneWarningOf(timeZone),
      ringsFirstIn: [...directory.channelsOf(me.no)]
        .filter(
          (each) =>
            each.kind !== 'direct' &&
            directory.settings.get(`alarms.policy.${each.id}`).ringFirst?.includes(id),
        )
        .map((each) => each.id),
      warnings: this.warnings(role),
      canTake: channel !== undefined && canHold(directory, role, me),
      canRelease:
        facts !== undefined &&
        take?.people.some((holder) => dutyReleaseRefusal(me, facts, holder) === null) === true,
    }
  }

  /** The current and the next holders. */
  outlook(role: DutyRole): DutyOutlook {
    const { roster, clock } = this.#o
    const periods = roster.upcoming(role)
    const [{ people, source }, later] = [periods[0], afterHandover(periods)]
    const next = later.find((each) => each.people.length > 0)
    const take = source === 'taken' ? takeOf(role, clock.now()) : undefined
    return {
      holders: this.people(role, people),
      source,
      until: later[0]?.from ?? take?.until ?? null,
      next: next
        ? {
            from: next.from,
            until: afterHandover(later.slice(later.indexOf(next)))[0]?.from ?? null,
            people: this.people(role, next.people),
          }
        : null,
    }
  }

  warnings(role: DutyRole): DutyWarning[] {
    const { directory, roster, clock, presence } = this.#o
    const channel = directory.channels.get(role.channel)
    if (channel?.archivedAt != null) return []
    const [now, periods] = [clock.now(), roster.upcoming(role)]
    const warnings: DutyWarning[] =
      roster.doubtsClock && periods[0].source !== 'taken' ? [{ kind: 'clock' }] : []
    const gap = firstGap(role, periods, now, dutyLimits.gapWarningMs)
    if (gap !== undefined) warnings.push({ kind: 'gap', ...gap })
    const soon = periods.filter(({ from }) => from < now + dutyLimits.unreachableWarningMs)
    for (const person of this.people(role, [...new Set(soon.flatMap(({ people }) => people))])) {
      const first = soon.find(({ people }) => people.includes(person.id))
      const reason = presence.unreachableReason(person.id, channel)
      if (reason !== null)
        warnings.push({
          kind: 'unreachable',
          person,
          reason,
          from: first && first !== periods[0] ? first.from : null,
        })
    }
    return warnings
  }

  calendar(role: DutyRole, me: PersonRecord, query: DutyCalendarQuery): DutyCalendar {
    const { roster, clock } = this.#o
    const [now, view] = [clock.now(), this.role(role, me)]
    const channel = this.#o.directory.channels.get(role.channel)
    const first = query.from === undefined ? dayAt(now, role.timeZone) : dayOf(query.from)
    const days = Array.from({ length: query.days }, (_, index) => {
      const day = first + index
      const [from, until] = [
        instantOf(day, '00:00', role.timeZone),
        instantOf(day + 1, '00:00', role.timeZone),
      ]
      const periods = until <= now ? [] : roster.periods(role, Math.max(from, now), until)
      return {
        date: dateOf(day),
        from,
        until,
        periods: periods.map((each) => ({ ...each, people: this.people(role, each.people) })),
      }
    })
    return {
      role: view,
      version: role.version,
      shifts: role.shifts.map((shift) => ({ ...shift, people: this.people(role, shift.people) })),
      overrides: role.overrides.flatMap(({ id, from, until, people, isTaken, replaces }) => {
        if (isTaken || until === null || until <= now) return []
        const canRemove =
          channel !== undefined &&
          isMember(channel, me.no) &&
          dutyPlanRefusal(me, factsOf(channel, me), people) === null
        const [replaced] = this.people(role, replaces === undefined ? [] : [replaces])
        return {
          id,
          from,
          until,
          people: this.people(role, people),
          ...(replaced && { replaces: replaced }),
          canRemove,
        }
      }),
      days,
    }
  }

  people(role: DutyRole, ids: readonly string[]): DutyPerson[] {
    const { directory } = this.#o
    return ids.map((id) => {
      const person = directory.people.get(id)
      const names = { name: person?.name ?? id, displayName: person?.displayName ?? id }
      return { id, ...names, ...(!canHold(directory, role, person) && { isUnavailable: true }) }
    })
  }
}
