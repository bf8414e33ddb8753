import { once } from 'node:events'
import type { Socket } from 'node:net'
import { shares } from '@holdfast/api/contract/budgets'
import { afterEach, expect, test } from 'vitest'
import type { WebSocket } from 'ws'
import { browser, closeCode, startHttp, type TestServer, testToken, upgradeStatus } from '../http-fixture.ts'

let open: WebSocket[] = []
afterEach(() => {
  for (const socket of open) socket.terminate()
  open = []
})

function dial(server: TestServer, path: string, headers: Record<string, string> = {}): WebSocket {
  const socket = server.webSocket(path, headers)
  socket.on('error', () => {})
  open.push(socket)
  return socket
}

test('a page of another site gets no WebSocket, with cookie or without', async () => {
  await using server = await startHttp()
  for (const origin of ['https://evil.example', 'null', `http://localhost:${server.port}`]) {
    expect(await upgradeStatus(dial(server, '/client/v1', { ...browser(server), origin })), origin).toBe(403)
    expect(await upgradeStatus(dial(server, '/client/v1', { origin })), origin).toBe(403)
  }
  expect(server.seen.clients).toEqual([])
  expect(server.seen.credentials).toEqual([])
})

test('the gateway gets the cookie of our own pages only', async () => {
  await using server = await startHttp()
  const cookie = { cookie: `__Host-holdfast=${testToken}` }
  const cases: [Record<string, string>, string | null][] = [
    [{ ...cookie, origin: server.origin, 'user-agent': 'Browser/1' }, testToken],
    [cookie, null],
    [{ ...cookie, 'sec-fetch-site': 'same-origin' }, null],
    [{ origin: server.origin }, null],
    [{}, null],
  ]
  for (const [headers, cookieToken] of cases) {
    const socket = dial(server, '/client/v1', headers)
    const [hello] = await once(socket, 'message')
    expect(String(hello)).toBe('hello')
    expect(server.seen.clients.at(-1)?.meta).toMatchObject({
      cookieToken,
      remote: expect.stringMatching(/^(127\.|::1$)/),
    })
  }
  expect(server.seen.clients[0]?.meta.userAgent).toBe('Browser/1')
})

test('a frame over the bound or of broken text closes its own connection only', async () => {
  await using server = await startHttp()
  const other = dial(server, '/client/v1')
  await once(other, 'message')
  const large = dial(server, '/client/v1')
  await once(large, 'message')
  large.send('x'.repeat(shares.openBodyBytes.atOnce + 1))
  expect(await closeCode(large)).toBe(1009)
  const broken = dial(server, '/client/v1')
  await once(broken, 'message')
  broken.send(Buffer.from([0xff, 0xfe]), { binary: false })
  expect(await closeCode(broken)).toBe(1007)
  expect(other.readyState).toBe(other.OPEN)
})

test('a gateway that fails costs one connection', async () => {
  let fail = true
  await using server = await startHttp({
    acceptClient: (socket) => {
      if (fail) throw new Error('no room')
      socket.send('hello')
    },
  })
  expect(await closeCode(dial(server, '/client/v1'))).toBe(1011)
  fail = false
  await once(dial(server, '/client/v1'), 'message')
})

test('a client has a WebSocket at one path only', async () => {
  await using server = await startHttp()
  for (const path of ['/', '/client', '/client/v1/', '/trpc', '/trpc/presence.list', '/healthz']) {
    expect(await upgradeStatus(dial(server, path, browser(server))), path).toBe(404)
  }
})

test('regression: a broken frame ends its connection, on every WebSocket, and not the node', async () => {
  await using server = await startHttp({ acceptEdge: () => {} })
  for (const path of ['/client/v1', '/edge/v1']) {
    const socket = dial(server, path, browser(server))
    expect(await upgradeStatus(socket), path).toBe(101)
    const { _socket: line } = socket as unknown as { _socket: Socket }
    // Reserved bits, and no mask.
    line.write(Buffer.from([0xff, 0x00]))
    expect(await closeCode(socket), path).toBe(1002)
  }
  expect((await server.call('/healthz')).status).toBe(200)
})
