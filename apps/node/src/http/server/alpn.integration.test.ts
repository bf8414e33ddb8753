import { once } from 'node:events'
import { connect } from 'node:tls'
import { queryObjects } from 'node:v8'
import { expect, test } from 'vitest'
import { startHttp } from '../http-fixture.ts'

test('the server selects HTTP/1.1, and rejects a client without it', async () => {
  await using server = await startHttp()
  const offer = (...ALPNProtocols: string[]) =>
    connect({ port: server.port, host: 'localhost', rejectUnauthorized: false, ALPNProtocols })
  const browser = offer('h2', 'http/1.1')
  await once(browser, 'secureConnect')
  expect(browser.alpnProtocol).toBe('http/1.1')
  browser.destroy()
  await expect(once(offer('h2'), 'secureConnect')).rejects.toThrow('no application protocol')
})

test('an open connection retains no slab of the buffer pool', async () => {
  await using server = await startHttp()
  const nextSlab = () => Array.from({ length: 5 }, () => Buffer.allocUnsafe(Buffer.poolSize / 4))[4]!.buffer
  const sockets = [await server.connectTls()]
  const slabs = []
  for (let i = 0; i < 20; i++) {
    slabs.push(new WeakRef(nextSlab()))
    sockets.push(await server.connectTls())
  }
  // Runs a full garbage collection.
  queryObjects(WeakRef)
  expect(slabs.filter((slab) => slab.deref()).length).toBeLessThan(5)
  for (const socket of sockets) socket.destroy()
})
