import { expect, test } from 'vitest'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { repairsPart } from './repairs-part.ts'

async function proposedFor(sql: string): Promise<unknown[]> {
  using machine = new TestMachine().setUp().populate()
  machine.db.exec(sql)
  machine.restart()
  const proposed: unknown[] = []
  const proposeEncoded = async (text: string) => {
    const command = JSON.parse(text)
    proposed.push([command[1], ...machine.apply([command]).outcomes])
  }
  // The second part stands for a restart, after which nothing is due.
  for (const { clock, runner } of [startJobs({}), startJobs({})]) {
    runner.start(
      repairsPart({ directory: machine.machine.directory, db: machine.db, proposer: { proposeEncoded } })
        .jobs,
    )
    await clock.advance(20_000)
  }
  return proposed
}

test('current data needs no repair', async () => {
  expect(await proposedFor('')).toEqual([])
})

test.each([
  ['person.scrubErased', "UPDATE person SET status = 'erased' WHERE name = 'dora'"],
  ['channel.reviewMemberships', "UPDATE person SET can = 'post device' WHERE name = 'anna'"],
  [
    'person.resumeBuiltIn',
    `INSERT INTO setting (key, value, updatedAt) VALUES ('alarms.sender', '"${idOf('p', 5)}"', 0)`,
  ],
])('the leader proposes %s once if it is due', async (name, sql) => {
  expect(await proposedFor(sql)).toEqual([[name, { value: null }]])
})
