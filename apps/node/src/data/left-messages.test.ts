import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { fileSteps } from '../peer/file-steps.ts'
import { commandTypes } from '../state/commands.ts'
import { idOf, TestMachine } from '../state/machine-fixture.ts'
import { machinePool } from '../state/machine-pool-fixture.ts'
import { keepLeftMessages, leftBy, readLeftEntries, readLeftMessages } from './left-messages.ts'

const populated = machinePool()

const leftMessages = (before: string, after: string) => leftBy(before, after, () => {}).messages

type Step = { channel: number; person: number; id: number; deletes: boolean }
const step = fc.record({
  channel: fc.integer({ min: 1, max: 3 }),
  person: fc.integer({ min: 2, max: 4 }),
  id: fc.nat(40),
  deletes: fc.boolean(),
})

/** Each side has clocks and ids of its own, but a client may have sent the same message to both. */
function write(machine: TestMachine, steps: readonly Step[], side: string): void {
  for (const { channel, person, id, deletes } of steps)
    machine.apply([
      [commandTypes.message, channel, person, `m${id}`, `${side} ${id}`, 0, null],
      ...(deletes ? [[commandTypes.delete, channel, person, `d${side}${id}`, id % 5]] : []),
    ])
}

interface Row {
  from: string
  id: string
}
const texts = (machine: TestMachine) =>
  machine.db
    .prepare(
      'SELECT person.id AS "from", clientId AS id FROM message JOIN person ON person.no = sender WHERE message.kind = 0 AND body <> \'\'',
    )
    .all() as Row[]
const ids = (machine: TestMachine) =>
  new Set(
    machine.db
      .prepare("SELECT person.id || ' ' || clientId FROM message JOIN person ON person.no = sender")
      .pluck()
      .all(),
  )

test('left is each message that the old state has and the new one lacks, wherever they parted', async () => {
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 12 }),
      fc.array(step, { maxLength: 8 }),
      fc.array(step, { maxLength: 8 }),
      (shared, old, fresh) => {
        using before = populated()
        using after = populated()
        for (const machine of [before, after]) write(machine, shared, 'both')
        write(before, old, 'old')
        // Another time tells entries apart that are the same otherwise.
        after.apply([], 5000)
        write(after, fresh, 'new')
        const had = ids(after)
        const expected = texts(before).filter(({ from, id }) => !had.has(`${from} ${id}`))
        const found = leftMessages(before.file, after.file)
        const key = ({ from, id }: Row) => `${from} ${id}`
        expect(found.map(key).sort()).toEqual(expected.map(key).sort())
      },
    ),
    { numRuns: 60 },
  )
})

test('what retention took away in the new state is not left, whatever it took', () => {
  const dayMs = 86_400_000
  const at = (machine: TestMachine, id: string, day: number) =>
    machine.apply([[commandTypes.message, 1, 2, id, 'text', 0, null]], day * dayMs)
  using before = new TestMachine().setUp().populate()
  using after = new TestMachine().setUp().populate()
  for (const machine of [before, after]) {
    machine.control('channel.update', { id: idOf('c', 1), retentionDays: 10 })
    at(machine, 'shared', 1)
  }
  at(before, 'old', 2)
  at(before, 'young', 12)
  for (let day = 2; day < 15; day++) at(after, `day ${day}`, day)
  after.control('channel.expire', { id: idOf('c', 1), floor: 7 })
  expect(leftMessages(before.file, after.file).map(({ id }) => id)).toEqual(['young'])
})

test('nothing is left by a state that only lags behind', () => {
  using before = new TestMachine().setUp().populate()
  using after = new TestMachine().setUp().populate()
  write(after, [{ channel: 1, person: 2, id: 7, deletes: false }], 'new')
  expect(leftMessages(before.file, after.file)).toEqual([])
})

test('regression: the sender is told which files a message had, because it is posted again without them', () => {
  using before = new TestMachine().setUp().populate()
  using after = new TestMachine().setUp().populate()
  const file = { id: idOf('f', 1), size: 9, digest: 'aa'.repeat(32), name: 'plan.pdf', type: 'text/plain' }
  before.control('file.add', file)
  before.apply([[commandTypes.message, 1, 1, 'a', 'see this', 0, null, [file.id]]])
  expect(leftMessages(before.file, after.file)).toMatchObject([
    { body: 'see this', reason: expect.stringContaining('plan.pdf') },
  ])
})

/** What a node writes down when `after` takes the place of `before`. */
async function replace(before: TestMachine, after: TestMachine) {
  const folder = dirname(before.file)
  await keepLeftMessages(folder, { before: before.file, after: after.file }, fileSteps)
  const unreturned = () =>
    readFileSync(join(folder, 'unreturned.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as unknown)
  return { messages: readLeftMessages(folder), entries: readLeftEntries(folder), unreturned }
}

test('regression: the newest edit of a message that both states have goes back to its author', () => {
  using before = new TestMachine().setUp().populate()
  using after = new TestMachine().setUp().populate()
  before.apply([
    [commandTypes.edit, 1, 1, 'first', 1, 'berth 4'],
    [commandTypes.edit, 1, 1, 'second', 1, 'berth 5'],
    [commandTypes.message, 1, 2, 'new', 'tug at 6', 0, null],
    [commandTypes.edit, 1, 2, 'third', 5, 'tug at 7'],
  ])
  expect(leftMessages(before.file, after.file)).toMatchObject([
    { id: 'second', body: 'berth 5', reason: expect.stringContaining('replace message 1') },
    { id: 'new', body: 'tug at 7' },
  ])
})

test('regression: the cluster is told of a deletion that it went on without', async () => {
  using before = new TestMachine().setUp().populate()
  using after = new TestMachine().setUp().populate()
  before.apply([[commandTypes.delete, 1, 1, 'gone', 1]])
  expect(await replace(before, after)).toMatchObject({ messages: [], entries: { [idOf('c', 1)]: [3, 3] } })
})

test('regression: messages of somebody whom the new state does not know, and those beyond the bound, are kept in a file', async () => {
  using before = new TestMachine().setUp().populate()
  using after = new TestMachine().setUp().populate()
  const person = { name: 'emil', displayName: 'Emil', role: 'member', kind: 'person', passwordHash: 'x' }
  before.control('person.add', { ...person, id: idOf('p', 6), mustChange: false })
  before.control('group.addMembers', { id: idOf('g', 1), members: [idOf('p', 6)] })
  before.apply([[commandTypes.message, 2, 6, 'new', 'first day', 0, null]])
  before.apply(
    Array.from({ length: 10_001 }, (_, n) => [commandTypes.message, 2, 2, `m${n}`, `${n}`, 0, null]),
  )
  const { messages, unreturned } = await replace(before, after)
  expect(messages).toHaveLength(10_000)
  expect(unreturned()).toMatchObject([
    { from: 'emil', channel: 'channel2', text: 'first day' },
    { from: 'anna', text: '10000' },
  ])
})

test('regression: an undelivered message or edit keeps its Markdown format', () => {
  using before = new TestMachine().setUp().populate()
  using after = new TestMachine().setUp().populate()
  const fields = { body: '**stop**', priority: 0, data: { format: 'markdown' } }
  before.apply([
    [commandTypes.operation, 1, 1, 'a', 'send', { ...fields, target: null }],
    [commandTypes.operation, 1, 1, 'b', 'edit', { ...fields, target: 1 }],
    [commandTypes.message, 1, 1, 'c', '2*3*4', 0, null],
  ])
  after.control('message.setAside', { node: 'kaldvik-2', messages: leftMessages(before.file, after.file) })
  const formats = after.db.prepare('SELECT format FROM set_aside ORDER BY clientId').pluck().all()
  expect(formats).toEqual(['markdown', 'markdown', null])
})
