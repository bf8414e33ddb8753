import type { DutyPeriod, DutyRoleView } from '@holdfast/api/contract/duty'
import { expect, onTestFinished, test, vi } from 'vitest'
import { wholePeriod } from '../duty-page/periods.ts'
import { followChanges, pollMs, refreshOptions } from '../store/refresh.ts'
import { firstRung } from './roles.ts'
import { addDays, localDateTime } from './zoned-time.ts'

const person = (id: string) => ({ id, name: id, displayName: id })

function fakeTimers(): void {
  vi.useFakeTimers({ now: 0 })
  onTestFinished(() => void vi.useRealTimers())
}

test.each([
  ['2027-03-28T00:59Z', '2027-03-28T01:59'],
  ['2027-03-28T01:00Z', '2027-03-28T03:00'],
  ['2027-10-31T01:00Z', '2027-10-31T02:00'],
  ['2027-12-31T23:00Z', '2028-01-01T00:00'],
])('%s is %s in Berlin', (instant, local) => {
  expect(localDateTime(Date.parse(instant), 'Europe/Berlin')).toBe(local)
})

test('a week across a clock change has 7 dates', () => {
  expect(addDays('2027-10-25', 7)).toBe('2027-11-01')
})

test('a night shift is selected across midnight, and a full day alone', () => {
  const period = (from: number, until: number, id: string): DutyPeriod => ({
    from,
    until,
    people: [person(id)],
    source: 'plan',
  })
  const days = [
    [period(0, 22, 'ana'), period(22, 24, 'bo')],
    [period(24, 30, 'bo'), period(30, 48, 'ana')],
    [period(48, 72, 'ana')],
  ].map((periods, day) => ({ date: '', from: day * 24, until: day * 24 + 24, periods }))
  const spans = days.flatMap(({ periods }) => periods.map((each) => wholePeriod(days, each)))
  expect(spans.map(({ from, until }) => `${from}-${until}`)).toEqual([
    '0-22',
    '22-30',
    '22-30',
    '30-48',
    '48-72',
  ])
})

test('ring first skips the sender, non-members, and the plan of a node with a wrong clock', () => {
  const role = (ids: string[], more = {}) =>
    ({ holders: ids.map(person), source: 'plan', warnings: [], ...more }) as unknown as DutyRoleView
  const warnings = [{ kind: 'clock' }]
  const roles = [
    role(['me', 'ana', 'out']),
    role(['ana']),
    role(['bo'], { warnings }),
    role(['cy'], { warnings, source: 'taken' }),
  ]
  expect(firstRung(roles, 'me', (id) => id !== 'out')).toEqual([person('ana'), person('cy')])
})

test('notices, queued operations and connects reload their lists once per burst', () => {
  fakeTimers()
  const handlers = new Map<string, (value: object) => void>()
  const reloaded: string[] = []
  followChanges({ on: handlers.set.bind(handlers) } as never, (topic) => reloaded.push(topic))
  const after = (name: string, value: object) => {
    for (const each of [value, value]) handlers.get(name)?.(each)
    vi.runAllTimers()
    return reloaded.splice(0)
  }
  expect(after('entry', { kind: 'text', id: 'duty-1' })).toEqual([])
  expect(after('entry', { kind: 'notice', id: 'duty-1' })).toEqual(['duty'])
  expect(after('pending', { kind: 'silence', id: '1' })).toEqual(['silence'])
  expect(after('state', { state: 'live' })).toEqual(['duty', 'silence'])
})

test('a list reloads after its next change, and slowly after a failure', () => {
  fakeTimers()
  const { refetchInterval } = refreshOptions(pollMs.background, (changes: number[]) => changes)
  const state = { data: [60_000, 1e10], dataUpdatedAt: -50_000, status: 'success' }
  expect(refetchInterval({ state })).toBe(11_000)
  expect(refetchInterval({ state: { ...state, data: [0], status: 'error' } })).toBe(pollMs.live)
})
