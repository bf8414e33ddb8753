/** The commands accept every text that these simple parsers accept, with the same value, because scripts rely on that. */
import { parseDate, parseTime, startOfDate } from '@holdfast/api/contract/date-text'
import { readCount } from '@holdfast/api/contract/duration'
import * as fc from 'fast-check'
import { afterAll, beforeEach, expect, test, vi } from 'vitest'
import { parseSince } from '../http/ntfy/subscribe-request.ts'
import { typedTime } from '../machine/machine-clock.ts'
import { clockTime } from './node/time.ts'
import { duration, lastMoment, moment } from './time-arguments.ts'

const now = Date.UTC(2027, 0, 4)
const unitMs: Record<string, number> = {
  ns: 1e-6,
  us: 1e-3,
  ms: 1,
  s: 1e3,
  m: 6e4,
  h: 36e5,
  d: 864e5,
  w: 6048e5,
  y: 31_536e6,
}

beforeEach(() => {
  vi.useFakeTimers({ now, toFake: ['Date'] })
  vi.stubEnv('TZ', 'America/Santiago')
  vi.spyOn(process.stderr, 'write').mockReturnValue(true)
})
afterAll(() => {
  vi.useRealTimers()
  vi.unstubAllEnvs()
})

const oneOf = (choices: string) => fc.constantFrom(...choices.split('|'))
const joined = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((texts) => texts.join(''))
const amount = joined(
  oneOf('|0|1|90|999999|1234567|1.5|1.500|120000000000'),
  oneOf('|| '),
  oneOf('|ns|us|ms|s|m|h|d|w|y'),
)
const durations = joined(oneOf('|| '), amount, fc.oneof(fc.constant(''), amount))
// In Santiago, daylight saving time repeats 23:00 on 3 April 2027, and skips midnight on 5 September.
const times = joined(
  oneOf(
    '2027-03-01|2027-04-03|2027-09-05|2027-03-28|2027-10-31|2027-02-31|01.03.2027|01/03/2027|Mar 1, 2027|2027/3/1',
  ),
  fc.oneof(
    fc.constant(''),
    joined(
      oneOf('T| '),
      oneOf('00:00|02:30|8:00|23:30|24:00'),
      oneOf('||:15|:60|:15.1239| PM'),
      oneOf('|||Z|+05:30|-0300| UTC| EST| PST| GMT+2| (Asia/Tokyo)'),
    ),
  ),
)

function amountOf(pattern: RegExp, text: string): number {
  const [, count, unit = ''] = pattern.exec(text.trim()) ?? []
  return Number(count) * (unitMs[unit] ?? Number.NaN)
}

function releasedMoment(text: string, isEnd = false): number {
  const isDate = /^\d{4}-\d\d-\d\d$/.test(text)
  const at = new Date(/^\d{4}-\d\d-\d\d/.test(text) ? (isDate ? `${text}T00:00` : text) : Number.NaN)
  return isDate && isEnd ? at.setHours(24, 0, 0, 0) - 1 : at.getTime()
}

function releasedSince(text: string): unknown {
  const part = /(\d{1,12}(?:\.\d{1,9})?)(ns|us|ms|s|m|h)/g
  if (/^\d{1,19}$/.test(text)) return { from: Number(text) * 1000 }
  if (text === '' || text.replace(part, '') !== '')
    return /^[0-9A-Za-z]{12,40}$/.test(text) ? { after: text } : Number.NaN
  return {
    from: now - [...text.matchAll(part)].reduce((ms, [, n, unit = '']) => ms + Number(n) * unitMs[unit]!, 0),
  }
}

function releasedOverride(text: string): number {
  if (!/^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)?)?$/.test(text)) return Number.NaN
  try {
    return /(Z|[+-]\d\d:\d\d)$/.test(text)
      ? Temporal.Instant.from(text).epochMilliseconds
      : Temporal.PlainDateTime.from(text).toZonedDateTime('Europe/Berlin').epochMilliseconds
  } catch {
    return Number.NaN
  }
}

/** "time set" and the console refused days and hours that do not exist. */
const existing = (text: string, at: number) =>
  /02-31|:60|09-05.(00|24):00|24:00(:| PM)/.test(text) ? Number.NaN : at
const anyLength = duration(Infinity, 0)

test.each<[string, fc.Arbitrary<string>, (text: string) => unknown, (text: string) => unknown]>([
  ['deadlines and heartbeats', durations, (text) => amountOf(/^(\d{1,7}) ?([smhdw])$/, text), anyLength],
  ['lifetimes of tokens', durations, (text) => amountOf(/^(\d{1,6})([mhdwy])$/, text), anyLength],
  [
    'flags with a unit',
    durations,
    (text) => (/^\d{1,15}$/.test(text) ? Number(text) : Number.NaN),
    (text) => readCount(text, 'd'),
  ],
  ['ages', durations, (text) => now - amountOf(/^(\d{1,6})([mhd])$/, text), moment],
  ["ntfy's since", durations, releasedSince, (text) => parseSince(text, now)],
  ['--from', times, releasedMoment, moment],
  ['--to', times, (text) => releasedMoment(text, true), lastMoment],
  ['time set', times, (text) => existing(text, Date.parse(text)), clockTime],
  [
    'the console',
    times,
    (text) =>
      existing(
        text,
        /^[\d-]{10}[ T]\d\d:\d\d(:\d\d)?$/.test(text) ? Date.parse(`${text.replace(' ', 'T')}Z`) : Number.NaN,
      ),
    typedTime,
  ],
  ['duty overrides', times, releasedOverride, (text) => parseTime(text, 'Europe/Berlin').at],
])('%s keep their meaning', async (_, texts, released, current) => {
  const samples = await fc.sample(texts, { seed: 1, numRuns: 3000 })
  const accepted = samples.filter((text) => !Number.isNaN(released(text)))
  expect(accepted.length).toBeGreaterThan(20)
  for (const text of new Set(accepted)) expect(current(text), text).toEqual(released(text))
})

test('days begin when they did for the report and the search', () => {
  for (const zone of ['America/Santiago', 'America/Havana', 'Australia/Lord_Howe', 'Europe/Berlin', '-09:30'])
    for (let day = Temporal.PlainDate.from('2027-01-01'); day.year === 2027; day = day.add({ days: 1 }))
      expect(startOfDate(parseDate(String(day)), zone)).toBe(day.toZonedDateTime(zone).epochMilliseconds)
})
