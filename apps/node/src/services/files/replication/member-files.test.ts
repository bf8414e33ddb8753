import { expect, test } from 'vitest'
import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import type { Authority } from '../../../data/authority.ts'
import type { Files } from '../files.ts'
import { MemberFiles } from './member-files.ts'

test('regression: a folder that cannot be listed is logged, and does not end the member', async () => {
  const failure = new Error('too many open files')
  const warned = Promise.withResolvers<unknown>()
  const copies = new MemberFiles(
    { nodeCalls: { handle: () => {} }, logger: { warn: warned.resolve } } as unknown as Authority,
    { streams: {} } as unknown as ClusterNode,
    { api: {}, store: { ask: () => Promise.reject(failure) } } as unknown as Files,
  )
  copies.start()
  expect(await warned.promise).toEqual({ err: failure })
  await copies.stop()
})
