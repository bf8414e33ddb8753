/** An ACME server that is slow or rate limiting, which Pebble cannot be. */
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { acmeConfig } from '@holdfast/api/contract/certificate'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { SitePki } from '../../../../../test/site-pki.ts'
import { createKey, createRequest } from '../signing-request.ts'
import { orderCertificate } from './order.ts'
import { renewNames } from './order-names.ts'
import { RetryLater } from './retry-after.ts'

const names = ['chat.example.org']
const pki = new SitePki()
afterAll(() => pki[Symbol.dispose]())
pki.issue('acme', [], { extensions: ['subjectAltName=IP:127.0.0.1'] })
const key = await createKey('ecdsa-p256')

type Reply = { status?: number; retryAfter?: string; body?: object }

/** @param replies by path, used up in order before the default reply */
async function acmeServer(replies: Record<string, Reply[]>) {
  const requests: string[] = []
  const server = createServer(
    { cert: pki.text('acme.crt'), key: pki.text('acme.key') },
    (request, response) => {
      const path = request.url?.slice(1) ?? ''
      const urls = (...keys: string[]) => Object.fromEntries(keys.map((each) => [each, `${base}/${each}`]))
      const { status = path === 'newOrder' ? 201 : 200, retryAfter, body } = replies[path]?.shift() ?? {}
      const states: Record<string, string> = { newOrder: 'ready', finalize: 'processing' }
      const all = urls('newNonce', 'newAccount', 'newOrder', 'finalize', 'certificate')
      requests.push(path)
      response.writeHead(status, {
        'replay-nonce': 'nonce',
        location: `${base}/${path === 'newAccount' ? 'account' : 'order'}`,
        ...(retryAfter && { 'retry-after': retryAfter }),
      })
      const fields = { ...all, authorizations: [], status: states[path] ?? 'valid', ...body }
      response.end(path === 'certificate' ? 'the chain' : JSON.stringify(fields))
    },
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const base = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  const csr = await createRequest(key, names)
  // The CA is an intermediate one, without its root.
  const config = acmeConfig.parse({ directoryUrl: `${base}/directory`, ca: pki.text('issuing.pem'), names })
  const order = (signal = new AbortController().signal) =>
    orderCertificate({ config, accountKey: key, hmacKey: null, csr, publish: async () => {}, signal })
  return { order, count: (path: string) => requests.filter((each) => each === path).length }
}

test('keeps its order when a poll is rate limited briefly', async () => {
  const { order, count } = await acmeServer({ order: [{ status: 429, retryAfter: '1' }] })
  expect(await order()).toBe('the chain')
  expect([count('newOrder'), count('order')]).toEqual([1, 2])
})

test('does not poll before Retry-After has passed, and ends at the deadline', async () => {
  const { order, count } = await acmeServer({ finalize: [{ retryAfter: '60' }] })
  await expect(order(AbortSignal.timeout(1500))).rejects.toThrow('did not complete the order in time')
  expect(count('order')).toBe(0)
})

test.each([
  ['newAccount', 503],
  ['newOrder', 429],
])('sends no further request after %s has answered %i with Retry-After', async (path, status) => {
  const { order, count } = await acmeServer({
    [path]: [{ status, retryAfter: '3600', body: { detail: 'Too many orders' } }],
  })
  const failure = await renewNames({
    names: ['shared', 'absent'],
    omittedNames: [],
    probe: async (name) => (name === 'absent' ? 'unreachable' : null),
    order: async () => void (await order()),
  }).catch((error: unknown) => error)
  expect(failure).toBeInstanceOf(RetryLater)
  expect(failure).toMatchObject({ waitMs: 3_600_000, message: expect.stringContaining('Too many orders') })
  expect(count(path)).toBe(1)
})
