import { expect, test } from 'vitest'
import { Directory } from '../../state/directory.ts'
import { TestMachine } from '../../state/machine-fixture.ts'
import { acceptFormerKeys, removalsSince } from './former-keys.ts'

function addNode({ db, machine }, id) {
  db.prepare("INSERT INTO node (id, name, fingerprint, certificate, addedAt) VALUES (?, ?, 'f', 'c', 0)").run(
    id,
    id,
  )
  machine.directory.load()
}

function removeNewNode(fixture, id) {
  addNode(fixture, id)
  fixture.control('node.remove', { id, reason: 'broken' })
}

const begin = (fixture, digit) =>
  fixture.control('interconnect.begin', { id: digit.repeat(64), urgent: false })

test('a removal counts since the authority of today was begun for the first time', () => {
  using fixture = new TestMachine().setUp()
  const hasRemovals = () =>
    removalsSince(fixture.db, fixture.machine.directory.settings.get('interconnect')).any
  removeNewNode(fixture, 'n_2')
  expect(hasRemovals()).toBe(true)
  begin(fixture, 'a')
  expect(hasRemovals()).toBe(false)
  removeNewNode(fixture, 'n_3')
  begin(fixture, 'b')
  expect(hasRemovals()).toBe(false)
  begin(fixture, 'a')
  expect(hasRemovals()).toBe(true)
})

test('a removed node’s keys count as accepted while the in-memory state lacks the new rotation', () => {
  using fixture = new TestMachine().setUp()
  const { db } = fixture
  addNode(fixture, 'n_2')
  const members = [...fixture.machine.directory.nodes.values()]
  const id = 'a'.repeat(64)
  begin(fixture, 'a')
  for (const node of members) fixture.control('interconnect.step', { id, node: node.id, event: 'switch' })
  fixture.control('interconnect.end', { id })
  expect(acceptFormerKeys({ db, directory: fixture.machine.directory })).toEqual([])

  removeNewNode(fixture, 'n_3')
  const directory = new Directory(db)
  directory.load()
  begin(fixture, 'b')
  expect(acceptFormerKeys({ db, directory })).toEqual(members.map(({ name }) => name))
})
