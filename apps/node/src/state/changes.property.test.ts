import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../test/effort.ts'
import { forgetChanges } from './changes.ts'
import { sensibleCommand } from './command-fixture.ts'
import { channelNoOf, seqOf } from './keys.ts'
import { idOf, TestMachine } from './machine-fixture.ts'
import { machinePool } from './machine-pool-fixture.ts'

const populated = machinePool()

type Row = Record<string, unknown>

/** What leaves home: the record that a row belongs to, by the row's table. */
const recordOf: Record<string, (row: Row) => string> = {
  person: (row) => `person ${row.id}`,
  session: (row) => `session ${row.id}`,
  device: (row) => `device ${row.id}`,
  group: (row) => `group ${row.id}`,
  group_member: (row) => `group ${row.groupId}`,
  channel: (row) => `channel ${row.id}`,
  channel_member: (row) => `channel ${row.channelId}`,
  channel_group: (row) => `channel ${row.channelId}`,
  reads_from: (row) => `channel ${row.channelId}`,
  closed_past: (row) => `channel ${row.channelId}`,
  setting: (row) => `setting ${row.key}`,
  node: (row) => `node ${row.id}`,
  edge: (row) => `edge ${row.id}`,
  former_edge: (row) => `former_edge ${row.id}`,
  profile: (row) => `profile ${row.id}`,
  picture: (row) => `picture ${row.id}`,
  set_aside: (row) => `set_aside ${row.personId} ${row.clientId}`,
  alarm: (row) => `alarm ${row.id}`,
  alarm_recipients: (row) => `alarm_recipients ${row.id}`,
  acknowledgement: (row) => `acknowledgement ${row.personNo} ${row.alarmId}`,
  source: (row) => `source ${row.id}`,
  wording: (row) => `wording ${row.sourceId} ${row.id}`,
  preference: (row) => `preference ${row.personId} ${row.channelId}`,
}
/** Known from entries, or only of use where they are. */
const unnoted: Record<string, readonly string[]> = {
  person: ['lastSeenAt'],
  device: ['lastSeenAt'],
  channel: ['head', 'lastAt'],
}

/** The channel of a pinned message. */
const channelOf = (machine: TestMachine, key: number): string =>
  [...machine.machine.directory.channels.values()].find(({ no }) => no === channelNoOf(key))?.id ?? ''

const rowsIn = (machine: TestMachine, table: string): Row[] =>
  machine.db.prepare(`SELECT * FROM "${table}"`).all() as Row[]

/** Each row with what is noted, by the record that it belongs to. */
function records(machine: TestMachine): Map<string, string> {
  const texts = new Map<string, string[]>()
  for (const [table, record] of Object.entries(recordOf))
    for (const row of rowsIn(machine, table)) {
      const plain = Object.entries(row).filter(([column]) => !unnoted[table]?.includes(column))
      const text = `${table} ${JSON.stringify(plain, (_, value) => (value instanceof Uint8Array ? [...value] : value))}`
      texts.set(record(row), [...(texts.get(record(row)) ?? []), text])
    }
  for (const { key } of rowsIn(machine, 'pin')) {
    const record = `channel ${channelOf(machine, Number(key))}`
    texts.set(record, [...(texts.get(record) ?? []), `pin ${key}`])
  }
  return new Map([...texts].map(([record, all]) => [record, all.toSorted().join('\n')]))
}

const notedAt = (machine: TestMachine, index: number): string[] =>
  machine.db.prepare(`SELECT kind || ' ' || id FROM change WHERE "index" = ?`).pluck().all(index) as string[]

const differing = <K, V>(before: ReadonlyMap<K, V>, after: ReadonlyMap<K, V>): K[] =>
  [...new Set([...before.keys(), ...after.keys()])].filter((key) => before.get(key) !== after.get(key))

/** Messages by key, without those that retention took away. */
const messages = (machine: TestMachine) =>
  new Map(rowsIn(machine, 'message').map((row) => [Number(row.key), JSON.stringify(row)]))

/** Whether an entry of the batch, or a note of changed messages, tells of the message. */
function isTold(
  machine: TestMachine,
  key: number,
  heads: ReadonlyMap<number, number>,
  noted: string[],
): boolean {
  const [no, seq] = [channelNoOf(key), seqOf(key)]
  const { floor = 1 } = [...machine.machine.directory.channels.values()].find((each) => each.no === no) ?? {}
  const head = heads.get(no) ?? 0
  if (seq < floor || seq > head) return true
  const changes = rowsIn(machine, 'message').some(
    (row) =>
      channelNoOf(Number(row.key)) === no &&
      seqOf(Number(row.key)) > head &&
      row.kind !== 0 &&
      row.target === seq,
  )
  return (
    changes ||
    noted.some((each) => {
      const [kind, range = ''] = each.split(' ')
      const [first = 0, last = 0] = range.split('-').map(Number)
      return kind === 'messages' && key >= first && key <= last
    })
  )
}

test('no row that leaves home changes without its note at the index of the batch', async () => {
  const history = fc.array(fc.array(sensibleCommand, { minLength: 1, maxLength: 6 }), {
    minLength: 5,
    maxLength: 25,
  })
  await fc.assert(
    fc.property(history, (batches) => {
      using machine = populated()
      let at = 10_000
      let [before, entries] = [records(machine), messages(machine)]
      for (const commands of batches) {
        const heads = new Map(
          [...machine.machine.directory.channels.values()].map(({ no, head }) => [no, head]),
        )
        at += 5000
        const { index } = machine.apply(commands, at)
        const noted = notedAt(machine, index)
        const [after, now] = [records(machine), messages(machine)]
        expect(differing(before, after).filter((record) => !noted.includes(record))).toEqual([])
        expect(differing(entries, now).filter((key) => !isTold(machine, key, heads, noted))).toEqual([])
        ;[before, entries] = [after, now]
      }
      // An outgoing webhook's start position is stored as a receipt. Only the core needs it.
      const { peopleByNo } = machine.machine.directory
      const receipts = rowsIn(machine, 'mark').filter(
        (row) => row.read !== 0 || peopleByNo.get(Number(row.personNo))?.kind !== 'service',
      )
      expect(receipts.filter((row) => Number(row.index) === 0)).toEqual([])
    }),
    { numRuns: cases(60) },
  )
})

test('notes of sessions that ended long ago are removed, and it is known from when on they are missing', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('session.end', { id: idOf('s', 1), reason: 'test' })
  const noted = () => machine.db.prepare("SELECT count(*) FROM change WHERE kind = 'session'").pluck().get()
  expect(noted()).toBe(1)
  const { index } = machine.machine
  forgetChanges(
    {
      run: (sql, ...args) => machine.db.prepare(sql).run(...args),
      get: <T>(sql: string, ...args: unknown[]) => machine.db.prepare(sql).get(...args) as T | undefined,
    },
    index,
  )
  expect(noted()).toBe(0)
  expect(machine.db.prepare('SELECT changesFrom FROM applied').pluck().get()).toBe(index)
  // The others say how the state is now.
  expect(
    machine.db.prepare("SELECT count(*) FROM change WHERE kind = 'person'").pluck().get(),
  ).toBeGreaterThan(0)
})
