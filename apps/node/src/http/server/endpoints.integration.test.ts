import { X509Certificate } from 'node:crypto'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { Secret } from '../../config/secrets.ts'
import { browser, startHttp, testCaller, testConfig, testToken } from '../http-fixture.ts'

test.each([
  [{ ready: true, reason: null }, null, 200, null],
  [{ ready: true, reason: null, readOnly: 'No quorum.' }, null, 503, 'No quorum.'],
  [{ ready: true, reason: null }, 'The disk is full.', 503, 'The disk is full.'],
  [{ ready: false, reason: 'Starting.' }, null, 503, 'Starting.'],
])('/readyz/writable with %j and the disk refusal %s answers %i', async (state, disk, status, reason) => {
  await using server = await startHttp({ readiness: () => state, diskRefusal: () => disk })
  const answer = await server.call('/readyz/writable')
  expect(answer.status).toBe(status)
  expect(JSON.parse(answer.body)).toEqual({ writable: status === 200, ready: state.ready, reason })
  expect((await server.call('/readyz')).status).toBe(state.ready ? 200 : 503)
})

test('a draining node is ready, but is neither writable nor a target for traffic', async () => {
  let refusal: string | null = null
  await using server = await startHttp({
    readiness: () => ({ ready: true, reason: null, ...(refusal === null && { readOnly: 'No quorum.' }) }),
    trafficRefusal: () => refusal,
  })
  const statuses = () =>
    Promise.all(
      ['', '/traffic', '/writable'].map(async (path) => (await server.call(`/readyz${path}`)).status),
    )
  expect(await statuses()).toEqual([200, 200, 503])
  refusal = 'the node is shutting down'
  expect(await statuses()).toEqual([200, 503, 503])
  expect(JSON.parse((await server.call('/readyz/traffic')).body)).toEqual({ traffic: false, reason: refusal })
})

test('health, readiness, well-known and the CA certificate', async () => {
  let reason: string | null = 'The log has not caught up.'
  await using server = await startHttp({ readiness: () => ({ ready: reason === null, reason }) })
  expect(await server.call('/healthz')).toMatchObject({ status: 200, body: 'ok\n' })
  const notReady = await server.call('/readyz')
  expect(notReady.status).toBe(503)
  expect(JSON.parse(notReady.body)).toEqual({ ready: false, reason })
  reason = null
  expect((await server.call('/readyz')).status).toBe(200)
  const wellKnown = await server.call('/.well-known/holdfast')
  expect(wellKnown.headers['content-type']).toBe('application/json')
  expect(JSON.parse(wellKnown.body)).toEqual({ facility: 'Test' })
  const ca = await server.call('/ca.pem')
  expect(ca.headers['content-type']).toBe('application/x-pem-file')
  expect(new X509Certificate(ca.body).ca).toBe(true)
})

test('every answer carries the security headers', async () => {
  await using server = await startHttp()
  for (const path of [
    '/',
    '/healthz',
    '/ca.pem',
    '/nothing',
    '/trpc/setup.state',
    '/trpc/no.such',
    '/client/v1',
  ]) {
    const { headers } = await server.call(path)
    expect(headers, path).toMatchObject({
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'no-referrer',
      'cross-origin-opener-policy': 'same-origin',
      'cross-origin-resource-policy': path === '/healthz' ? 'cross-origin' : 'same-origin',
      'cache-control': 'no-store',
    })
    expect(headers['content-security-policy'], path).toMatch(/^default-src 'none'/)
    expect(headers['permissions-policy'], path).toContain('camera=()')
    expect(headers, path).not.toHaveProperty('strict-transport-security')
    expect(headers, path).not.toHaveProperty('access-control-allow-origin')
    expect(headers, path).not.toHaveProperty('x-powered-by')
  }
})

test('regression: names in the domain of the facility get HSTS, and others stay a way to its CA', async () => {
  await using server = await startHttp()
  const of = async (host: string) => {
    const socket = await server.connectTls()
    socket.write(`GET /healthz HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`)
    return /^Strict-Transport-Security: (.*)\r$/m.exec(await text(socket))?.[1]
  }
  for (const host of ['node1.test.internal', 'Node1.Test.Internal:7443'])
    expect(await of(host)).toBe('max-age=31536000')
  for (const host of ['localhost:7443', '10.0.0.1', 'node1.local', 'latest.internal'])
    expect(await of(host)).toBeUndefined()
})

test('HSTS is sent for every name when it is set', async () => {
  await using server = await startHttp({ config: { ...testConfig, hstsSeconds: 600 } })
  expect((await server.call('/healthz')).headers['strict-transport-security']).toBe('max-age=600')
})

test('other methods are refused and the possible ones named', async () => {
  await using server = await startHttp()
  for (const path of ['/healthz', '/ca.pem', '/', '/metrics']) {
    for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS', 'TRACE', 'PATCH']) {
      const answer = await server.call(path, { method })
      expect(answer.status, `${method} ${path}`).toBe(405)
      expect(answer.headers.allow).toBe('GET, HEAD')
    }
  }
  const head = await server.call('/healthz', { method: 'HEAD' })
  expect(head).toMatchObject({ status: 200, body: '' })
  expect(head.headers['content-length']).toBe('3')
  expect((await server.call('/trpc/auth.login', { method: 'PUT' })).headers.allow).toBe('GET, HEAD, POST')
  expect((await server.call('/client/v1')).status).toBe(426)
})

test('regression: programs on the same machine, which a proxy makes of everybody, get no metrics', async () => {
  await using server = await startHttp({ metricsToken: null })
  expect((await server.call('/metrics')).status).toBe(401)
  const { headers, body } = await server.call('/metrics', { headers: browser(server) })
  expect(headers['content-type']).toBe('text/plain; version=0.0.4; charset=utf-8')
  expect(body).toContain('holdfast_test 1\n')
  expect(body).toMatch(/^holdfast_http_connections 1$/m)
})

test('metrics are for the token and for people who may see the overview', async () => {
  await using server = await startHttp({ metricsToken: new Secret('scrape-me') })
  const status = async (headers: Record<string, string>) =>
    (await server.call('/metrics', { headers })).status
  expect(await status({})).toBe(401)
  expect(await status({ authorization: 'Bearer wrong' })).toBe(401)
  expect(await status({ authorization: 'Bearer scrape-me' })).toBe(200)
  expect(await status(browser(server))).toBe(200)
  expect(await status({ ...browser(server), origin: 'https://elsewhere' })).toBe(401)
  server.sessions.set(testToken, testCaller('member'))
  expect(await status(browser(server))).toBe(401)
})

test('a failure of the node is answered without its details', async () => {
  await using server = await startHttp({
    wellKnown: () => {
      throw new Error('secret path /var/lib/x')
    },
  })
  const answer = await server.call('/.well-known/holdfast')
  expect(answer.status).toBe(500)
  expect(answer.body).not.toContain('/var/lib')
  expect((await server.call('/healthz')).status).toBe(200)
})

test('while clients are kept out no call reaches a service, the gateway refuses by itself, and everything else answers', async () => {
  let closed: string | null = 'This node is testing a new version.'
  const readiness = () => ({ ready: closed === null, reason: closed, onTrial: closed !== null })
  await using server = await startHttp({ closed: () => closed, readiness })
  const login = () => server.mutate('auth.login', { name: 'ada', password: 'a long enough one' })
  const refused = await login()
  expect([refused.status, server.seen.logins]).toEqual([503, 0])
  expect(refused.body).toContain('This node is testing a new version.')
  // By this a client knows that nothing was done, and asks another node.
  expect(JSON.parse(refused.body).error.data.retryAfterMs).toBeGreaterThan(0)
  expect(JSON.parse((await server.call('/readyz')).body)).toMatchObject({ ready: false, onTrial: true })
  expect((await server.call('/healthz')).status).toBe(200)
  closed = null
  expect((await login()).status).toBe(200)
})
