import { findDutyRole, releaseOperation } from '../client/find-duty-role.ts'
import { parseDuration } from '../contract/duration.ts'
import type { DutyCalendar, DutyPerson, DutyRoleView } from '../contract/duty.ts'
import { maxOverrideMs } from '../contract/duty-limits.ts'
import type { CancelOptions, Duty, DutyPeriod, DutyRole } from './api.ts'
import type { NodeCalls } from './node-calls.ts'

const namesOf = (people: DutyPerson[]): string[] => people.map(({ name }) => name)
const dateOf = (at: number | null): Date | null => (at === null ? null : new Date(at))

const periodOf = (period: { from: number; until: number; people: DutyPerson[] }): DutyPeriod => ({
  from: new Date(period.from),
  until: new Date(period.until),
  people: namesOf(period.people),
})

const roleOf = (view: DutyRoleView): DutyRole => ({
  ...view,
  until: dateOf(view.until),
  next: view.next && { from: new Date(view.next.from), people: namesOf(view.next.people) },
  warnings: view.warnings.map((warning) => ({
    kind: warning.kind,
    from: 'from' in warning ? dateOf(warning.from) : null,
    person: 'person' in warning ? warning.person.name : null,
  })),
})

export function createDuty({ query, mutate, perform, channelId }: NodeCalls): Duty {
  const views = async (options?: CancelOptions) =>
    (await query<{ roles: DutyRoleView[] }>('duty.list', {}, options)).roles
  return {
    list: async (options) => (await views(options)).map(roleOf),
    async calendar(role, { from, days, ...options } = {}) {
      const calendar = await query<DutyCalendar>('duty.calendar', { role, from, days }, options)
      return {
        role: roleOf(calendar.role),
        shifts: calendar.shifts.map((shift) => ({ ...shift, people: namesOf(shift.people) })),
        overrides: calendar.overrides.map((override) => ({ id: override.id, ...periodOf(override) })),
        periods: calendar.days.flatMap(({ periods }) => periods.map(periodOf)),
      }
    },
    async take(role, { duration, ...options } = {}) {
      const forMs = duration === undefined ? undefined : parseDuration(String(duration), maxOverrideMs)
      const { id, channel } = findDutyRole(await views(options), role)
      return perform({ t: 'takeDuty', channel: channel.id, role: id, forMs }, options)
    },
    release: async (role, options) =>
      perform(releaseOperation(findDutyRole(await views(options), role), options?.force), options),
    async create(name, channel, options = {}) {
      const { ringFirst, timeZone = Intl.DateTimeFormat().resolvedOptions().timeZone } = options
      return roleOf(
        await mutate('duty.create', { name, channel: channelId(channel), timeZone, ringFirst }, options),
      )
    },
    update: async (role, { name, timeZone, shifts, ...options }) =>
      roleOf(await mutate('duty.update', { role, name, timeZone, shifts }, options)),
    remove: (role, options) => mutate('duty.remove', { role }, options),
    addOverride: async (role, people, { from, until, ...options }) =>
      (await mutate<{ id: string }>('duty.addOverride', { role, people, from, until }, options)).id,
    removeOverride: (role, id, options) => mutate('duty.removeOverride', { role, id }, options),
  }
}
