import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { cases } from '../../test/effort.ts'
import { seedRange } from '../../test/seed.ts'
import { brokenCommand, commandKinds, sensibleCommand } from './command-fixture.ts'
import { commandTypes } from './commands.ts'
import type { Applied } from './machine.ts'
import {
  auditFault,
  contentOf,
  rowsOf,
  sequenceFault,
  storedDirectory,
  TestMachine,
} from './machine-fixture.ts'
import { machinePool } from './machine-pool-fixture.ts'

const populated = machinePool()

/** Batches with the time that passes before each, ms. */
const history = (command: fc.Arbitrary<unknown>, batches: number) =>
  fc.array(
    fc.record({
      commands: fc.array(command, { minLength: 1, maxLength: 8 }),
      afterMs: fc.constantFrom(0, 1, 5000, 70_000, -500),
    }),
    { minLength: 1, maxLength: batches },
  )
type History = { commands: unknown[]; afterMs: number }[]

/** Applies everything; `after` looks at the machine after each batch. */
function run(
  test: TestMachine,
  batches: History,
  after: (applied: Applied, i: number) => void = () => {},
): void {
  let at = 10_000
  for (const [i, { commands, afterMs }] of batches.entries()) {
    at += afterMs
    after(test.apply(commands, at), i)
  }
}

const command = fc.oneof({ weight: 12, arbitrary: sensibleCommand }, { weight: 1, arbitrary: brokenCommand })
const runs = cases(60)

/** Histories that are drawn at most until each command has succeeded; a fraction of them is enough. */
const mostHistories = 2000
const typeNames = Object.keys(commandTypes)
const nounOf = (kind: string) => kind.split('.')[0]

test('the generators make each command succeed, and many be refused', async () => {
  const missing = new Map(commandKinds)
  // A second facility is refused in every facility.
  missing.delete('facility.create')
  const refused = new Set<string>()
  for (const seed of seedRange(mostHistories)) {
    if (missing.size === 0) break
    // Each history favours 1 missing command, and the others of its noun, which prepare for it.
    const [wanted, arbitrary] = [...missing][seed % missing.size]!
    const related = [...commandKinds].filter(([kind]) => nounOf(kind) === nounOf(wanted))
    const drawn = fc.oneof(sensibleCommand, arbitrary, fc.oneof(...related.map(([, each]) => each)))
    const batches = (await fc.sample(history(drawn, 30), { numRuns: 8, seed })).flat()
    using machine = populated()
    run(machine, batches, ({ outcomes }, i) => {
      for (const [at, outcome] of outcomes.entries()) {
        const [type, name] = batches[i]!.commands[at] as [number, string]
        const kind = type === commandTypes.control ? name : typeNames[type]!
        if (typeof outcome === 'object' && 'refused' in outcome) refused.add(kind)
        else missing.delete(kind)
      }
    })
  }
  expect([...missing.keys()], 'commands that never succeed').toEqual([])
  expect(refused.size).toBeGreaterThan(commandKinds.size / 3)
})

describe('after every batch', () => {
  test('sequences are dense, the audit chain holds, and memory is what the database says', async () => {
    await fc.assert(
      fc.property(history(command, 25), (batches) => {
        using machine = populated()
        run(machine, batches, (applied, i) => {
          expect(applied.outcomes).toHaveLength(batches[i]!.commands.length)
          expect(sequenceFault(machine.db)).toBeNull()
          expect(auditFault(machine.db)).toBeNull()
          expect(contentOf(machine.machine.directory)).toEqual(contentOf(storedDirectory(machine.db)))
        })
        expect(machine.db.pragma('integrity_check', { simple: true })).toBe('ok')
        expect(machine.db.pragma('foreign_key_check')).toEqual([])
      }),
      { numRuns: runs },
    )
  })

  test('a client id of a sender stands for one entry as long as that is kept, however often it comes', async () => {
    await fc.assert(
      fc.property(history(sensibleCommand, 25), (batches) => {
        using machine = populated()
        const stored = new Map<string, { channelNo: unknown; seq: number }>()
        const removed = new Map<unknown, number>()
        run(machine, batches, (applied, i) => {
          for (const [at, outcome] of applied.outcomes.entries()) {
            const command = batches[i]!.commands[at] as unknown[]
            const expired = expiredBy(command, outcome)
            if (expired !== null) {
              const no = machine.machine.directory.channels.get(expired.id)?.no
              removed.set(no, (removed.get(no) ?? 0) + expired.entries)
            }
            const [type, channelNo, personNo, id] = command
            if (Number(type) > commandTypes.delete) continue
            const seq = seqOf(outcome)
            if (seq === null) continue
            const key = `${personNo} ${id}`
            const before = stored.get(key)
            const isKept = before !== undefined && before.seq > (removed.get(before.channelNo) ?? 0)
            if (isKept) expect({ channelNo, seq }).toEqual(before)
            stored.set(key, { channelNo, seq })
          }
        })
        const rows = machine.db.prepare(
          "SELECT count(*) FROM message WHERE clientId NOT LIKE 'first-%' AND clientId NOT LIKE 'added-%' AND clientId NOT LIKE 'imported-%'",
        )
        expect(rows.pluck().get()).toBeLessThanOrEqual(stored.size)
      }),
      { numRuns: runs },
    )
  })
})

/** How many entries of a channel a command removed because of their age; null: it is another command. */
function expiredBy(
  [, name, , payload]: unknown[],
  outcome: Applied['outcomes'][number],
): { id: string; entries: number } | null {
  if (name !== 'channel.expire' || typeof outcome === 'number' || !('value' in outcome)) return null
  return { id: (payload as { id: string }).id, entries: outcome.value as number }
}

function seqOf(outcome: Applied['outcomes'][number]): number | null {
  if (typeof outcome === 'number') return outcome
  return 'value' in outcome ? (outcome.value as { seq: number }).seq : null
}

test('a refused command leaves rows, effects and the audit chain as they were', async () => {
  await fc.assert(
    fc.property(
      history(command, 12),
      fc.array(command, { minLength: 1, maxLength: 12 }),
      (before, commands) => {
        using machine = populated()
        run(machine, before)
        for (const each of commands) {
          const was = rowsOf(machine.db, ['applied'])
          const { outcomes, effects } = machine.apply([each], 0)
          const [outcome] = outcomes
          if (typeof outcome === 'number' || !outcome || !('refused' in outcome)) continue
          expect(rowsOf(machine.db, ['applied'])).toEqual(was)
          expect(effects).toEqual([])
          expect(auditFault(machine.db)).toBeNull()
        }
      },
    ),
    { numRuns: runs },
  )
})

test('two machines that apply the same batches are equal in every byte, also when one restarts between them', async () => {
  await fc.assert(
    fc.property(history(command, 20), fc.nat(), (batches, cut) => {
      using one = new TestMachine().setUp().populate()
      using other = new TestMachine().setUp().populate()
      using restarted = new TestMachine().setUp().populate()
      run(one, batches)
      run(other, batches)
      run(restarted, batches, (_, i) => {
        if (i === cut % batches.length) restarted.restart()
      })
      for (const each of [other, restarted]) {
        expect(each.machine.chain.toString('hex')).toBe(one.machine.chain.toString('hex'))
        expect(each.machine.index).toBe(one.machine.index)
        expect(rowsOf(each.db)).toEqual(rowsOf(one.db))
        expect(contentOf(each.machine.directory)).toEqual(contentOf(one.machine.directory))
      }
      expect(other.db.serialize().equals(one.db.serialize())).toBe(true)
    }),
    { numRuns: cases(40) },
  )
})

test('apply is total: no command, whatever it is, keeps the rest of its batch from being applied', async () => {
  await fc.assert(
    fc.property(
      history(sensibleCommand, 8),
      fc.array(brokenCommand, { minLength: 1, maxLength: 30 }),
      (before, broken) => {
        using machine = populated()
        run(machine, before)
        const seen = [commandTypes.seen, [], []]
        const { outcomes } = machine.apply([...broken, seen])
        expect(outcomes).toHaveLength(broken.length + 1)
        expect(outcomes.at(-1)).toEqual({ value: null })
        expect(contentOf(machine.machine.directory)).toEqual(contentOf(storedDirectory(machine.db)))
        expect(sequenceFault(machine.db)).toBeNull()
        expect(auditFault(machine.db)).toBeNull()
      },
    ),
    { numRuns: cases(150) },
  )
})
