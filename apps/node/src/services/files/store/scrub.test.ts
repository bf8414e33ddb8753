import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { Scrub, type ScrubbedFile } from './scrub.ts'

const dayMs = 24 * 3600_000
const names = ['a', 'b', 'c', 'd']
const fileOf = (id: string): ScrubbedFile => ({ id, size: 10, digest: '', name: `${id}.txt` })

/** A node whose files `broken` are damaged, of which others have `elsewhere`. Its process dies once while it reads `diesAt`. */
function nodeWith({ broken, elsewhere, diesAt }: { broken: string[]; elsewhere: string[]; diesAt?: string }) {
  const kept = new Map<string, unknown>()
  const clock = { time: 1000 * dayMs, now: () => clock.time }
  const alerts: string[] = []
  const seen: string[] = []
  const deleted: string[] = []
  const start = () =>
    new Scrub({
      clock,
      logger: createLogger({ level: 'silent' }),
      values: {
        read: (key) => (kept.has(key) ? { value: JSON.parse(kept.get(key) as string), writtenAt: 0 } : null),
        write: (key, value) => void kept.set(key, JSON.stringify(value)),
      },
      alerts: {
        raise: (_, __, text) => void alerts.splice(0, 1, inEnglish(text)),
        clear: () => void alerts.splice(0),
      },
      next: (after) => names.filter((id) => id > after).map(fileOf)[0],
      find: (id) => (deleted.includes(id) ? undefined : fileOf(id)),
      changeOf: async (id) => (broken.includes(id) ? null : 1),
      isSound: async ({ id }) => {
        seen.push(id)
        if (id === diesAt && !seen.slice(0, -1).includes(id)) await new Promise(() => {})
        return !broken.includes(id)
      },
      repair: async ({ id }) => elsewhere.includes(id),
    })
  return { start, clock, alerts, seen, deleted }
}

test('every file is read once a month; what another node has is repaired, the rest is told', async () => {
  const { start, clock, alerts, seen } = nodeWith({ broken: ['b', 'c'], elsewhere: ['b'] })
  const scrub = start()
  await scrub.run()
  expect(seen).toEqual(names)
  expect(scrub.report).toMatchObject({
    files: 4,
    bytes: 40,
    repaired: 1,
    lost: ['c'],
    finishedAt: clock.time,
  })
  expect(alerts).toEqual([expect.stringMatching(/^1 attached file .*: c\./)])
  clock.time += 29 * dayMs
  await scrub.run()
  expect(seen).toHaveLength(4)
  clock.time += 2 * dayMs
  await scrub.run()
  expect(seen).toHaveLength(8)
})

test('a file that was being read when the process died is read again', async () => {
  const { start, seen } = nodeWith({ broken: [], elsewhere: [], diesAt: 'c' })
  void start().run()
  while (!seen.includes('c')) await new Promise((resolve) => setImmediate(resolve))
  await start().run()
  expect(seen).toEqual(['a', 'b', 'c', 'c', 'd'])
})

test('a pass that was cut off goes on behind the file that was read last', async () => {
  const { start, seen } = nodeWith({ broken: [], elsewhere: [] })
  const first = startJobs(start())
  const running = first.clock.advance(60_000)
  while (seen.length < 2) await new Promise((resolve) => setImmediate(resolve))
  await first.stop()
  await running
  expect(seen.length).toBeLessThan(names.length)
  await start().run()
  expect(seen).toEqual(names)
})

test('regression: a lost file that was put back, or deleted, is lost no longer, without another pass', async () => {
  const broken = ['b', 'c', 'd']
  const { start, alerts, seen, deleted } = nodeWith({ broken, elsewhere: [] })
  const scrub = start()
  await scrub.run()
  expect(scrub.report?.lost).toEqual(['b', 'c', 'd'])
  broken.splice(0, 1)
  deleted.push('c')
  await scrub.run()
  expect(scrub.report?.lost).toEqual(['d'])
  expect(alerts).toEqual([expect.stringMatching(/^1 attached file .*: d\./)])
  broken.splice(0)
  await scrub.run()
  expect(alerts).toEqual([])
  // What is not lost is not read again.
  expect(seen).toEqual([...names, 'b', 'd'])
})
