import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { msg } from '@holdfast/api/contract/node-text'
import { expect, onTestFinished, test } from 'vitest'
import type { Authority } from '../data/authority.ts'
import { Alerts } from '../platform/alerts.ts'
import { systemClock } from '../platform/clock.ts'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import type { ClusterNode } from './cluster-node.ts'
import { MemberAlerts } from './member-alerts.ts'

test('regression: a node that the cluster went on without is not told to throw away what only it took', async () => {
  const alerts = new Alerts(systemClock)
  const holds: { reason: string | null } = { reason: null }
  const log = { etcdTrouble: { ends: 5, text: 'it panicked' }, writable: false, reason: null }
  const folder = { path: mkdtempSync(join(tmpdir(), 'holdfast-alerts-')) }
  const part = new MemberAlerts(
    { alerts, holds, folder } as unknown as Authority,
    { log, ownAddress: { lost: null } } as unknown as ClusterNode,
  )
  onTestFinished(() => rmSync(folder.path, { recursive: true }))
  const { clock } = startJobs(part)
  const told = async () => {
    await clock.advance(1000)
    return alerts.list().map(({ message }) => message)
  }
  expect(await told()).toEqual([expect.stringContaining('join it again with its existing data folder')])
  alerts.raise('alert', 'quorum', msg`The node has just started.`)
  holds.reason = 'The cluster was recovered without this node.'
  expect(await told()).toEqual([])
  writeFileSync(join(folder.path, 'unreturned.jsonl'), '{}\n')
  expect(await told()).toEqual([expect.stringContaining('unreturned.jsonl on this node')])
})
