import type { DutyCalendar, DutyPeriod } from '@holdfast/api/contract/duty'

const identity = ({ source, people }: DutyPeriod): string => `${source} ${people.map(({ id }) => id)}`

/** Joins a period with its parts on the neighbouring days, so that an override covers a whole night shift. A full day stays as it is. */
export function wholePeriod(days: DutyCalendar['days'], period: DutyPeriod): DutyPeriod {
  const parts = days
    .flatMap((day) => day.periods.filter(({ from, until }) => from > day.from || until < day.until))
    .filter((each) => identity(each) === identity(period))
  if (!parts.includes(period)) return period
  return {
    ...period,
    from: (parts.find(({ until }) => until === period.from) ?? period).from,
    until: (parts.find(({ from }) => from === period.until) ?? period).until,
  }
}
