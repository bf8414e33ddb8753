/** Many connections of one address, which a proxy on loopback names. */
import { once } from 'node:events'
import { connect as connectTcp } from 'node:net'
import { connect, type TLSSocket } from 'node:tls'
import { shares } from '@holdfast/api/contract/budgets'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { startNode, type TestNode } from '../../../test/harness.ts'
import { Daemon } from '../../../test/node-process.ts'
import { sharedNode } from '../../../test/shared-facility.ts'

const { atOnce } = shares.openConnections
/** PROXY protocol, version 2: from 10.1.2.3. Each test counts up the last byte, to have an address of its own. */
const fromAfar = Buffer.from('0d0a0d0a000d0a515549540a2111000c0a0102030101010130391d13', 'hex')
const lastAddressByte = 19
beforeEach(() => void fromAfar.writeUInt8(fromAfar.readUInt8(lastAddressByte) + 1, lastAddressByte))

const head = (line: string, ...headers: string[]): string =>
  [`${line} HTTP/1.1`, 'Host: localhost', ...headers, '', ''].join('\r\n')

const post = (bytes: number, ...headers: string[]): string =>
  head('POST /trpc/auth.login', 'Content-Type: application/json', `Content-Length: ${bytes}`, ...headers)

const shared = sharedNode({ flags: ['--trusted-proxies', '127.0.0.1'] })

function open({ port, ca }: TestNode): TLSSocket {
  const raw = connectTcp(port, '127.0.0.1')
  raw.write(fromAfar)
  const socket = connect({ socket: raw, ca, servername: 'localhost' }).on('error', () => {})
  onTestFinished(() => void socket.destroy())
  return socket
}

async function ask(socket: TLSSocket, text: string | Buffer): Promise<string> {
  socket.write(text)
  return String((await once(socket, 'data'))[0])
}

async function waited(node: TestNode): Promise<number> {
  return Number(/exceeded_total\{budget="openConnections"\} (\d+)/.exec(await node.metrics(node.owner))?.[1])
}

test('regression: of many connections without a session few are read at a time, and the others have their turn', async () => {
  const { node } = shared
  const before = await waited(node)
  const first = Array.from({ length: atOnce }, () => open(node))
  // A body that is still to come keeps them in use.
  await Promise.all(first.map((socket) => ask(socket, post(2, 'Expect: 100-continue'))))
  const late = Array.from({ length: 20 }, () => open(node))
  let read = 0
  for (const socket of late) socket.once('secureConnect', () => read++)
  const answers = Promise.all(late.map((socket) => ask(socket, post(1_000_000) + 'x'.repeat(600_000))))
  await expect.poll(() => waited(node)).toBe(before + late.length)
  expect(read).toBe(0)
  // Now they are idle, and are closed for those that wait.
  await Promise.all(first.map((socket) => ask(socket, '{}')))
  expect((await answers).map((answer) => answer.split(' ')[1])).toEqual(late.map(() => '413'))
})

const upgrade = head(
  'GET /client/v1',
  ...['Upgrade: websocket', 'Connection: Upgrade', 'Sec-WebSocket-Version: 13'],
  'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
)

async function signInClient(node: TestNode, token: string): Promise<void> {
  const auth = Buffer.from(JSON.stringify({ t: 'auth', token }))
  const client = open(node)
  let heard = ''
  client.on('data', (chunk) => {
    heard += chunk
  })
  await ask(client, upgrade)
  client.write(Buffer.concat([Buffer.from([0x81, 0x80 + auth.length, 0, 0, 0, 0]), auth]))
  await expect.poll(() => heard).toContain('"ready"')
}

test('connections on which somebody has signed in leave their address its share', async () => {
  const { node } = shared
  const before = await waited(node)
  const { token } = node.owner
  await signInClient(node, token)
  for (const path of ['/trpc/auth.me', '/files/none'])
    await ask(open(node), head(`GET ${path}`, `Authorization: Bearer ${token}`))
  await Promise.all(Array.from({ length: atOnce }, () => ask(open(node), head('GET /healthz'))))
  expect(await waited(node)).toBe(before)
})

test('so do clients that have signed in at another process', async () => {
  const env = { HOLDFAST_SERVICES: 'log,auth,audit' }
  await using node = await startNode({ flags: ['--trusted-proxies', '127.0.0.1'], env })
  const messaging = new Daemon(node.dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'messaging' } })
  await using _ = { [Symbol.asyncDispose]: async () => void (await messaging.end('SIGKILL')) }
  await messaging.started()
  await signInClient(node, node.owner.token)
  await Promise.all(Array.from({ length: atOnce }, () => ask(open(node), head('GET /healthz'))))
  expect(await waited(node)).toBe(0)
})
