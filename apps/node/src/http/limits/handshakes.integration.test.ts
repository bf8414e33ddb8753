import { once } from 'node:events'
import { createServer } from 'node:https'
import { type AddressInfo, connect as connectTcp, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { makeTls, startHttp, testConfig } from '../http-fixture.ts'
import { httpBounds } from './bounds.ts'
import { Handshakes } from './handshakes.ts'

function clientHello(): Promise<Buffer> {
  return new Promise((resolve) => {
    const client = connectTls({ socket: new Duplex({ read() {}, write: resolve }), servername: 'localhost' })
    onTestFinished(() => void client.destroy())
  })
}

function open(port: number): Socket {
  const socket = connectTcp(port, '127.0.0.1').on('error', () => {})
  onTestFinished(() => void socket.destroy())
  return socket.resume()
}

test('no handshake is spent on a client that closed after its ClientHello', async () => {
  const { key, cert, ca } = await makeTls()
  let handshakes = 0
  const SNICallback = (_: string, answer: (error: null) => void) => {
    handshakes += 1
    answer(null)
  }
  const server = createServer({ key, cert, SNICallback })
  onTestFinished(() => void server.close())
  const held: (() => void)[] = []
  Handshakes.lead(server, testConfig, (_, goOn) => held.push(goOn))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const hello = await clientHello()
  const gone = Array.from({ length: 20 }, () => open(port).end(hello))
  await Promise.all(gone.map((socket) => once(socket, 'finish')))
  const patient = connectTls({ socket: open(port).pause(), ca, servername: 'localhost' })
  await expect.poll(() => held.length).toBe(gone.length + 1)
  for (const goOn of held) goOn()
  await Promise.all([once(patient, 'secureConnect'), ...gone.map((socket) => once(socket, 'close'))])
  expect(handshakes).toBe(1)
})

test('silent, trickling and stalled connections do not lock out a client of the same address', async () => {
  const never = { headersTimeoutMs: 600_000, requestTimeoutMs: 600_000 }
  await using server = await startHttp({ config: { ...testConfig, ...never } })
  const hello = await clientHello()
  const slow = [Buffer.alloc(0), hello.subarray(0, 20), hello].map((bytes) =>
    Array.from({ length: httpBounds.handshakesPerSharedAddress + 1 }, () => {
      const socket = open(server.port)
      socket.write(bytes)
      return socket
    }),
  )
  await Promise.all(slow[2]!.map((socket) => once(socket, 'data')))
  expect((await server.call('/readyz')).status).toBe(200)
  expect(slow.flat().filter(({ destroyed }) => destroyed)).toEqual([])
  for (const socket of slow.flat()) socket.destroy()
})
