import { createServer, type Server } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { httpsCaller } from '../../../test/https-caller.ts'
import { startJobs } from '../../platform/jobs/jobs-fixture.ts'
import { proofBytes } from '../../trust/relay-proof.ts'
import { makeTls } from '../http-fixture.ts'
import { ReadyNodes } from '../server/ready-nodes.ts'
import { PassThrough } from './pass-through.ts'

const host = '127.0.0.1'

test('a relay spreads clients over the nodes that take them, and each stays with its own as long as that does', async () => {
  const { key, cert, ca } = await makeTls()
  const nodes: { url: string; server: Server; status: number }[] = []
  for (let n = 0; n < 3; n++) {
    const server = createServer({ key, cert }, (_, response) => {
      response.writeHead(node.status).end(node.url)
    })
    // A relay says first whose connection it is, which a node takes off.
    const [take] = server.listeners('connection')
    server.removeAllListeners('connection')
    server.on('connection', (socket) => {
      socket.once('readable', () => {
        const first = socket.read(socket.readableLength) as Buffer
        const isHandedOn = first.subarray(0, 4).equals(Buffer.from('0d0a0d0a', 'hex'))
        socket.unshift(isHandedOn ? first.subarray(16 + first.readUInt16BE(14)) : first)
        take?.call(server, socket)
      })
    })
    await new Promise<void>((resolve) => server.listen(0, host, resolve))
    const node = { url: `https://${host}:${(server.address() as AddressInfo).port}`, server, status: 200 }
    nodes.push(node)
  }
  const ready = new ReadyNodes({ urls: () => nodes.map(({ url }) => url), authorities: () => ca })
  const relay = new PassThrough({
    config: { host, port: 0, maxConnections: 1000, headersTimeoutMs: 10_000 },
    listeningSockets: [],
    nodes: ready,
    prove: () => Buffer.alloc(proofBytes),
  })
  await relay.start()
  const { clock } = startJobs(ready)
  onTestFinished(() => {
    relay.stop()
    ready.stop()
    for (const { server } of nodes) server.close().closeAllConnections()
  })
  const nodeOf = async (client: number) => {
    const localAddress = `127.1.8.${client}`
    const caller = httpsCaller({ port: () => relay.port, ca: () => ca, localAddress })
    const { body } = await caller.call('/').finally(() => caller.close())
    return body
  }
  const clients = Array.from({ length: 30 }, (_, i) => i + 1)
  const all = () => Promise.all(clients.map(nodeOf))
  const inUse = async () => {
    await clock.advance(3000)
    return new Set(await all()).size
  }
  await expect.poll(inUse).toBe(3)
  const before = await all()
  expect(await all()).toEqual(before)
  const [gone, held] = nodes
  gone?.server.close().closeAllConnections()
  if (held) held.status = 503
  await expect.poll(inUse).toBe(1)
  if (held) held.status = 200
  await expect.poll(inUse).toBe(2)
  // Nobody had to move whose node was there all the time.
  const after = await all()
  for (const [i, url] of before.entries()) if (url !== gone?.url) expect(after[i]).toBe(url)
})
