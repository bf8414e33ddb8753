import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { priorities } from '@holdfast/api/contract/names'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { commandKinds } from '../state/command-fixture.ts'
import { commandTypes } from '../state/commands.ts'
import { idOf, type TestMachine } from '../state/machine-fixture.ts'
import { machinePool } from '../state/machine-pool-fixture.ts'
import { Pages } from './pages.ts'

const populated = machinePool()

const channelId = idOf('c', 1)
/** The first two entries of channel 1 come with the fixture. */
const firstEntries = 2

function filled(bodies: readonly string[]): TestMachine {
  const machine = populated()
  machine.apply(bodies.map((body, i) => [commandTypes.message, 1, 1, `m${i}`, body, 0, null]))
  return machine
}

function read(machine: TestMachine, range: { before?: number; after?: number; limit: number }) {
  const { text, count, more } = new Pages(machine.db).page({ channelNo: 1, channelId, from: 1, ...range })
  const entries = JSON.parse(`[${text}]`) as Entry[]
  expect(entries).toHaveLength(count)
  return { seqs: entries.map((entry) => entry.seq), more }
}

test('a page is the part of the sequence that was asked for', async () => {
  const count = 30
  using machine = filled(Array.from({ length: count - firstEntries }, (_, i) => `m${i}`))
  const all = Array.from({ length: count }, (_, i) => i + 1)
  const seq = fc.option(fc.integer({ min: 0, max: count + 2 }), { nil: undefined })
  await fc.assert(
    fc.property(seq, seq, fc.integer({ min: 1, max: 40 }), (before, after, limit) => {
      const within = all.filter((n) => n > (after ?? 0) && n < (before ?? Number.POSITIVE_INFINITY))
      const expected = after === undefined ? within.slice(-limit) : within.slice(0, limit)
      const range = { ...(before !== undefined && { before }), ...(after !== undefined && { after }), limit }
      expect(read(machine, range)).toEqual({ seqs: expected, more: within.length > limit })
    }),
  )
})

test('a page of large entries ends early and says that there is more; following it brings all', () => {
  using machine = filled(Array.from({ length: 100 }, () => 'ü'.repeat(limits.bodyBytes / 2)))
  const seen: number[] = []
  for (let after = 0, more = true, pages = 0; more && pages < 100; pages++) {
    const page = read(machine, { after, limit: limits.pageEntries })
    expect(page.seqs.length).toBeGreaterThan(0)
    seen.push(...page.seqs)
    after = page.seqs.at(-1) ?? after
    more = page.more
  }
  expect(seen).toEqual(Array.from({ length: 102 }, (_, i) => i + 1))
  const newest = read(machine, { limit: limits.pageEntries })
  expect(newest.more).toBe(true)
  expect(newest.seqs.at(-1)).toBe(102)
  expect(newest.seqs.length).toBeLessThan(50)
})

test('an entry that was just stored reads the same, byte for byte, live and in a page', async () => {
  const talk = fc.oneof(...['message', 'edit', 'delete'].map((kind) => commandKinds.get(kind)!))
  let compared = 0
  await fc.assert(
    fc.property(fc.array(talk, { minLength: 1, maxLength: 40 }), (commands) => {
      using machine = populated()
      const pages = new Pages(machine.db)
      for (const command of commands) {
        for (const effect of machine.apply([command]).effects) {
          if (effect.e !== 'entries') continue
          const { id } = machine.machine.directory.channelsByNo.get(effect.channelNo)!
          const { text } = pages.page({ channelNo: effect.channelNo, channelId: id, from: 1, limit: 1 })
          expect(effect.text).toBe(`{"t":"entry",${text.slice(1)}`)
          compared += 1
        }
      }
    }),
    { numRuns: 30 },
  )
  expect(compared).toBeGreaterThan(0)
})

test('the urgent filter returns the newest urgent messages of others, however many entries follow them', () => {
  using machine = filled([])
  const urgent = priorities.indexOf('urgent')
  const post = (id: string, priority: number) => [commandTypes.message, 1, 1, id, id, priority, null]
  machine.apply([
    ...['first', 'deleted', 'second'].map((id) => post(id, urgent)),
    post('high', priorities.indexOf('high')),
    [commandTypes.delete, 1, 1, 'deletion', firstEntries + 2],
    ...Array.from({ length: 2 * limits.pageEntries }, (_, i) => post(`m${i}`, 0)),
  ])
  const bodies = (question: { urgentFor: number; from?: number; limit?: number }) => {
    const { text } = new Pages(machine.db).page({ channelNo: 1, channelId, from: 1, limit: 9, ...question })
    return (JSON.parse(`[${text}]`) as Entry[]).map(({ body }) => body)
  }
  expect(bodies({ urgentFor: 2 })).toEqual(['first', 'second'])
  expect(bodies({ urgentFor: 2, limit: 1 })).toEqual(['second'])
  expect(bodies({ urgentFor: 2, from: firstEntries + 2 })).toEqual(['second'])
  expect(bodies({ urgentFor: 1 })).toEqual([])
})
