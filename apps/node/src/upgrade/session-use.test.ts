import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../state/machine-fixture.ts'
import { upgradeState } from './upgrade.ts'

const migratedAt = 50_000

/** The session of the fixture is older than the column `usedAt`, and a second one is newer. */
function updated(sql: string): TestMachine {
  const machine = new TestMachine().setUp().populate()
  machine.db
    .prepare("UPDATE _prisma_migrations SET finished_at = ? WHERE migration_name >= '0009'")
    .run(new Date(migratedAt).toISOString())
  const id = machine.sessionOf(idOf('p', 3))
  machine.db.exec(`UPDATE session SET createdAt = ${migratedAt + 1} WHERE id = '${id}'; ${sql}`)
  upgradeState(machine.db)
  return machine
}
const usedAt = ({ db }: TestMachine) =>
  db.prepare('SELECT usedAt FROM session ORDER BY createdAt').pluck().all()

test.each([
  ['a single node counts from the update', "DELETE FROM node WHERE id = 'n_2'", migratedAt],
  ['a cluster member counts from its last batch', "UPDATE node SET version = '0.1.0'", 1001],
  ['a cluster of a later release is left alone', "UPDATE node SET version = '0.5.0'", 0],
  ["a program's token stays unused", "UPDATE person SET can = 'post'", 0],
])('the idle time of a session without a recorded use: %s', (_, sql, expected) => {
  using machine = updated(sql)
  expect(usedAt(machine)).toEqual([expected, 0])
  machine.db.exec('UPDATE applied SET at = 90000')
  upgradeState(machine.db)
  expect(usedAt(machine)).toEqual([expected, 0])
})
