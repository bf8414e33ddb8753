import { alarmReportQuery } from '@holdfast/api/contract/alarm-report'
import { expect, test } from 'vitest'
import { type Period, periodOf } from './period.ts'

const period = (query: object): Period =>
  periodOf(alarmReportQuery.parse(query), Date.parse('2027-03-01T23:30Z'))

test.each([
  ['Europe/Berlin', '2027-03-28', '2027-03-27T23:00Z', 23],
  ['Europe/Berlin', '2027-10-31', '2027-10-30T22:00Z', 25],
  ['America/Sao_Paulo', '2018-11-04', '2018-11-04T03:00Z', 23],
  ['Australia/Lord_Howe', '2024-04-07', '2024-04-06T13:00Z', 24.5],
  ['Asia/Kathmandu', '2027-01-01', '2026-12-31T18:15Z', 24],
  ['JST', '2027-01-01', '2026-12-31T15:00Z', 24],
])('in %s, %s starts at %s and has %d hours', (timeZone, to, start, hours) => {
  expect(period({ timeZone, to, days: 1 }).boundaries).toEqual([
    Date.parse(start),
    Date.parse(start) + hours * 3_600_000,
  ])
})

test('the period ends today in its time zone', () => {
  expect(period({})).toMatchObject({ from: '2027-01-31', to: '2027-03-01' })
  expect(period({ from: '2027-02-28', timeZone: 'Asia/Tokyo' }).dates).toEqual([
    '2027-02-28',
    '2027-03-01',
    '2027-03-02',
  ])
  expect(period({ from: '2024-01-01', to: '2024-12-31' }).dates).toHaveLength(366)
})

test.each([
  [{ from: '2027-03-02' }, 'must not be after'],
  [{ from: '2024-01-01', to: '2025-01-01' }, 'at most 366 days'],
  [{ from: '2027-01-01', days: 3 }, 'either'],
  [{ to: '2027-02-29' }, 'Use a date'],
  [{ to: '0000-01-01' }, 'Use a year'],
  [{ timeZone: 'Mars/Olympus' }, 'Use a time zone'],
])('%j is refused', (query, message) => {
  expect(() => period(query)).toThrow(message)
})
