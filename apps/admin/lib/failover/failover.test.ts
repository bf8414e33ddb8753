import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Failover } from './failover.ts'

const [own, second, third] = ['https://one', 'https://two', 'https://three'] as const
type Mode = 'up' | 'dead' | 'silent' | 'rejecting'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** A page without a messaging connection, and a mock of `fetch` for its 3 nodes. */
async function page(modes: Record<string, Mode>) {
  const sent: { url: string; token: string | null }[] = []
  vi.stubGlobal('fetch', (target: URL | string, { signal, headers }: RequestInit) => {
    const { origin, href } = new URL(target)
    sent.push({ url: href, token: new Headers(headers).get('authorization') })
    if (modes[origin] === 'dead') return Promise.reject(new TypeError('Failed to fetch'))
    if (modes[origin] === 'silent')
      return new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)))
    return Promise.resolve(
      Response.json(
        { ready: true, origin, result: { data: href } },
        { status: modes[origin] === 'up' ? 200 : 401 },
      ),
    )
  })
  const key = {
    ...(await deviceKeyOf(await generateKeyPair({ extractable: false }))),
    proof: async () => 'proof',
  }
  const nodes = [second, third].map((url) => ({ name: url, url, addedAt: 0 }))
  const moves: string[] = []
  const allowNodes = vi.fn(async (_urls: string[]) => {})
  const store = { renew: async () => ({ token: 't', key, nodes }), remove: vi.fn(async () => {}) }
  const failover = new Failover({
    origin: own,
    store,
    allowNodes,
    credential: { token: 't', key, nodes },
    onMove: (url) => moves.push(url),
  })
  /** The origin that responded, or `failed`. */
  const call = async (path: string, method = 'GET') => {
    let outcome: string | undefined
    void failover
      .fetch(path, { method }, null)
      .then((answer) => answer.json())
      .then(
        ({ origin }) => (outcome = origin),
        () => (outcome = 'failed'),
      )
    await vi.waitUntil(() => outcome, { timeout: 60_000 })
    return outcome
  }
  return { call, sent, moves, store, failover, nodes, allowNodes }
}

test('a node that joins or changes its address after the page was loaded is made reachable', async () => {
  const [joined, moved] = ['https://four', 'https://two.example']
  const { call, failover, nodes, allowNodes } = await page({ [own]: 'dead', [joined]: 'up' })
  nodes.push({ name: 'four', url: joined, addedAt: Date.now() })
  await failover.renew(async () => null)
  nodes[0] = { name: second, url: moved, addedAt: 0 }
  await failover.renew(async () => null)
  expect(allowNodes.mock.calls).toEqual([[[joined]], [[moved, joined]]])
  expect(await call('/trpc/auth.me')).toBe(joined)
})

test('a node that has joined gets no request until the content security policy allows it', async () => {
  const joined = 'https://four'
  const modes: Record<string, Mode> = { [own]: 'dead', [second]: 'dead', [third]: 'dead', [joined]: 'up' }
  const { call, sent, failover, nodes, allowNodes } = await page(modes)
  const frame = Promise.withResolvers<void>()
  allowNodes.mockReturnValue(frame.promise)
  nodes.push({ name: 'four', url: joined, addedAt: Date.now() })
  const renewal = failover.renew(async () => null)
  await vi.waitUntil(() => allowNodes.mock.calls.length > 0, { timeout: 60_000 })
  expect(await failover.queryAt(['four'], 'q', null)).toEqual([])
  expect(await call('/trpc/auth.me')).toBe('failed')
  expect(sent.filter(({ url }) => url.startsWith(joined))).toEqual([])
  frame.resolve()
  await renewal
  expect(await failover.queryAt(['four'], 'q', null)).toEqual([[joined, `${joined}/trpc/q`]])
})

test.each(['dead', 'silent'] as const)(
  'a query at a %s node is answered by the next that accepts the token',
  async (mode) => {
    const { call, sent } = await page({ [own]: mode, [second]: 'rejecting', [third]: 'up' })
    expect(await call('/trpc/alarms.list')).toBe(third)
    expect(sent[0]).toEqual({ url: `${own}/trpc/alarms.list`, token: null })
    expect(sent.at(-1)).toEqual({ url: `${third}/trpc/alarms.list`, token: 'DPoP t' })
  },
)

test('a mutation with an unknown outcome is not repeated, and the next one goes to another node', async () => {
  const { call, sent } = await page({ [own]: 'dead', [second]: 'up', [third]: 'up' })
  expect(await call('/trpc/channels.create', 'POST')).toBe('failed')
  expect(sent.filter(({ url }) => url.endsWith('channels.create'))).toHaveLength(1)
  expect(await call('/trpc/channels.create', 'POST')).toBe(second)
})

test('a query at other members includes the node that the page has left, and skips those that fail', async () => {
  const modes: Record<string, Mode> = { [own]: 'dead', [second]: 'up', [third]: 'up' }
  const { call, failover } = await page(modes)
  await call('/trpc/auth.me')
  expect(await failover.queryAt([third, 'unknown'], 'q', null)).toEqual([[third, `${third}/trpc/q`]])
  modes[own] = 'up'
  expect(await failover.queryAt([], 'q', null)).toEqual([[own, `${own}/trpc/q`]])
})

test('a page that cannot reach the other nodes stays with its own', async () => {
  const modes: Record<string, Mode> = { [own]: 'dead', [second]: 'silent', [third]: 'silent' }
  const { call, moves } = await page(modes)
  expect(await call('/trpc/auth.me')).toBe('failed')
  modes[own] = 'up'
  expect(await call('/trpc/auth.me')).toBe(own)
  expect(moves).toEqual([])
})

test('the page returns to its own node, and a sign-out deletes the credential', async () => {
  const modes: Record<string, Mode> = { [own]: 'dead', [second]: 'up', [third]: 'up' }
  const { call, moves, store } = await page(modes)
  await call('/trpc/auth.me')
  expect(await call('/trpc/auth.logout', 'POST')).toBe(second)
  expect(store.remove).toHaveBeenCalledOnce()
  modes[own] = 'up'
  const hasReturned = async () => (await vi.runOnlyPendingTimersAsync()) && moves.length === 2
  await vi.waitUntil(hasReturned, { timeout: 60_000 })
  expect(moves).toEqual([second, own])
})
