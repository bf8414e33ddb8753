import { generateKeyPairSync } from 'node:crypto'
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { deviceKeyOf, importPrivateJwk } from '@holdfast/api/client/device-key'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { JWK } from 'jose'
import { expect, test } from 'vitest'
import { prover } from '../../trust/relay-proof.ts'
import { asScraper, startHttp, type TestServer, testConfig, testToken } from '../http-fixture.ts'
import { httpBounds } from '../limits/bounds.ts'
import { helloBytes, provenHeader } from './proxy-header.ts'
import { readStart } from './read-start.ts'

const seen: string[] = []
const behind = (trustedProxies: string[], relayKeys: string[] = []) =>
  startHttp({
    relayKeys: () => relayKeys,
    config: { ...testConfig, trustedProxies },
    authenticate: async (_, { remote }) => {
      seen.push(remote)
      throw new HoldfastError('session-ended', 'Your session has ended.')
    },
  })

/** What a proxy says before the client's first byte (PROXY protocol, version 2). */
function head(address: readonly number[], command = 0x21): Buffer {
  const ports = [0x30, 0x39, 0x1d, 0x13]
  const body = Buffer.from([...address, ...address.map(() => 1), ...ports])
  const start = Buffer.from('0d0a0d0a000d0a515549540a', 'hex')
  const family = address.length === 4 ? 0x11 : 0x21
  return Buffer.concat([start, Buffer.from([command, family, 0, body.length]), body])
}

/** Asks over TLS after these bytes, cut into pieces. @returns the address that the node takes for the client's */
async function addressSeen(
  server: TestServer,
  before: readonly Buffer[],
  headers = '',
): Promise<string | undefined> {
  const known = seen.length
  const socket = connectTcp(server.port, '127.0.0.1')
  // What is garbage to the node ends the connection before TLS begins here.
  const closed = new Promise((resolve) => socket.on('error', () => {}).on('close', resolve))
  for (const piece of before) {
    socket.write(piece)
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
  const tls = connectTls({ socket, ca: server.tls.ca, servername: 'localhost' })
  tls.write(
    `GET /trpc/auth.me HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ${testToken}\r\n${headers}Connection: close\r\n\r\n`,
  )
  tls.resume()
  tls.on('error', () => {})
  await closed
  return seen[known]
}

test('a listed proxy says whose connection it hands on, in whatever pieces it comes', async () => {
  await using server = await behind(['127.0.0.0/8'])
  const told = head([10, 1, 2, 3])
  expect(await addressSeen(server, [told])).toBe('10.1.2.3')
  expect(await addressSeen(server, [told.subarray(0, 5), told.subarray(5, 20), told.subarray(20)])).toBe(
    '10.1.2.3',
  )
  const six = [0xfd, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2]
  expect(await addressSeen(server, [head(six)])).toBe('fd00::2')
  // Its own health check, and a client without a proxy.
  expect(await addressSeen(server, [head([10, 1, 2, 3], 0x20)])).toBe('127.0.0.1')
  expect(await addressSeen(server, [])).toBe('127.0.0.1')
})

test('regression: the version 1 header that nginx sends names the client', async () => {
  await using server = await behind(['127.0.0.0/8'])
  const seenAfter = (...pieces: string[]) =>
    addressSeen(
      server,
      pieces.map((piece) => Buffer.from(piece)),
    )
  expect(await seenAfter('PRO', 'XY TCP4 10.1.2.3 10.0.0.1 51234 443\r', '\n')).toBe('10.1.2.3')
  expect(await seenAfter('PROXY UNKNOWN\r\n')).toBe('127.0.0.1')
  expect(await seenAfter(`PROXY ${'x'.repeat(200)}`)).toBeUndefined()
})

test('of the addresses that a request passed, the nearest counts that is no proxy', async () => {
  await using server = await behind(['127.0.0.1', '10.9.0.0/16'])
  const told = (chain: string) => addressSeen(server, [], `X-Forwarded-For: ${chain}\r\n`)
  expect(await told('6.6.6.6, 192.168.7.7, 10.9.1.1')).toBe('192.168.7.7')
  expect(await told('no address')).toBe('127.0.0.1')
  expect(await told('127.0.0.2')).toBe('127.0.0.1')
})

test('who is not listed is not believed', async () => {
  await using server = await behind(['10.9.0.0/16'])
  expect(await addressSeen(server, [], 'X-Forwarded-For: 10.1.2.3\r\n')).toBe('127.0.0.1')
  // For TLS these bytes are garbage.
  expect(await addressSeen(server, [head([10, 1, 2, 3])])).toBeUndefined()
})

test('whose connection a proxy hands on, speaks for nobody else', async () => {
  await using server = await behind(['127.0.0.1'])
  const claim = 'X-Forwarded-For: 6.6.6.6\r\n'
  expect(await addressSeen(server, [head([10, 1, 2, 3])], claim)).toBe('10.1.2.3')
  // It would be this machine, which may do more.
  expect(await addressSeen(server, [head([127, 0, 0, 9])])).toBe('127.0.0.1')
})

/** A key as that of a relay, and by what home knows it. */
async function newRelayKey() {
  const jwk = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ format: 'jwk' })
  const { thumbprint } = await deviceKeyOf(await importPrivateJwk(jwk as JWK))
  return { thumbprint, prove: prover(jwk) }
}

/** What a relay hands on: the client's first bytes behind a header about them. */
async function relayTo(core: { port: number; host: string }, headerFor: (received: Buffer) => Buffer) {
  const server = createServer({ pauseOnConnect: true }, (client) => {
    const isEnough = (received: Buffer) => received.length >= helloBytes(received)
    readStart(client, { timeoutMs: 5000, isEnough }, (received) => {
      const node = connectTcp(core, () => node.write(Buffer.concat([headerFor(received), received])))
      for (const [from, to] of [
        [client, node],
        [node, client],
      ] as const)
        from
          .on('error', () => {})
          .once('close', () => to.destroy())
          .pipe(to)
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => void server.close(),
  }
}

test('a relay proves whose connection it hands on, from whatever address it comes', async () => {
  const { thumbprint, prove } = await newRelayKey()
  await using server = await behind([], [thumbprint])
  for (const host of ['127.0.0.1', '::1'])
    for (const from of ['10.1.2.3', 'fd00::2']) {
      const client = { from, to: from, fromPort: 4711, toPort: 7443 }
      await using relay = await relayTo({ port: server.port, host }, (received) =>
        provenHeader(client, received, prove),
      )
      expect(await addressSeen({ ...server, port: relay.port }, [])).toBe(from)
    }
  // Its clients name no other address.
  expect(await addressSeen(server, [], 'X-Forwarded-For: 6.6.6.6\r\n')).toBe('127.0.0.1')
})

test('a header without the proof of a relay speaks for nobody', async () => {
  const [known, foreign] = [await newRelayKey(), await newRelayKey()]
  await using server = await behind([], [known.thumbprint])
  const client = { from: '10.1.2.3', to: '10.0.0.1', fromPort: 4711, toPort: 7443 }
  expect(await addressSeen(server, [head([10, 1, 2, 3])])).toBe('127.0.0.1')
  const core = { port: server.port, host: '127.0.0.1' }
  await using stranger = await relayTo(core, (received) => provenHeader(client, received, foreign.prove))
  expect(await addressSeen({ ...server, port: stranger.port }, [])).toBe('127.0.0.1')
  await using liar = await relayTo(core, (received) => {
    const header = provenHeader(client, received, known.prove)
    header[16] = 11
    return header
  })
  expect(await addressSeen({ ...server, port: liar.port }, [])).toBe('127.0.0.1')
  // What was heard on the way is good for no other connection.
  let heard: Buffer = Buffer.alloc(0)
  await using relay = await relayTo(core, (received) => {
    heard = provenHeader(client, received, known.prove)
    return heard
  })
  expect(await addressSeen({ ...server, port: relay.port }, [])).toBe('10.1.2.3')
  expect(await addressSeen(server, [heard])).toBe('127.0.0.1')
})

test('regression: a connection that is reset after its first bytes, while it waits for its handshake, ends no process', async () => {
  await using server = await behind(['127.0.0.0/8'])
  const sockets = Array.from({ length: httpBounds.handshakesPerAddress + 1 }, () =>
    connectTcp(server.port, '127.0.0.1'),
  )
  for (const socket of sockets) socket.write(head([10, 1, 2, 3]))
  const expectOpen = (others: number) =>
    expect
      .poll(async () => (await server.call('/metrics', asScraper)).body)
      .toContain(`holdfast_http_connections ${others + 1}\n`)
  await expectOpen(sockets.length)
  for (const socket of sockets) socket.resetAndDestroy()
  await expectOpen(0)
})
