import { expect, test } from 'vitest'
import { type Judged, judge } from './goals.ts'

const good: Judged = {
  ratios: [{ what: 'upload', peer: 'nginx', ratio: 0.7 }],
  rssBytes: 200e6,
  p99Ms: { quiet: 10, uploading: 25 },
  timesBytes: 1.1,
}
const reached = (run: Partial<Judged>) => judge({ ...good, ...run }).map((goal) => goal.reached)

test('a rate below 0.6 times the peer’s misses its goal', () => {
  expect(reached({})).toEqual([true, true, true, true])
  expect(reached({ ratios: [{ what: 'upload', peer: 'nginx', ratio: 0.5 }] })).toEqual([
    false,
    true,
    true,
    true,
  ])
})

test('messages are judged by what the uploads add', () => {
  expect(reached({ p99Ms: { quiet: 90, uploading: 105 } })[2]).toBe(true)
  expect(reached({ p99Ms: { quiet: 5, uploading: 26 } })[2]).toBe(false)
})

test('what was not measured is neither reached nor missed', () => {
  expect(reached({ timesBytes: null })).toEqual([true, true, true, null])
})
