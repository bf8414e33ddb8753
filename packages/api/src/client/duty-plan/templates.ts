/** Standard patterns in which 4 crews cover every hour. */
import type { DutyPlan } from '../../contract/duty.ts'

export const templateCrews = 4

const twelveHours = { D: ['Day', '06:00', '18:00'], N: ['Night', '18:00', '06:00'] } as const
const eightHours = {
  E: ['Early', '06:00', '14:00'],
  L: ['Late', '14:00', '22:00'],
  N: ['Night', '22:00', '06:00'],
} as const

/** `pattern` has the first crew's shift on each day. Each further crew follows it a quarter of the cycle later. */
const templates = {
  '4-on-4-off': { shifts: twelveHours, pattern: 'DDDD----NNNN----' },
  dupont: { shifts: twelveHours, pattern: 'NNNN---DDD-NNN---DDDD-------' },
  '2-2-3': { shifts: twelveHours, pattern: 'DD--DDD--DD---NN--NNN--NN---' },
  continental: { shifts: eightHours, pattern: 'EELLLNN--EEELLNN---EELLNNN--' },
}
export type TemplateName = keyof typeof templates
export const templateNames = Object.keys(templates) as TemplateName[]

/** @param crews the text of each crew's cells */
export function planFromTemplate(
  template: TemplateName,
  crews: readonly string[],
  startsOn: string,
): DutyPlan {
  const { shifts, pattern } = templates[template]
  const lagDays = pattern.length / templateCrews
  const rows = Object.entries(shifts).map(([letter, [name, from, to]]) => ({
    ...{ name, from, to },
    cells: Array.from(
      pattern,
      (_, day) => crews.find((_crew, n) => pattern.at(day - n * lagDays) === letter) ?? '',
    ),
  }))
  return { startsOn, rows }
}
