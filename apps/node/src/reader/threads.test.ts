import type { Entry } from '@holdfast/api/contract/frames'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { commandTypes } from '../state/commands.ts'
import { idOf, TestMachine } from '../state/machine-fixture.ts'
import { Pages } from './pages.ts'

const channel = { channelNo: 1, channelId: idOf('c', 1) }
const entriesOf = (text: string | null) => JSON.parse(`[${text ?? ''}]`) as Entry[]

/** The fixture's 2 messages, then one message for each target. Channel 2 has replies to the same sequences. */
function withReplies(targets: readonly (number | null)[]): TestMachine {
  const machine = new TestMachine().setUp().populate()
  machine.apply(
    [1, 2].flatMap((no) =>
      targets.map((target, i) => [commandTypes.message, no, 1, `m${no}.${i}`, 'x', 0, target]),
    ),
  )
  return machine
}

test('every message leads to the same thread, in pages of any size, and hidden history is never followed', async () => {
  const choices = fc.array(fc.option(fc.nat(), { freq: 4 }), { minLength: 1, maxLength: 25 })
  await fc.assert(
    fc.property(
      choices,
      fc.integer({ min: 1, max: 6 }),
      fc.integer({ min: 1, max: 4 }),
      (picks, from, limit) => {
        const targets = picks.map((pick, i) => (pick === null ? null : 1 + (pick % (i + 2))))
        using machine = withReplies(targets)
        const pages = new Pages(machine.db)
        const rootOf = (seq: number): number => {
          const target = seq < from ? null : (targets[seq - 3] ?? null)
          return target === null ? seq : rootOf(target)
        }
        const readable = Array.from({ length: targets.length + 2 }, (_, i) => i + 1).filter(
          (seq) => seq >= from,
        )
        for (const seq of readable) {
          const rootSeq = rootOf(seq)
          const expected = readable.filter((each) => each !== rootSeq && rootOf(each) === rootSeq)
          const newest = pages.thread({ ...channel, from, seq, limit })
          expect(newest).toMatchObject({ rootSeq, more: expected.length > limit })
          expect(newest.summary?.replies ?? 0).toBe(expected.length)
          expect(entriesOf(newest.rootText).map((root) => root.seq)).toEqual(rootSeq < from ? [] : [rootSeq])
          expect(entriesOf(newest.text).map((reply) => reply.seq)).toEqual(expected.slice(-limit))
          const seen: number[] = []
          for (let more = true; more;) {
            const page = pages.thread({ ...channel, from, seq, limit, after: seen.at(-1) ?? 0 })
            seen.push(...entriesOf(page.text).map((reply) => reply.seq))
            more = page.more
          }
          expect(seen).toEqual(expected)
        }
      },
    ),
    { numRuns: 12 },
  )
})

test('a deleted reply keeps its replies in the thread, and is not counted', () => {
  using machine = withReplies([1, 3, 4])
  machine.apply([3, 5].map((seq) => [commandTypes.delete, 1, 1, `d${seq}`, seq]))
  const pages = new Pages(machine.db)
  const [root, ...others] = entriesOf(pages.page({ ...channel, from: 1, limit: 50 }).text)
  expect(root?.thread).toMatchObject({ replies: 1, lastSeq: 4 })
  expect(others.filter(({ thread }) => thread !== undefined)).toEqual([])
  // Entry 6 is the first deletion.
  const { rootSeq, text } = pages.thread({ ...channel, from: 1, seq: 6, limit: 50 })
  expect(rootSeq).toBe(1)
  expect(entriesOf(text).map(({ deleted }) => deleted)).toEqual([true, undefined, true])
})

test('replies to a root that retention removed still form one thread', () => {
  using machine = withReplies([1, 1, 3])
  machine.db.exec('DELETE FROM message WHERE key % 4294967296 < 3')
  expect(new Pages(machine.db).thread({ ...channel, from: 3, seq: 5, limit: 50 })).toMatchObject({
    rootSeq: 1,
    rootText: null,
    summary: { replies: 3 },
  })
})

test('the summary counts all replies, and separately the thread-only ones', () => {
  using machine = withReplies([1, 1, 3, 1, 2])
  machine.db.exec(`UPDATE message SET data = '{"threadOnly":true}' WHERE key % 4294967296 IN (4, 5)`)
  machine.apply([[commandTypes.delete, 1, 1, 'd5', 5]])
  const [mixed, quoted] = entriesOf(new Pages(machine.db).page({ ...channel, from: 1, limit: 50 }).text)
  expect(mixed?.thread).toMatchObject({ replies: 3, lastSeq: 6, threadOnly: { replies: 1, lastSeq: 4 } })
  expect(quoted?.thread).toMatchObject({ replies: 1, lastSeq: 7, threadOnly: null })
})
