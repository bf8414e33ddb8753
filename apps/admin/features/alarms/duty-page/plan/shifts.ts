import type { DutyCalendar, Weekday } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { api } from '../../../../lib/api.ts'
import { reloadDuty } from '../../duty/use-duty-roles.ts'
import { weekdayTitle, zonedTime } from '../../duty/zoned-time.ts'

export type Shift = DutyCalendar['shifts'][number]

/** The contract's list would load zod with the page. */
const weekdays: Weekday[] = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun']
export const dayOptions = weekdays.map((value, index) => ({ value, label: weekdayTitle(index) }))

const timeText = (time: string): string => zonedTime(Date.parse(`1970-01-01T${time}Z`), 'UTC')

export function shiftTitle({ days, from, to }: Shift): string {
  const titles = dayOptions.filter(({ value }) => days.includes(value)).map(({ label }) => label)
  const hours = `${timeText(from)}–${timeText(to)}`
  return `${titles.length === weekdays.length ? t`Every day` : titles.join(', ')} · ${to > from ? hours : t`${hours} (next day)`}`
}

/** Fails with `conflict` if the role has changed since the calendar was loaded. */
export async function saveShifts({ role, version }: DutyCalendar, changed: Shift[]): Promise<void> {
  const shifts = changed.map((shift) => ({ ...shift, people: shift.people.map(({ id }) => id) }))
  await api.duty.update.mutate({ role: role.id, version, shifts }).finally(reloadDuty)
}
