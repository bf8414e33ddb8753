/** Finds weekly shifts that are valid, but probably not what their planner meant. */
import { hoursWarning } from './date-text.ts'
import { type DutyShift, weekdays } from './duty.ts'
import { msg, type NodeText } from './node-text.ts'

/** Turns count calendar days, so a person's turn can always fall on days without the shift. */
function skippedPeople({ days, people, rotation }: DutyShift): string[] {
  if (rotation === undefined) return []
  const { startsOn, everyDays } = rotation
  const firstWeekday = (new Date(startsOn).getUTCDay() + 6) % weekdays.length
  const planned = new Set<string | undefined>()
  for (let day = 0; day < weekdays.length * everyDays * people.length; day++)
    if (days.includes(weekdays[(firstWeekday + day) % weekdays.length]!))
      planned.add(people[Math.floor(day / everyDays) % people.length])
  return people.filter((name) => !planned.has(name))
}

/** @param shift names its people by login name */
export function shiftWarnings(shift: DutyShift): NodeText[] {
  const skipped = skippedPeople(shift).join(', ')
  return [
    hoursWarning(shift) ?? [],
    skipped === ''
      ? []
      : msg`These people never get a turn in the shift ${`${shift.from}-${shift.to}`}, because turns also count the days without it: ${skipped}. Use turns of 7 days, or a plan with 1 cell per day.`,
  ].flat()
}
