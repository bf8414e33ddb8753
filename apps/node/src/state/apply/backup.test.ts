import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { restoredFrom } from '../timelines.ts'
import { keptProofs } from './backup.ts'

const made = {
  node: idOf('n', 1),
  nodeName: 'node1',
  file: 'a.hfbackup',
  bytes: 1,
  index: 2,
  sha256: 'a'.repeat(64),
  caughtUp: true,
  scheduled: false,
}

test('two people cannot overwrite each other’s settings unseen', () => {
  using machine = new TestMachine().setUp()
  const set = (version: number, keep: number) =>
    machine.control('backup.configure', { version, change: { keep } })
  expect(set(0, 3)).toEqual({ value: null })
  expect(set(0, 4)).toMatchObject({ refused: ['conflict', expect.any(String)] })
  expect(set(1, 5)).toEqual({ value: null })
  expect(machine.machine.directory.settings.get('backup')).toEqual({ keep: 5 })
})

test('the key that signs backups is neither among the settings nor in the audit log', () => {
  using machine = new TestMachine().setUp()
  const key = { recipient: 'age1', signingKey: 'c0ffee'.repeat(10) }
  expect(machine.control('backup.key', { version: 0, ...key })).toEqual({ value: null })
  const { directory } = machine.machine
  expect(directory.settings.get('backup-signing')).toEqual(key)
  expect(directory.settings.get('backup')).toEqual({ recipient: 'age1' })
  const events = machine.db.prepare('SELECT event FROM audit_event').pluck().all().join()
  expect(events).toContain('backup.key-set')
  expect(events).not.toContain('c0ffee')
})

test('proofs are bounded, and the newest stay', () => {
  using machine = new TestMachine().setUp()
  for (let n = 0; n <= keptProofs + 5; n += 1)
    machine.control('backup.proven', {
      file: `${n}`,
      sha256: String(n).padStart(64, '0'),
      index: n,
      auditSeq: n,
    })
  const proofs = machine.machine.directory.settings.get('backup-proofs')
  expect(Object.keys(proofs)).toHaveLength(keptProofs)
  expect(proofs[String(keptProofs + 5).padStart(64, '0')]).toBeDefined()
})

test('a restored state has one node, no sessions and no open invitation; devices stay', () => {
  using machine = new TestMachine().setUp()
  const { directory } = machine.machine
  machine.control('invitation.create', { id: idOf('i', 1), hash: 'h', expiresAt: 1e15 })
  machine.control('backup.made', { ...made, node: [...directory.nodes.keys()][0] ?? '' })
  const devices = directory.devices.size
  const payload = {
    node: { id: idOf('n', 9), name: 'new', fingerprint: 'f', certificate: 'c' },
    createdAt: 1,
    madeBy: 'node1',
    index: 3,
    auditSeq: 4,
    sha256: 'b'.repeat(64),
  }
  const before = [...directory.nodes.keys()]
  expect(machine.control('backup.restored', payload)).toEqual({ value: null })
  expect([...directory.nodes.values()].map((node) => node.name)).toEqual(['new'])
  expect(directory.sessions.size).toBe(0)
  expect(directory.devices.size).toBe(devices)
  expect(machine.db.prepare('SELECT count(*) FROM invitation').pluck().get()).toBe(0)
  expect(directory.settings.get('backup-made')).toEqual({})
  expect(machine.control('backup.restored', payload)).toMatchObject({
    refused: ['conflict', expect.any(String)],
  })
  // Restored once more, it stands for all of them.
  machine.control('backup.restored', { ...payload, node: { ...payload.node, id: idOf('n', 10) } })
  expect([...restoredFrom(machine.db, idOf('n', 10))].toSorted()).toEqual(
    [...before, idOf('n', 9)].toSorted(),
  )
  expect(restoredFrom(machine.db, before[0] ?? '').size).toBe(0)
})
