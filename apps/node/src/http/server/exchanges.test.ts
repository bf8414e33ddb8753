import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, test } from 'vitest'
import { TestClock } from '../../trust/clock-fixture.ts'
import { httpBounds } from '../limits/bounds.ts'
import { Exchanges } from './exchanges.ts'

/** More than the kernel's buffers on loopback take. */
const largeBytes = 16 * 1024 * 1024

/** A server of one large answer, and a client that asks for it and does not read. */
async function unreadAnswer(exchanges: Exchanges, closed: (bytes: number) => void) {
  let respond: (response: ServerResponse) => void = () => {}
  const answering = new Promise<ServerResponse>((resolve) => {
    respond = resolve
  })
  const server = createServer((_, response) => {
    exchanges.add(response, 'ada', closed)
    response.end(Buffer.alloc(largeBytes))
    respond(response)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  client.on('error', () => {})
  client.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
  const response = await answering
  return { response, client, end: () => server.close() }
}

test('an answer that nobody takes is cut after the time that its size allows, and not before', async () => {
  const clock = new TestClock()
  const exchanges = new Exchanges(clock)
  const { response, client, end } = await unreadAnswer(exchanges, () => {})
  expect(exchanges.unreadBytes('ada')).toBeGreaterThan(largeBytes / 2)
  expect(exchanges.unreadBytes('bea')).toBe(0)
  const allowedMs =
    httpBounds.answerMs + (exchanges.unreadBytes('ada') / httpBounds.answerBytesPerSecond) * 1000
  exchanges.sweep()
  clock.advance(allowedMs - 1)
  exchanges.sweep()
  expect(response.destroyed).toBe(false)
  clock.advance(2)
  exchanges.sweep()
  await once(response, 'close')
  expect(exchanges.unreadBytes('ada')).toBe(0)
  client.destroy()
  end()
})

test('an answer that is taken is forgotten, and its size told', async () => {
  const exchanges = new Exchanges(new TestClock())
  let bytes = 0
  const { response, client, end } = await unreadAnswer(exchanges, (all) => {
    bytes = all
  })
  client.resume()
  await once(response, 'close')
  expect(bytes).toBeGreaterThan(largeBytes)
  expect(exchanges.unreadBytes('ada')).toBe(0)
  client.destroy()
  end()
})
