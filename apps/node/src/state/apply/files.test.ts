import type { FileView } from '@holdfast/api/contract/files'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { sensibleCommand } from '../command-fixture.ts'
import { commandTypes } from '../commands.ts'
import { facilitySettings } from '../facility-settings.ts'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'
import { machinePool } from '../machine-pool-fixture.ts'
import { isReadable, unusedMs, usesSql } from './files.ts'

const populated = machinePool()

const [anna, ben] = [2, 3].map((n) => ({ id: idOf('p', n), name: `p${n}`, remote: '' }))
const plan = { id: idOf('f', 1), size: 9, digest: 'aa'.repeat(32), name: 'plan.pdf', type: 'application/pdf' }
const view = { id: plan.id, name: 'plan.pdf', size: 9, type: 'application/pdf' }
const add = (machine: TestMachine) => machine.control('file.add', plan, anna)
const filesOf = (machine: TestMachine) => machine.db.prepare('SELECT id FROM file').pluck().all()
const carried = (machine: TestMachine, seq: number) =>
  machine.db
    .prepare('SELECT files FROM message WHERE key = ?')
    .pluck()
    .get(2 ** 32 + seq)
const send = (id: string, files: string[], personNo = 2) => [
  commandTypes.message,
  1,
  personNo,
  id,
  'see this',
  0,
  null,
  files,
]

test('a message carries files; the last one that goes takes them along', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  const { outcomes, effects } = machine.apply([send('a', [plan.id]), send('b', [plan.id])])
  const [first, second] = outcomes as [number, number]
  expect(JSON.parse(carried(machine, first) as string)).toEqual([view])
  expect(JSON.stringify(effects)).toContain(JSON.stringify(JSON.stringify([view])).slice(1, -1))
  machine.apply([[commandTypes.delete, 1, 2, 'c', first]])
  expect(filesOf(machine)).toEqual([plan.id])
  const last = machine.apply([[commandTypes.delete, 1, 2, 'd', second]])
  expect(last.effects).toContainEqual({ e: 'files', added: [], removed: [plan.id] })
  expect(filesOf(machine)).toEqual([])
})

test('a message that is sent twice carries its files once', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  const [first] = machine.apply([send('a', [plan.id])]).outcomes
  expect(machine.apply([send('a', [plan.id])]).outcomes).toEqual([{ value: { seq: first, duplicate: true } }])
  machine.apply([[commandTypes.delete, 1, 2, 'd', first]])
  expect(filesOf(machine)).toEqual([])
})

test('a preview is carried and goes with its file, and is never a file of somebody else', () => {
  using machine = new TestMachine().setUp().populate()
  const small = { ...plan, id: idOf('f', 2), type: 'image/jpeg' }
  machine.control('file.add', small, anna)
  machine.control('file.add', { ...plan, preview: small.id }, anna)
  const [seq] = machine.apply([send('a', [plan.id])]).outcomes as [number]
  expect(JSON.parse(carried(machine, seq) as string)).toEqual([{ ...view, preview: small.id }])
  machine.control('file.remove', { id: plan.id, entry: 'r' }, anna)
  expect(filesOf(machine)).toEqual([])

  machine.control('file.add', small, anna)
  machine.control('file.add', { ...plan, preview: small.id }, ben)
  const [other] = machine.apply([send('b', [plan.id], 3)]).outcomes as [number]
  expect(JSON.parse(carried(machine, other) as string)).toEqual([view])
})

test('regression: a small picture that is removed by itself is named by no message any more', () => {
  using machine = new TestMachine().setUp().populate()
  const small = { ...plan, id: idOf('f', 2) }
  machine.control('file.add', small, anna)
  machine.control('file.add', { ...plan, preview: small.id }, anna)
  const [first] = machine.apply([send('a', [plan.id])]).outcomes as [number]
  machine.control('file.remove', { id: small.id, entry: 'r' }, anna)
  expect(JSON.parse(carried(machine, first) as string)).toEqual([view])
  const [second] = machine.apply([send('b', [plan.id])]).outcomes as [number]
  expect(JSON.parse(carried(machine, second) as string)).toEqual([view])
})

test('regression: a file that is removed takes its preview out of no message that shows it besides', () => {
  using machine = new TestMachine().setUp().populate()
  const [unsent, other] = [idOf('f', 2), idOf('f', 3)]
  add(machine)
  for (const id of [unsent, other]) machine.control('file.add', { ...plan, id, preview: plan.id }, anna)
  machine.apply([send('a', [plan.id, other]), send('b', [plan.id], 3)])
  const uses = () => machine.db.prepare(usesSql).pluck().all(plan.id)
  for (const id of [unsent, other]) {
    expect(machine.control('file.remove', { id, entry: id }, anna)).toEqual({ value: null })
    expect(uses()).toHaveLength(2)
  }
  expect(filesOf(machine)).toEqual([plan.id])
})

test('regression: the audit log has no name of a file that is removed', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  machine.control('file.remove', { id: plan.id, entry: 'r' }, anna)
  const events = machine.db
    .prepare("SELECT event FROM audit_event WHERE action = 'file.removed'")
    .pluck()
    .all()
  expect(events).toEqual([expect.not.stringContaining(plan.name)])
})

test('only who may read a file can send it', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  expect(machine.apply([send('x', [plan.id], 3)]).outcomes).toMatchObject([
    { refused: ['not-found', expect.any(String)] },
  ])
  machine.apply([send('a', [plan.id])])
  expect(machine.apply([send('y', [plan.id], 3)]).outcomes).toEqual([expect.any(Number)])
})

test('a file that is removed goes from every message, and each says so by an edit', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  const [seq] = machine.apply([send('a', [plan.id])]).outcomes as [number]
  const remove = (actor = anna) => machine.control('file.remove', { id: plan.id, entry: 'r' }, actor)
  expect(remove(ben)).toMatchObject({ refused: ['forbidden', expect.any(String)] })
  expect(remove()).toEqual({ value: null })
  expect(carried(machine, seq)).toBeNull()
  expect(
    machine.db
      .prepare(`SELECT kind, target FROM message WHERE key < ${2 * 2 ** 32} ORDER BY key DESC LIMIT 1`)
      .get(),
  ).toEqual({
    kind: 1,
    target: seq,
  })
})

test('regression: who left the channel, or finds it archived, takes no file out of it and reads none', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  machine.apply([send('a', [plan.id])])
  const remove = () => machine.control('file.remove', { id: plan.id, entry: 'r' }, anna)
  const archive = (archived: boolean) => machine.control('channel.archive', { id: idOf('c', 1), archived })
  archive(true)
  expect(remove()).toMatchObject({ refused: ['channel-archived', expect.any(String)] })
  archive(false)
  const gone = { id: idOf('c', 1), members: [idOf('p', 2)], groups: [] }
  expect(machine.control('channel.removeMembers', gone)).toMatchObject({ value: null })
  expect(remove()).toMatchObject({ refused: ['not-member', expect.any(String)] })
  const reader = { personNo: 2, uses: machine.db.prepare(usesSql).pluck().all(plan.id) as number[] }
  expect(isReadable(machine.machine.directory, { no: 2 }, reader)).toBe(false)
})

test('regression: an own file that is closed to somebody is opened neither as a preview nor by changing its message', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  const [seq] = machine.apply([send('a', [plan.id])]).outcomes
  const password = { id: anna?.id, passwordHash: 'y', mustChange: true, keepSession: null }
  machine.control('person.setPassword', password, ben)
  const reads = () => {
    const uses = machine.db.prepare(usesSql).pluck().all(plan.id) as number[]
    return isReadable(machine.machine.directory, { no: 2 }, { personNo: 2, uses })
  }
  expect(reads()).toBe(false)
  machine.control('file.add', { ...plan, id: idOf('f', 2), preview: plan.id }, anna)
  expect(machine.apply([send('b', [idOf('f', 2)])]).outcomes).toEqual([expect.any(Number)])
  expect.soft(reads()).toBe(false)
  // Either makes a new entry with what the message has.
  const refusal = { refused: ['not-found', expect.any(String)] }
  expect.soft(machine.apply([[commandTypes.edit, 1, 2, 'c', seq, 'x']]).outcomes).toMatchObject([refusal])
  expect(machine.control('file.remove', { id: plan.id, entry: 'r' }, anna)).toMatchObject(refusal)
})

test('regression: a preview counts for the quota of its channel', () => {
  using machine = new TestMachine().setUp().populate()
  const { version } = facilitySettings(machine.machine.directory)
  machine.control('settings.update', { version, policy: { channelFilesGb: 1 }, facility: null })
  machine.control('file.add', { ...plan, id: idOf('f', 2), size: 1024 ** 3 }, anna)
  machine.control('file.add', { ...plan, preview: idOf('f', 2) }, anna)
  expect(machine.apply([send('a', [plan.id])]).outcomes).toMatchObject([
    { refused: ['too-many', expect.any(String)] },
  ])
})

test('a text that only names the files of its message names those that are left', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  machine.control('file.add', { ...plan, id: idOf('f', 2), name: 'log.txt' }, anna)
  const message = [commandTypes.message, 1, 2, 'a', 'plan.pdf, log.txt', 0, null, [plan.id, idOf('f', 2)]]
  machine.apply([message])
  const remove = (id: string) => machine.control('file.remove', { id, entry: id }, anna)
  const text = () => machine.db.prepare("SELECT body FROM message WHERE clientId = 'a'").pluck().get()
  remove(plan.id)
  expect(text()).toBe('log.txt')
  remove(idOf('f', 2))
  expect(text()).toBe('')
})

test('the files of an erased person are gone, also where others sent them on, and their messages stay', () => {
  using machine = new TestMachine().setUp().populate()
  const own = { ...plan, id: idOf('f', 2) }
  add(machine)
  machine.control('file.add', own, ben)
  const [first] = machine.apply([send('a', [plan.id])]).outcomes as [number]
  const [second] = machine.apply([send('b', [plan.id, own.id], 3)]).outcomes as [number]
  machine.control('file.add', { ...plan, id: idOf('f', 3) }, anna)
  const { effects, outcomes } = machine.apply([
    [commandTypes.control, 'person.eraseAndKeepName', owner, { id: idOf('p', 2) }],
  ])
  expect(outcomes).toEqual([{ value: null }])
  const removed = [plan.id, idOf('f', 3)]
  expect(effects).toContainEqual({ e: 'files', added: [], removed })
  expect(filesOf(machine)).toEqual([own.id])
  // Regression: edge nodes get these messages again.
  for (const key of [first, second].map((seq) => 2 ** 32 + seq))
    expect(effects).toContainEqual({ e: 'changed', kind: 'messages', id: `${key}-${key}` })
  expect(JSON.parse(carried(machine, first) as string)).toEqual([
    { ...view, name: 'Erased file', expired: true },
  ])
  expect(JSON.parse(carried(machine, second) as string)).toEqual([
    { ...view, name: 'Erased file', expired: true },
    { ...view, id: own.id },
  ])
})

test('what is held back is decided once, and its messages say what became of it', () => {
  using machine = new TestMachine().setUp().populate()
  const hold = () => machine.control('file.add', { ...plan, held: 'Test.Eicar' }, anna)
  const decide = (isReleased: boolean) => machine.control('file.decide', { id: plan.id, isReleased }, ben)
  hold()
  const [first] = machine.apply([send('a', [plan.id])]).outcomes as [number]
  expect(JSON.parse(carried(machine, first) as string)).toEqual([{ ...view, held: true }])
  expect(decide(true)).toEqual({ value: null })
  expect(JSON.parse(carried(machine, first) as string)).toEqual([view])
  expect(decide(false)).toMatchObject({ refused: ['not-found', expect.any(String)] })
  machine.apply([[commandTypes.delete, 1, 2, 'd', first]])

  hold()
  const [second] = machine.apply([send('b', [plan.id])]).outcomes as [number]
  decide(false)
  expect(JSON.parse(carried(machine, second) as string)).toEqual([{ ...view, expired: true }])
  expect(filesOf(machine)).toEqual([])

  // A small picture can be held back too, and the whole one then goes without.
  const small = { ...plan, id: idOf('f', 2), held: 'Test.Eicar' }
  machine.control('file.add', small, anna)
  machine.control('file.add', { ...plan, preview: small.id }, anna)
  const [third] = machine.apply([send('c', [plan.id])]).outcomes as [number]
  machine.control('file.decide', { id: small.id, isReleased: false }, ben)
  expect(JSON.parse(carried(machine, third) as string)).toEqual([view])
  expect(filesOf(machine)).toEqual([plan.id])
})

test('an upload that is not sent is forgotten, not before a day has passed', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine)
  expect(machine.control('file.forget', { ids: [plan.id] })).toEqual({ value: 0 })
  const [count] = machine.apply(
    [[commandTypes.control, 'file.forget', anna, { ids: [plan.id] }]],
    machine.machine.at + unusedMs,
  ).outcomes
  expect(count).toEqual({ value: 1 })
})

test('files are those that messages carry or that wait to be sent, whatever happens', async () => {
  await fc.assert(
    fc.property(fc.array(sensibleCommand, { minLength: 60, maxLength: 120 }), (commands) => {
      using machine = populated()
      for (const n of [1, 2, 3]) machine.control('file.add', { ...plan, id: idOf('f', n) }, anna)
      machine.apply(commands)
      const uses = machine.db.prepare('SELECT key, fileId FROM file_use ORDER BY key, fileId').all() as {
        key: number
        fileId: string
      }[]
      const rows = machine.db.prepare('SELECT key, files FROM message WHERE files IS NOT NULL').all() as {
        key: number
        files: string
      }[]
      const shown = rows.flatMap(({ key, files }) =>
        [
          ...new Set(
            (JSON.parse(files) as FileView[])
              .filter(({ expired }) => !expired)
              .flatMap(({ id, preview = id }) => [id, preview]),
          ),
        ]
          .map((fileId) => ({ key, fileId }))
          .toSorted((a, b) => (a.fileId < b.fileId ? -1 : 1)),
      )
      expect(shown).toEqual(uses)
      for (const { fileId } of uses) expect(filesOf(machine)).toContain(fileId)
      const sums = (sql: string) => machine.db.prepare(sql).all()
      expect(sums('SELECT * FROM file_sum WHERE files != 0 OR bytes != 0 ORDER BY personNo')).toEqual(
        sums(
          'SELECT personNo, count(*) AS files, sum(size) AS bytes FROM file GROUP BY personNo ORDER BY personNo',
        ),
      )
    }),
    { numRuns: 50 },
  )
})

test('a type that the facility refuses is known by the end of the name', () => {
  using machine = new TestMachine().setUp().populate()
  const policy = { refusedFileTypes: 'exe pdf' }
  machine.control('settings.update', { version: 1, policy, facility: null })
  expect(add(machine)).toMatchObject({ refused: ['forbidden', expect.stringContaining('type pdf')] })
  const addNamed = (name: string) => machine.control('file.add', { ...plan, name }, anna)
  expect(addNamed('plan.pdf.EXE')).toHaveProperty('refused')
  expect(addNamed('exe')).toEqual({ value: null })
})

test('nobody gets more room than the rules give, however many uploads were begun', () => {
  using machine = new TestMachine().setUp().populate()
  const rules = { largestFileMb: 2048, personFilesGb: 1, channelFilesGb: 0, facilityFilesGb: 0 }
  const setRules = (policy: object) => {
    const version = machine.machine.directory.settings.version('policy')
    expect(machine.control('settings.update', { version, policy, facility: null })).not.toHaveProperty(
      'refused',
    )
  }
  setRules(rules)
  const gigabyte = 1024 ** 3
  const addSize = (n: number, size: number) =>
    machine.control('file.add', { ...plan, id: idOf('f', n), size }, anna)
  expect(addSize(1, 0.6 * gigabyte)).toEqual({ value: null })
  expect(addSize(2, 0.6 * gigabyte)).toMatchObject({ refused: ['too-many', expect.stringContaining('1 GB')] })
  // The same upload finished twice is one file.
  expect(addSize(1, 0.6 * gigabyte)).toEqual({ value: null })
  expect(addSize(3, 3 * gigabyte)).toMatchObject({
    refused: ['too-large', expect.stringContaining('2048 MB')],
  })
  setRules({ personFilesGb: 0, channelFilesGb: 1 })
  expect(addSize(2, 0.6 * gigabyte)).toEqual({ value: null })
  expect(machine.apply([send('a', [idOf('f', 1)])]).outcomes).toEqual([expect.any(Number)])
  expect(machine.apply([send('b', [idOf('f', 1)])]).outcomes).toEqual([expect.any(Number)])
  expect(machine.apply([send('c', [idOf('f', 2)])]).outcomes).toMatchObject([
    { refused: ['too-many', expect.any(String)] },
  ])
})
