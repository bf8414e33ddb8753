/** What one person or one address may use over HTTP, by real connections. */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { rates, shares } from '@holdfast/api/contract/budgets'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Role } from '@holdfast/api/contract/policy'
import type { Services } from '@holdfast/api/contract/services'
import { expect, test } from 'vitest'
import { createLogger } from '../../platform/logger.ts'
import { Budgets } from '../../services/messaging/budgets/budgets.ts'
import { TestClock } from '../../trust/clock-fixture.ts'
import { startHttp, type TestServer, testCaller, testConfig } from '../http-fixture.ts'
import { httpBounds } from './bounds.ts'

const codeOf = (body: string): string => JSON.parse(body).error.data.holdfast

/** Signs somebody in; the headers are what their browser sends. */
function signIn(server: TestServer, name: string, role: Role = 'member'): Record<string, string> {
  const token = name.padEnd(43, '_')
  server.sessions.set(token, { ...testCaller(role), personId: name })
  return { cookie: `__Host-holdfast=${token}`, origin: server.origin }
}

/** Services that answer `presence.list` so. */
const presence = (list: () => unknown) => ({ presence: { list } }) as unknown as Services

/** Asks and takes nothing of the answer; resolves when its first bytes are there. */
async function askWithoutReading(server: TestServer, headers: Record<string, string>): Promise<void> {
  const asked = request({
    host: 'localhost',
    port: server.port,
    path: '/trpc/presence.list',
    headers,
    ca: server.tls.ca,
    agent: false,
  })
  asked.on('error', () => {})
  asked.end()
  const [response] = await once(asked, 'response')
  response.pause()
}

test('answers that one person does not take are few, and others are answered', async () => {
  const answerBytes = 5 * 1024 * 1024
  await using server = await startHttp({ services: presence(() => 'x'.repeat(answerBytes)) })
  const [idle, busy] = [signIn(server, 'idle'), signIn(server, 'busy')]
  // The kernel takes the beginning of each, so that some more than two fill the share.
  let held = 0
  for (; held < 10; held++) {
    const asked = await server.call('/trpc/setup.state', { headers: idle })
    if (asked.status === 429) {
      expect(codeOf(asked.body)).toBe('rate-limited')
      break
    }
    await askWithoutReading(server, idle)
  }
  expect(held).toBeGreaterThanOrEqual(2)
  expect(held).toBeLessThan(10)
  const answer = await server.call('/trpc/presence.list', { headers: busy })
  expect([answer.status, answer.body.length > answerBytes]).toEqual([200, true])
})

test('calls of one person that are not answered yet are few, and others go on', async () => {
  let answerAll = () => {}
  const answered = new Promise<void>((resolve) => {
    answerAll = resolve
  })
  await using server = await startHttp({ services: presence(() => answered) })
  const [many, one] = [signIn(server, 'many'), signIn(server, 'one')]
  const batch = (calls: number, headers: Record<string, string>) =>
    server.call(`/trpc/${Array(calls).fill('presence.list').join(',')}?batch=1`, { headers })
  const sent: Promise<{ status: number }>[] = []
  for (let left: number = shares.openCalls.atOnce; left > 0; left -= httpBounds.batchCalls) {
    sent.push(batch(Math.min(left, httpBounds.batchCalls), many))
    while (server.seen.credentials.length < sent.length) await sleep(5)
  }
  const refused = await server.call('/trpc/presence.list', { headers: many })
  expect([refused.status, JSON.parse(refused.body).error.data.retryAfterMs]).toEqual([429, 1000])
  sent.push(batch(1, one))
  answerAll()
  for (const { status } of await Promise.all(sent)) expect(status).toBe(200)
  expect((await server.call('/trpc/presence.list', { headers: many })).status).toBe(200)
})

test('one person at full speed is told to wait, and others are not', async () => {
  const logger = createLogger({ level: 'silent' })
  const budgets = new Budgets({ clock: new TestClock(), logger, factorOf: () => 1 })
  await using server = await startHttp({ budgets })
  // Few enough to stay within `steps`, which would pace them.
  const left = 10
  budgets.spend('calls', 'fast', rates.calls.burst - left)
  const [fast, calm] = [signIn(server, 'fast'), signIn(server, 'calm')]
  const calls = 5
  const path = `/trpc/${Array(calls).fill('presence.list').join(',')}?batch=1`
  let taken = 0
  let answer = await server.call(path, { headers: fast })
  for (; answer.status === 200; answer = await server.call(path, { headers: fast })) taken += calls
  expect(taken).toBeGreaterThanOrEqual(left)
  expect(answer.status).toBe(429)
  expect((await server.call(path, { headers: calm })).status).toBe(200)
})

test('an address without a session is told to wait, while people who are signed in there are served', async () => {
  // The clock stands still: on a busy machine a real one refills the budget faster than these requests use it.
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const left = 50
  budgets.spend('requests', '192.0.2.7', rates.requests.burst - left)
  await using server = await startHttp({
    budgets,
    config: { ...testConfig, maxConnectionsPerAddress: 1000, trustedProxies: ['127.0.0.1'] },
  })
  const agent = new Agent({ keepAlive: true, maxSockets: 1, ca: server.tls.ca, servername: 'localhost' })
  const ask = async (path: string, own: Record<string, string> = {}, method = 'GET') => {
    // Loopback has no budget; the address that a proxy names has one.
    const headers = { ...own, 'x-forwarded-for': '192.0.2.7' }
    const [response] = await once(
      request({ host: '127.0.0.1', port: server.port, method, path, headers, agent }).end(),
      'response',
    )
    response.resume()
    await once(response, 'end')
    return response as IncomingMessage
  }
  let taken = 0
  let answer = await ask('/healthz')
  for (; answer.statusCode === 200; answer = await ask(taken % 2 ? '/healthz' : '/trpc/setup.state')) taken++
  expect(taken).toBeGreaterThanOrEqual(left)
  expect([answer.statusCode, answer.headers.connection]).toEqual([429, 'close'])
  for (const path of ['/trpc/setup.state', '/hooks/a', '/api/v1/auth.me'])
    expect((await ask(path, {}, 'PUT')).statusCode, path).toBe(429)
  const headers = { ...signIn(server, 'ada'), origin: `https://127.0.0.1:${server.port}` }
  expect((await ask('/trpc/presence.list', headers)).statusCode).toBe(200)
  expect((await server.call('/healthz')).status).toBe(200)
  clock.advance(1000)
  expect((await ask('/healthz')).statusCode).toBe(200)
  agent.destroy()
})

/** Begins a request whose body never ends; resolves with the status, if it is answered all the same. */
function beginBody(server: TestServer, path: string, headers: Record<string, string>): Promise<number> {
  const asked = request({
    ...{ host: 'localhost', port: server.port, path, method: 'POST', ca: server.tls.ca, agent: false },
    headers: { 'content-type': 'application/json', 'content-length': '1000000', ...headers },
  })
  asked.on('error', () => {})
  asked.write('{')
  return once(asked, 'response').then(([response]) => response.statusCode)
}

test('regression: bodies of those who have no session take nothing of what there is for all', async () => {
  await using server = await startHttp({ services: presence(() => []) })
  const ada = signIn(server, 'ada')
  for (const path of ['/api/v1/presence.list', '/trpc/auth.logout']) {
    const began = Array.from({ length: 70 }, () => beginBody(server, path, {}))
    expect(new Set(await Promise.all(began))).not.toContain(429)
    const authorization = `Bearer ${'ada'.padEnd(43, '_')}`
    const answer = await server.call('/api/v1/presence.list', {
      method: 'POST',
      headers: { authorization },
      body: '{}',
    })
    expect([path, answer.status]).toEqual([path, 200])
    expect((await server.call('/trpc/presence.list', { headers: ada })).status).toBe(200)
  }
})

test('regression: files of one person that are under way are few, and so is what waits of them in memory', async () => {
  const never = new Promise<never>(() => {})
  const uploads = { begin: () => never, progress: () => never, append: () => never, cancel: () => never }
  const readable = {
    find: () => {
      throw new HoldfastError('not-found', 'There is no such file.')
    },
  }
  await using server = await startHttp({ files: { readable, uploads } })
  const [many, one] = [signIn(server, 'many'), signIn(server, 'one')]
  const type = { 'content-type': 'application/offset+octet-stream', 'upload-length': '6000000' }
  const checked = { 'content-length': '6000000', 'upload-checksum': 'sha1 AAAA' }
  const begin = (count: number, more: Record<string, string> = {}) =>
    Promise.race(
      Array.from({ length: count }, () => beginBody(server, '/files/uploads', { ...many, ...type, ...more })),
    )
  expect(await begin(2, checked)).toBe(429)
  expect(await begin(shares.transfers.atOnce)).toBe(429)
  const fetched = async (headers: Record<string, string>) =>
    (await server.call(`/files/f_${'0'.repeat(20)}`, { headers })).status
  expect([await fetched(many), await fetched(one)]).toEqual([429, 404])
})

test('regression: calls that break off are no faults of the node, and fill no log', async () => {
  const errors: unknown[] = []
  const logger = createLogger({ level: 'silent' })
  logger.error = (...what: unknown[]) => void errors.push(what)
  await using server = await startHttp({ logger, services: presence(() => []) })
  signIn(server, 'ada')
  for (let i = 0; i < 5; i++) {
    const asked = request({
      ...{ host: 'localhost', port: server.port, path: '/api/v1/presence.list', method: 'POST' },
      ...{ ca: server.tls.ca, agent: false },
      headers: {
        ...{ authorization: `Bearer ${'ada'.padEnd(43, '_')}`, 'content-type': 'application/json' },
        ...{ 'content-length': '1000', expect: '100-continue' },
      },
    })
    asked.on('error', () => {})
    asked.flushHeaders()
    await once(asked, 'continue')
    await sleep(10)
    asked.destroy()
  }
  await sleep(100)
  expect(errors).toEqual([])
})

test('regression: a call that is refused before its body has come counts until that is over', async () => {
  await using server = await startHttp({ services: { security: { refused() {} } } as unknown as Services })
  const { cookie, origin } = signIn(server, 'mallory')
  const bodyBytes = limits.httpBodyBytes
  const headers = `Cookie: ${cookie}\r\nOrigin: ${origin}\r\nContent-Type: application/json\r\nContent-Length: ${bodyBytes}`
  const sockets: Socket[] = []
  const begin = async () => {
    const socket = await server.connectTls()
    sockets.push(socket)
    socket.write(
      `POST /trpc/channels.create HTTP/1.1\r\nHost: localhost:${server.port}\r\n${headers}\r\n\r\n{`,
    )
    return String((await once(socket, 'data'))[0]).split(' ')[1]
  }
  const count = shares.receivedBytes.atOnce / bodyBytes
  const statuses = await Promise.all(Array.from({ length: count }, begin))
  expect([...statuses, await begin()]).toEqual([...Array(count).fill('403'), '429'])
  for (const socket of sockets) socket.destroy()
  await expect.poll(begin).toBe('403')
  for (const socket of sockets) socket.destroy()
})
