/** What somebody sends at full speed beside the calls and messages that budgets count. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import type { Services } from '@holdfast/api/contract/services'
import { expect, onTestFinished, test, vi } from 'vitest'
import { asScraper, readAll, startHttp, type TestServer, testToken } from '../http-fixture.ts'
import { httpBounds } from './bounds.ts'

const floodBytes = 4 * 1024 ** 2
const littleBytes = 512 * 1024

const head = (line: string, ...headers: string[]): string =>
  [`${line} HTTP/1.1`, 'Host: localhost', ...headers, '', ''].join('\r\n')

interface Flood {
  start: string
  /** What follows again and again. */
  again: string | number[]
}

/** Sends each on a connection of its own until that ends; gives the names of those of which the node read much, or that got no answer. */
async function unbounded(server: TestServer, floods: Record<string, Flood>): Promise<string[]> {
  const accepted = new Map<number | undefined, Socket>()
  const note = (message: unknown) => {
    const { socket } = message as { socket: Socket }
    accepted.set(socket.remotePort, socket)
  }
  subscribe('net.server.socket', note)
  onTestFinished(() => void unsubscribe('net.server.socket', note))
  const names = Object.entries(floods).map(async ([name, { start, again }]) => {
    const socket = await server.connectTls()
    const there = accepted.get(socket.localPort)!
    const answer = readAll(socket)
    socket.write(start)
    await once(socket, 'data')
    socket.end(Buffer.alloc(floodBytes, Buffer.from(again)))
    return (await answer).startsWith('HTTP/1.1 ') && there.bytesRead < littleBytes ? [] : [name]
  })
  return (await Promise.all(names)).flat()
}

test('regression: of a stranger’s body little is read, wherever it is sent', async () => {
  await using server = await startHttp()
  const paths = ['/healthz', '/nowhere', '/trpc/auth.login', '/api/v1/auth.me', '/hooks/a', '/files/uploads']
  const lines = paths.flatMap((path) => ['GET', 'POST', 'PUT'].map((method) => `${method} ${path}`))
  const floods = lines.flatMap((line) =>
    // Node treats a body differently once it has gathered 64 KB of it.
    [0, 100_000].map((early) => {
      const start = head(line, 'Content-Type: application/json', `Content-Length: ${early + floodBytes}`)
      return [`${line} ${early}`, { start: start + 'x'.repeat(early), again: 'x' }]
    }),
  )
  expect(await unbounded(server, Object.fromEntries(floods))).toEqual([])
})

test('regression: floods of pings, pongs, fragments and broken frames end their connection', async () => {
  await using server = await startHttp()
  const start = head(
    'GET /client/v1',
    ...['Upgrade: websocket', 'Connection: Upgrade', 'Sec-WebSocket-Version: 13'],
    'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
  )
  const empty = (first: number) => [first, 0x80, 0, 0, 0, 0]
  const fragments = Array.from({ length: 10_000 }, () => empty(0)).flat()
  const floods = {
    pings: { start, again: empty(0x89) },
    pongs: { start, again: empty(0x8a) },
    fragments: { start, again: [...empty(0x01), ...fragments, ...empty(0x80)] },
    broken: { start, again: [0xff] },
  }
  expect(await unbounded(server, floods)).toEqual([])
})

test('regression: a connection whose upgrade or request is refused ends, though its client never closes it', async () => {
  await using server = await startHttp()
  for (const text of [head('GET /nowhere', 'Upgrade: websocket', 'Connection: Upgrade'), 'junk\r\n\r\n']) {
    const socket = await server.connectTls()
    onTestFinished(() => void socket.destroy())
    socket.allowHalfOpen = true
    socket.write(text)
    await once(socket, 'data')
  }
  const metrics = async () => (await server.call('/metrics', asScraper)).body
  await expect.poll(metrics, { interval: 250 }).toContain('holdfast_http_connections 1\n')
})

test('a ping is answered, and a few requests in a row are, in their order', async () => {
  await using server = await startHttp()
  const client = server.webSocket('/client/v1')
  await once(client, 'open')
  client.ping('there?')
  expect(String((await once(client, 'pong'))[0])).toBe('there?')
  client.terminate()
  const socket = await server.connectTls()
  socket.write(head('GET /healthz') + head('PUT /healthz') + head('GET /client/v1', 'Connection: close'))
  expect((await readAll(socket)).match(/(?<=HTTP\/1\.1 )\d+/g)).toEqual(['200', '405', '426'])
})

test('regression: of many calls in a row on one connection at most the first is carried out', async () => {
  const list = vi.fn(() => [])
  await using server = await startHttp({ services: { presence: { list } } as unknown as Services })
  const call = (...more: string[]) =>
    head('GET /trpc/presence.list', `Authorization: Bearer ${testToken}`, ...more)
  const socket = await server.connectTls()
  socket.write(call().repeat(50) + call('Connection: close'))
  await readAll(socket)
  expect(list.mock.calls.length).toBeLessThanOrEqual(1)
})

/** Sends this on a connection until that ends; gives the requests that the node made of it. */
async function parsed(server: TestServer, text: string): Promise<IncomingMessage[]> {
  const requests: IncomingMessage[] = []
  const note = (message: unknown) => requests.push((message as { request: IncomingMessage }).request)
  subscribe('http.server.request.start', note)
  const socket = await server.connectTls()
  socket.end(text)
  await readAll(socket)
  unsubscribe('http.server.request.start', note)
  return requests
}

test.each([
  ['small ones', head('GET /healthz'), httpBounds.pipelinedRequests + 2],
  ['without a host', 'GET / HTTP/1.1\r\n\r\n', httpBounds.pipelinedRequests + 2],
  ['with an expectation', head('GET /healthz', 'Expect: nothing'), httpBounds.pipelinedRequests + 2],
  ['with long headers', head('GET /healthz', `X-Long: ${'x'.repeat(15_000)}`), 3],
  ['with bodies', head('GET /healthz', 'Content-Length: 15000') + 'x'.repeat(15_000), 3],
])('regression: of requests in a row, %s, few are parsed', async (_, again, most) => {
  const never = { presence: { list: () => new Promise(() => {}) } }
  await using server = await startHttp({ services: never as unknown as Services })
  const first = head('GET /trpc/presence.list', `Authorization: Bearer ${testToken}`)
  const requests = await parsed(server, first + again.repeat(200_000 / again.length))
  expect(requests.length).toBeLessThanOrEqual(most)
})

test('a request without a host is refused', async () => {
  await using server = await startHttp()
  const socket = await server.connectTls()
  socket.write('GET /healthz HTTP/1.1\r\n\r\n')
  expect(await readAll(socket)).toMatch(/^HTTP\/1\.1 400 /)
})

const chunkedLogin = (...headers: string[]): string =>
  head('POST /trpc/auth.login', 'Content-Type: application/json', 'Transfer-Encoding: chunked', ...headers)

const chunksOf = (text: string, bytes: number): string[] =>
  [...(text.match(new RegExp(`.{1,${bytes}}`, 'g')) ?? []), ''].map(
    (part) => `${part.length.toString(16)}\r\n${part}\r\n`,
  )

test('regression: a body in tiny chunks is cut; a short one is taken, and a long one in small chunks', async () => {
  await using server = await startHttp()
  const statusOf = async (bodyBytes: number, chunkBytes: number) => {
    const body = JSON.stringify({ name: 'ada', password: 'correct-horse' }).padStart(bodyBytes)
    const socket = await server.connectTls()
    const answer = readAll(socket)
    socket.write(chunkedLogin(`Authorization: Bearer ${testToken}`, 'Connection: close'))
    // Node joins the chunks of one TLS record, so each gets its own.
    for (const chunk of chunksOf(body, chunkBytes))
      if (socket.writable) await new Promise((written) => socket.write(chunk, written))
    return (await answer).split(' ')[1] ?? 'cut'
  }
  const statuses = [await statusOf(100_000, 1), await statusOf(1000, 1), await statusOf(500_000, 20)]
  expect(statuses).toEqual(['cut', '200', '200'])
})

test('regression: of a stranger’s body without a length little is read', async () => {
  await using server = await startHttp()
  const start = `${chunkedLogin()}${(2 * floodBytes).toString(16)}\r\n${'x'.repeat(floodBytes)}`
  expect(await unbounded(server, { chunked: { start, again: 'x' } })).toEqual([])
})
