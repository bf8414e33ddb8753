/** Reads a role's periods across the present: recorded ones before now, and planned ones afterwards. */
import { dateOf, dayOf } from '@holdfast/api/contract/date-text'
import type { DutyCalendar, DutyCalendarQuery, DutyPerson } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import type { OwnDuty, OwnShift, OwnShiftsQuery } from '@holdfast/api/contract/duty-shifts'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../../platform/clock.ts'
import { mayRead } from '../../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../../state/directory.ts'
import type { RecordedHolders } from '../../../../state/duty/record.ts'
import { type DutyRole, plannedIds } from '../../../../state/duty/roles.ts'
import type { Roster } from '../roster.ts'
import type { Period } from '../schedule.ts'
import { dayAt, dayMs, instantOf } from '../zoned-time.ts'
import { joinPeriods, sinceRecord } from './next-record.ts'
import { clip, type Span, upcomingShifts } from './spans.ts'

export interface DutyHistoryOptions {
  directory: Directory
  db: Database.Database
  roster: Roster
  clock: Pick<Clock, 'now'>
}

const periodsSql = `SELECT startedAt, endedAt, holders FROM duty_period
  WHERE roleId = ? AND endedAt > ? AND startedAt < ? AND head >= ? ORDER BY endedAt`

/** The start of the history that a role in this channel keeps. */
export const historyStart = (channel: ChannelRecord | undefined, now: number): number =>
  now - Math.min(channel?.retentionDays ?? Infinity, dutyLimits.historyDays) * dayMs

const roleOf = ({ id, name, timeZone }: DutyRole): OwnShift['role'] => ({ id, name, timeZone })

export class DutyHistory {
  readonly #o: DutyHistoryOptions

  constructor(options: DutyHistoryOptions) {
    this.#o = options
  }

  /** The caller must be allowed to read the role's channel. */
  calendar(
    role: DutyRole,
    me: PersonRecord,
    query: DutyCalendarQuery,
  ): Pick<DutyCalendar, 'days' | 'takeUntil'> {
    const { clock, roster } = this.#o
    const now = clock.now()
    const first = query.from === undefined ? dayAt(now, role.timeZone) : dayOf(query.from)
    const planned = plannedIds(role)
    const midnight = (day: number) => instantOf(first + day, '00:00', role.timeZone)
    const periods = this.#periods(role, me, { from: midnight(-1), until: midnight(query.days + 1) }).map(
      (each) => ({
        ...each,
        people: each.people.map((id) => this.#person(id)),
        crews: this.#crews(planned, each.people),
        whole: { from: each.from, until: each.until },
      }),
    )
    const days = Array.from({ length: query.days }, (_, index) => {
      const day = { from: midnight(index), until: midnight(index + 1) }
      return { date: dateOf(first + index), ...day, periods: clip(periods, day) }
    })
    return { days, takeUntil: roster.endOfTake(role, now) }
  }

  shifts(me: PersonRecord, { from = this.#o.clock.now(), days }: OwnShiftsQuery): OwnShift[] {
    const { roster, directory } = this.#o
    const until = from + days * dayMs
    // A shift that crosses a border of the range is listed whole.
    const marginMs = dutyLimits.calendarDays * dayMs
    const range = { from: from - marginMs, until: until + marginMs }
    return roster
      .roles()
      .filter(({ channel }) => mayRead(directory.channels.get(channel), me.no))
      .flatMap((role) =>
        upcomingShifts(this.#periods(role, me, range), me.id).map((shift) => ({
          role: roleOf(role),
          ...shift,
        })),
      )
      .filter((shift) => shift.from < until && (shift.until ?? Infinity) > from)
      .sort((a, b) => a.from - b.from)
  }

  /** Every open chat subscribes to this, so it reads only the cached periods. */
  mine(personId: string): OwnDuty {
    const { roster, clock, directory } = this.#o
    const [now, personNo] = [clock.now(), directory.people.get(personId)?.no ?? 0]
    const shifts = roster
      .roles()
      // A site may lack the channel.
      .filter(({ channel }) => directory.channels.get(channel)?.members.has(personNo) ?? true)
      .flatMap((role) =>
        upcomingShifts(roster.upcoming(role), personId).map((shift) => ({ role: roleOf(role), ...shift })),
      )
      .sort((a, b) => a.from - b.from)
    const current = shifts
      .filter(({ from }) => from <= now)
      .map(({ role, until }) => ({ role, until }))
      .sort((a, b) => (a.until ?? Number.MAX_VALUE) - (b.until ?? Number.MAX_VALUE))
    return { isOnDuty: current.length > 0, current, next: shifts.find(({ from }) => from > now) ?? null }
  }

  #periods(role: DutyRole, me: PersonRecord, range: Span): Period[] {
    const { directory, db, roster, clock } = this.#o
    const now = clock.now()
    const channel = directory.channels.get(role.channel)
    const past = { from: Math.max(range.from, historyStart(channel, now)), until: Math.min(range.until, now) }
    const firstSeq = channel?.members.get(me.no)?.from ?? 1
    const rows = prepared(db, periodsSql).all(
      role.id,
      past.from,
      past.until,
      firstSeq > 1 ? firstSeq : 0,
    ) as Row<'duty_period', 'startedAt' | 'endedAt' | 'holders'>[]
    const record = directory.settings.get(`duty.holders.${role.id}`)
    const recorded = [
      ...rows.map(({ startedAt, endedAt, holders }) => ({
        ...(JSON.parse(holders) as RecordedHolders),
        from: startedAt,
        until: endedAt,
      })),
      ...(record === null ? [] : sinceRecord(roster, role, record, now)),
    ]
    const planned = range.until > now ? roster.periods(role, Math.max(range.from, now), range.until) : []
    return joinPeriods([...clip(recorded, past), ...planned])
  }

  /** A crew keeps its name while a minority of it is absent or covered. */
  #crews(planned: ReadonlySet<string>, people: readonly string[]): string[] {
    const crews = [...planned]
      .flatMap((id) => this.#o.directory.groups.get(id) ?? [])
      .filter(({ members }) => people.filter((id) => members.has(id)).length > members.size / 2)
    const inCrews = people.filter((id) => crews.some(({ members }) => members.has(id)))
    return inCrews.length > people.length / 2 ? crews.map(({ name }) => name).sort() : []
  }

  #person(id: string): DutyPerson {
    const { name = id, displayName = id } = this.#o.directory.people.get(id) ?? {}
    return { id, name, displayName }
  }
}
