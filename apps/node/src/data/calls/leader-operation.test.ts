import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test } from 'vitest'
import { EtcdError } from '../../log/etcd/errors.ts'
import { PeerError } from '../../peer/errors.ts'
import { leaderOperation } from './leader-operation.ts'

const failing = (error: Error) => leaderOperation('tower-1', () => Promise.reject(error))

test.each([
  new EtcdError(14, 'Connection dropped'),
  new EtcdError(1, 'Call cancelled'),
  new PeerError('unreachable', 'n_1', 'Node n_1 at 10.0.0.1 port 7444: no connection (ECONNREFUSED).'),
])('a leader that restarts is a refusal that passes, and is not repeated unseen: $message', async (error) => {
  await expect(failing(error)).rejects.toMatchObject({
    code: 'no-quorum',
    retryAfterMs: null,
    message: expect.stringMatching(/^The leader tower-1 did not confirm the operation \(.*[^.]\)\. Check/),
  })
})

test('an operation that lost its majority half-way is not repeated unseen', async () => {
  await expect(
    failing(new HoldfastError('no-quorum', 'No majority.', { retryAfterMs: 1000 })),
  ).rejects.toMatchObject({ code: 'no-quorum', message: 'No majority.', retryAfterMs: null })
})

test('refusals and defects stay what they are', async () => {
  for (const error of [
    new HoldfastError('busy', 'Later.', { retryAfterMs: 1000 }),
    new TypeError('a defect'),
  ])
    await expect(failing(error)).rejects.toBe(error)
})
