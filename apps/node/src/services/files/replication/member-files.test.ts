import { expect, test } from 'vitest'
import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import type { Authority } from '../../../data/authority.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import type { Files } from '../files.ts'
import { MemberFiles } from './member-files.ts'

test('regression: a folder that cannot be listed fails the job, and does not end the member', async () => {
  const failure = new Error('too many open files')
  const copies = new MemberFiles(
    { nodeCalls: { handle: () => {} } } as unknown as Authority,
    { streams: {} } as unknown as ClusterNode,
    { api: {}, store: { ask: () => Promise.reject(failure) } } as unknown as Files,
  )
  const { clock, runner } = startJobs(copies)
  await clock.advance(0)
  expect(runner.list()).toMatchObject([{ name: 'file-replication', error: failure.message }])
  await copies.stop()
})
