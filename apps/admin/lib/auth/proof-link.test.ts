import type { AppRouter } from '@holdfast/api/router'
import { createTRPCClient, TRPCClientError } from '@trpc/client'
import { observable } from '@trpc/server/observable'
import { expect, test, vi } from 'vitest'
import { askForProofBy, proofLink } from './proof-link.ts'

/** A node that wants a proof until `isProven`. */
function client(node: { isProven: boolean; calls: number }) {
  const refusal = { error: { code: 0, message: 'again', data: { holdfast: 'proof-needed' } } }
  return createTRPCClient<AppRouter>({
    links: [
      proofLink(),
      () => () =>
        observable((observer) => {
          node.calls += 1
          if (!node.isProven) return observer.error(TRPCClientError.from(refusal as never))
          observer.next({ result: { type: 'data', data: null } } as never)
          observer.complete()
        }),
    ],
  })
}

test('a refused call is made again after the proof; calls of the same moment ask once', async () => {
  const node = { isProven: false, calls: 0 }
  const ask = vi.fn(async () => {
    await expect.poll(() => node.calls).toBe(2)
    node.isProven = true
    return true
  })
  const stop = askForProofBy(ask)
  const { erase } = client(node).people
  await Promise.all([erase.mutate({ id: 'p_1' }), erase.mutate({ id: 'p_2' })])
  expect([ask.mock.calls.length, node.calls]).toEqual([1, 4])
  stop()
})

test('who gives none is told why nothing was done', async () => {
  const node = { isProven: false, calls: 0 }
  const stop = askForProofBy(async () => false)
  await expect(client(node).people.erase.mutate({ id: 'p_1' })).rejects.toThrow('again')
  expect(node.calls).toBe(1)
  stop()
})
