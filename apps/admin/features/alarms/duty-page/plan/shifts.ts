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

/**
 * Replaces or removes the shift at `index`, or adds one behind the last. It changes the newest plan, so it fails with `conflict` only if
 * someone else has changed the same shift.
 */
export async function changeShift(
  opened: DutyCalendar,
  index: number,
  ...replacement: Shift[]
): Promise<void> {
  const role = opened.role.id
  const newest = await api.duty.calendar.query({ role, days: 1 })
  const edited = JSON.stringify(opened.shifts[index])
  const place =
    index < opened.shifts.length
      ? newest.shifts.findIndex((shift) => JSON.stringify(shift) === edited)
      : newest.shifts.length
  const [{ version, shifts: before }, at] = place < 0 ? [opened, index] : [newest, place]
  const shifts = before
    .toSpliced(at, 1, ...replacement)
    .map((shift) => ({ ...shift, people: shift.people.map(({ id }) => id) }))
  await api.duty.update.mutate({ role, version, shifts }).finally(reloadDuty)
}
