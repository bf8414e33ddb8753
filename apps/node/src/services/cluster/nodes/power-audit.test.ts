import { HoldfastError } from '@holdfast/api/contract/errors'
import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { NodeValues } from '../../../data/node-values.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import type { Actor } from '../../../state/commands.ts'
import { owner, TestMachine } from '../../../state/machine-fixture.ts'
import { PowerAudit } from './power-audit.ts'

test('without a quorum, the events of forced requests survive the restart, and are stored once when it returns', async () => {
  using cluster = new TestMachine().setUp()
  const nodeDb = new Database(':memory:')
  migrate(nodeDb, nodeMigrations)
  let hasQuorum = false
  const clock = { now: () => 777 }
  const propose = async (name: string, actor: Actor, payload: unknown) => {
    if (!hasQuorum) throw new HoldfastError('no-quorum', 'There is no quorum.')
    return cluster.control(name, payload, actor)
  }
  const start = () =>
    new PowerAudit({
      proposer: { propose },
      values: new NodeValues(nodeDb, clock),
      directory: cluster.machine.directory,
      clock,
      logger: createLogger({ level: 'silent' }),
    })
  const target = { node: 'n_1', name: 'node1' }
  const first = start()
  await expect(first.record({ ...target, action: 'restart', force: false }, owner)).rejects.toThrow(
    'no quorum',
  )
  await first.record({ ...target, action: 'restart', force: true }, owner)
  await first.record({ ...target, action: 'shutdown', force: true }, owner)

  const { jobs } = start()
  startJobs({ jobs })
  await jobs[0]?.runNow()
  hasQuorum = true
  await jobs[0]?.runNow()
  await jobs[0]?.runNow()
  const events = cluster.db.prepare<[], string>('SELECT event FROM audit_event WHERE seq > 1').pluck().all()
  expect(events.map((event) => JSON.parse(event))).toMatchObject([
    { action: 'settings.node-restarted', actor: owner.id, detail: { force: true, requestedAt: 777 } },
    { action: 'settings.node-shut-down', actor: owner.id, detail: { requestedAt: 777 } },
  ])
})
