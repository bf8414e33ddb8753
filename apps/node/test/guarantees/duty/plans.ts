/** Plans and their expected holders. The instants are literals or plain arithmetic: no time-zone code computes them. */
import assert from 'node:assert/strict'
import type { Api } from '@holdfast/api/client/api'
import { type DutyShift, type DutyUpdate, type Weekday, weekdays } from '@holdfast/api/contract/duty'

const [minuteMs, hourMs] = [60_000, 3_600_000]

export const shift = (
  person: string,
  from: string,
  to: string,
  days: readonly Weekday[] = weekdays,
): DutyShift => ({
  days: [...days],
  from,
  to,
  people: [person],
})

export const always = (person: string): DutyShift[] => [
  shift(person, '06:00', '18:00'),
  shift(person, '18:00', '06:00'),
]

/** In each, `ann` has a shift from the previous evening, and hands over to `ben`. */
export interface Night {
  timeZone: string
  shifts: DutyShift[]
  /** In ms since 1970. */
  handoverAt: number
}

const berlin = (handover: string, instant: string): Night => ({
  timeZone: 'Europe/Berlin',
  shifts: [shift('ann', '22:00', handover, ['sat']), shift('ben', handover, '22:00', ['sun'])],
  handoverAt: Date.parse(instant),
})

export const nights = {
  /** At 01:00 UTC, 02:00 becomes 03:00. The skipped 02:01 counts as 03:01. */
  'the start of daylight saving time': berlin('02:01', '2026-03-29T01:01Z'),
  /** At 01:00 UTC, 03:00 becomes 02:00. The first 02:59 counts, and the shift must not return to `ann`. */
  'the end of daylight saving time': berlin('02:59', '2026-10-25T00:59Z'),
  /** Midnight is at 22:00 UTC. */
  midnight: berlin('00:01', '2026-06-06T22:01Z'),
}

/** A night on the real clock, in the zone where the first full minute after `earliest` is in the hour after midnight. */
export function nightAt(earliest: number): Night {
  const handoverAt = Math.ceil(earliest / minuteMs) * minuteMs
  const hoursWest = ((new Date(handoverAt).getUTCHours() + 12) % 24) - 12
  const local = new Date(handoverAt - hoursWest * hourMs)
  const time = local.toISOString().slice(11, 16)
  const day = (daysAgo: number) =>
    weekdays.filter((_, index) => (index + 1 + daysAgo) % 7 === local.getUTCDay())
  return {
    timeZone: `Etc/GMT${hoursWest < 0 ? '' : '+'}${hoursWest}`,
    shifts: [shift('ann', '22:00', time, day(1)), shift('ben', time, '22:00', day(0))],
    handoverAt,
  }
}

/** The UTC limits of a 23 h and a 25 h day in Berlin, and of 06:00 to 18:00 in it. A calendar shows only the future. */
const changeDays = {
  '2060-03-28': ['03-27T23:00', '03-28T04:00', '03-28T16:00', '03-28T22:00'],
  '2060-10-31': ['10-30T22:00', '10-31T05:00', '10-31T17:00', '10-31T23:00'],
}
export const dayAndNight = (day: string, night: string) => ({
  timeZone: 'Europe/Berlin',
  shifts: [shift(day, '06:00', '18:00'), shift(night, '18:00', '06:00')],
})

/** Checks the calendar of `dayAndNight` on both changes of daylight saving time. */
export async function assertChangeDays(api: Api, role: string, day: string, night: string): Promise<void> {
  const utc = (ms: number) => new Date(ms).toISOString().slice(5, 16)
  for (const [from, limits] of Object.entries(changeDays)) {
    const { days } = await api.duty.calendar.query({ role, from, days: 1 })
    assert.deepEqual(
      days[0]?.periods.map((each) => [
        utc(each.from),
        utc(each.until),
        ...each.people.map(({ name }) => name),
      ]),
      [night, day, night].map((name, index) => [limits[index], limits[index + 1], name]),
    )
  }
}

/** Each invalid plan has a valid first shift, which must not be stored either. */
export async function assertInvalidPlansRefused(
  api: Api,
  role: string,
  member: string,
  outsider: string,
): Promise<void> {
  const valid = shift(member, '00:00', '00:00')
  const invalid: [cause: RegExp, change: Partial<DutyUpdate>][] = [
    [/00:00 to 23:59/, { shifts: [valid, shift(member, '08:00', '25:00')] }],
    [/at least 1 day/, { shifts: [valid, shift(member, '08:00', '16:00', [])] }],
    [/time zone/, { shifts: [valid], timeZone: 'Europe/Atlantis' }],
    [/no-such-user/, { shifts: [valid, shift('no-such-user', '08:00', '16:00')] }],
    [new RegExp(`\\b${outsider}\\b`), { shifts: [valid, shift(outsider, '08:00', '16:00')] }],
  ]
  const stored = async () => {
    const calendar = await api.duty.calendar.query({ role })
    return [calendar.version, calendar.shifts, calendar.role.timeZone]
  }
  const previous = await stored()
  for (const [message, change] of invalid)
    await assert.rejects(api.duty.update.mutate({ ...change, role }), { message })
  assert.deepEqual(await stored(), previous)
}
