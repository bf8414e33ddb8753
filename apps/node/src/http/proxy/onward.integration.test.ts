/** What is answered at home or in another process is admitted first. These tests count what arrives there. */
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { rates, shares } from '@holdfast/api/contract/budgets'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createLogger } from '../../platform/logger.ts'
import { Budgets } from '../../services/messaging/budgets/budgets.ts'
import { LinkQuota, maxInFlight } from '../../services/messaging/budgets/link-quota.ts'
import { TestClock } from '../../trust/clock-fixture.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { startHttp, testConfig, testToken } from '../http-fixture.ts'
import { CoreRequests } from './core-requests.ts'
import { ServiceRequests } from './service-requests.ts'

const json = { 'content-type': 'application/json' }
const stranger = { ...json, 'x-forwarded-for': '10.0.0.9' }
const madeUp = { ...stranger, authorization: `Bearer ${'X'.repeat(43)}` }
const member = { ...stranger, authorization: `Bearer ${testToken}` }
const overBound = 'a'.repeat(shares.openBodyBytes.atOnce + 1)
const lengths: Record<string, string>[] = [
  { 'content-length': String(overBound.length) },
  { 'transfer-encoding': 'chunked' },
]

/** A server that hands everything on, and what has arrived behind it. */
async function start(to: 'home' | 'another process', overrides: Partial<HttpDependencies> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-onward-'))
  const socketPath = join(folder, 'there.sock')
  const there = { paths: [] as string[], held: null as ServerResponse[] | null }
  const answering = createServer((request, response) => {
    there.paths.push(request.url ?? '')
    request.resume().once('end', () => there.held?.push(response) ?? response.end('{}'))
  })
  await once(answering.listen(socketPath), 'listening')
  const logger = createLogger({ level: 'silent' })
  const budgets = new Budgets({ clock: new TestClock(), logger, factorOf: () => 1 })
  const core = new CoreRequests({
    connect: () => connect(socketPath),
    quota: new LinkQuota({ budgets, countsAddresses: true, capBytes: () => null }),
    isOpen: () => true,
    whenSilent: () => () => {},
    onSignIn: null,
  })
  const others = new ServiceRequests({
    services: new Map([
      ['auth', 'auth'],
      ['messages', 'messaging'],
      ['files', 'files'],
    ]),
    processes: { others: ['auth', 'messaging', 'files', 'ui'], reach: async () => socketPath },
  })
  const server = await startHttp({
    ...(to === 'home' ? { remoteCore: core } : { others }),
    ...{ budgets, logger, ...overrides },
    config: { ...testConfig, trustedProxies: ['127.0.0.1', '::1'], maxConnectionsPerAddress: 1000 },
  })
  onTestFinished(async () => {
    answering.close().closeAllConnections()
    await server[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true })
  })
  const post = async (path: string, headers: Record<string, string>, body = '{}') =>
    (await server.call(path, { method: 'POST', headers, body })).status
  return { server, there, budgets, logger, post }
}

describe.each(['home', 'another process'] as const)('what is handed on to %s', (to) => {
  test('regression: has a few KB without a good session, whether its length is told or not', async () => {
    const { server, there, post } = await start(to)
    for (const who of [stranger, madeUp])
      for (const length of lengths) {
        const headers = { ...who, ...length }
        expect(await post('/trpc/auth.login', headers, overBound)).toBeOneOf([401, 413])
        expect(await post('/a/page', headers, overBound)).toBe(405)
        expect(await post('/a-topic', headers, overBound)).toBeOneOf([401, 403])
        expect((await server.call('/a-page', { headers, body: overBound })).status).toBe(413)
        expect((await server.call('/trpc/auth.login', { headers, body: overBound })).status).toBe(413)
      }
    expect(there.paths).toEqual([])
    expect(await post('/trpc/auth.login', madeUp, overBound.slice(1))).toBe(200)
    expect(await post('/trpc/messages.post', member, overBound)).toBe(200)
    expect(there.paths).toHaveLength(2)
  })

  test('regression: is nothing that needs a session and has none', async () => {
    const { server, there, post } = await start(to)
    const paths = ['/trpc/messages.post', '/api/v1/messages.post', '/hooks/ops', '/files/uploads']
    for (const who of [stranger, madeUp]) {
      for (const path of paths) expect(await post(path, who), path).toBe(401)
      expect((await server.call('/backups/b', { headers: who })).status).toBe(401)
    }
    expect(there.paths).toEqual([])
  })

  test('regression: uses the budget of its address, or of its person', async () => {
    const { there, budgets, post } = await start(to)
    budgets.spend('requests', '10.0.0.9', rates.requests.burst - 2)
    const statuses = []
    for (let i = 0; i < 5; i++) statuses.push(await post('/trpc/auth.login', madeUp))
    expect(statuses).toEqual([200, 200, 200, 429, 429])
    expect(await post('/trpc/messages.post', member)).toBe(200)
    budgets.spend('calls', 'p_00000000000000000001', rates.calls.burst)
    expect(await post('/api/v1/messages.post', member)).toBe(429)
    budgets.hold('transfers', 'p_00000000000000000001', shares.transfers.atOnce)
    expect(await post('/files/uploads', { ...member, 'x-forwarded-for': '10.0.0.8' })).toBe(429)
    expect(there.paths).toHaveLength(4)
  })

  test('is no fault in the log when a stranger leaves in the middle of the body', async () => {
    const { server, there, logger } = await start(to)
    const error = vi.spyOn(logger, 'error')
    for (const line of ['POST /trpc/auth.login', 'GET /a-page']) {
      const client = await server.connectTls()
      client.write(
        `${line} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9\r\nExpect: 100-continue\r\n\r\n{`,
      )
      await once(client, 'data')
      client.destroy()
    }
    await server[Symbol.asyncDispose]()
    expect([there.paths, error.mock.calls]).toEqual([[], []])
  })
})

test('regression: an address has few requests on their way home, also when it leaves at once, and holds up nobody else', async () => {
  const { server, there, post } = await start('home')
  there.held = []
  for (let i = 0; i < 3 * maxInFlight.perAddress; i++) {
    const client = await server.connectTls()
    client.write('GET /a-page HTTP/1.1\r\nHost: x\r\nX-Forwarded-For: 10.0.0.9\r\n\r\n')
    await expect.poll(() => there.held?.length).toBe(Math.min(i + 1, maxInFlight.perAddress))
    client.destroy()
  }
  there.held = null
  expect(await post('/trpc/messages.post', member)).toBe(200)
  expect(await post('/trpc/auth.login', { ...stranger, 'x-forwarded-for': '10.0.0.8' })).toBe(200)
  expect(there.paths.filter((path) => path === '/a-page')).toHaveLength(maxInFlight.perAddress)
})

test('a token without the proof of its device goes home for the audit log, with the few KB of a stranger', async () => {
  const authenticate = () => Promise.reject(new HoldfastError('proof-invalid', 'No proof.'))
  const { there, post } = await start('home', { authenticate })
  const paths = ['/trpc/messages.post', '/api/v1/messages.post', '/hooks/ops', '/files/uploads']
  for (const path of paths) {
    expect(await post(path, member, overBound), path).toBeOneOf([401, 413])
    await post(path, member)
  }
  expect(there.paths).toEqual(paths)
})
