import { expect, test } from 'vitest'
import { TestMachine } from '../../state/machine-fixture.ts'
import { removalsSince } from './former-keys.ts'

test('a removal counts since the authority of today was begun for the first time', () => {
  using fixture = new TestMachine().setUp()
  const { db } = fixture
  const begin = (digit: string) =>
    fixture.control('interconnect.begin', { id: digit.repeat(64), urgent: false })
  let added = 1
  const remove = () => {
    added += 1
    const id = `n_${added}`
    db.prepare(
      "INSERT INTO node (id, name, fingerprint, certificate, addedAt) VALUES (?, ?, 'f', 'c', 0)",
    ).run(id, id)
    fixture.machine.directory.load()
    fixture.control('node.remove', { id, reason: 'broken' })
  }
  remove()
  expect(removalsSince(db).any).toBe(true)
  begin('a')
  expect(removalsSince(db).any).toBe(false)
  remove()
  begin('b')
  expect(removalsSince(db).any).toBe(false)
  begin('a')
  expect(removalsSince(db).any).toBe(true)
})
