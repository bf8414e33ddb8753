import type { Socket } from 'node:net'
import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { httpBounds } from './bounds.ts'
import { Connections } from './connections.ts'
import { FakeSocket } from './socket-fixture.ts'

function take(connections: Connections, address: string): FakeSocket {
  const socket = new FakeSocket(address)
  const isTaken = connections.take(socket as unknown as Socket)
  // What is refused is closed late.
  if (!isTaken) vi.advanceTimersByTime(httpBounds.refusalMs)
  return socket
}

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const always = () => true

test('one address cannot take more than its share; loopback can', () => {
  const connections = new Connections(1000, 2, always)
  const first = take(connections, '::ffff:10.0.0.1')
  take(connections, '10.0.0.1')
  expect(take(connections, '10.0.0.1').destroyed).toBe(true)
  expect(take(connections, '10.0.0.2').destroyed).toBe(false)
  for (let i = 0; i < 5; i++) expect(take(connections, '127.0.0.1').destroyed).toBe(false)
  expect([connections.size, connections.refused]).toEqual([8, 1])
  first.destroy()
  expect(take(connections, '10.0.0.1').destroyed).toBe(false)
})

test('a network of IPv6 is one address, however many it uses', () => {
  const connections = new Connections(1000, 2, always)
  expect(take(connections, '2001:db8:0:1::1').destroyed).toBe(false)
  const second = take(connections, '2001:db8:0:1:ffff::2')
  expect(take(connections, '2001:db8:0:1::3').destroyed).toBe(true)
  expect(take(connections, '2001:db8:0:2::1').destroyed).toBe(false)
  second.destroy()
  expect(take(connections, '2001:db8:0:1::3').destroyed).toBe(false)
})

test('an address that may open none now is refused, and counted', () => {
  const connections = new Connections(1000, 0, (address) => address !== '10.0.0.1')
  expect(take(connections, '10.0.0.1').destroyed).toBe(true)
  expect(take(connections, '10.0.0.2').destroyed).toBe(false)
  expect([connections.size, connections.refused]).toEqual([1, 1])
})

test('over all addresses and listeners there are no more than the bound', () => {
  const connections = new Connections(2, 0, always)
  const first = take(connections, '10.0.0.1')
  expect(take(connections, '127.0.0.1').destroyed).toBe(false)
  expect(take(connections, '10.0.0.2').destroyed).toBe(true)
  expect([connections.size, connections.refused]).toEqual([2, 1])
  first.destroy()
  expect(take(connections, '10.0.0.2').destroyed).toBe(false)
})

test('zero means no share', () => {
  const connections = new Connections(1000, 0, always)
  for (let i = 0; i < 50; i++) expect(take(connections, '10.0.0.1').destroyed).toBe(false)
})

test('the count is right after any order of coming and going', async () => {
  const step = fc.record({ come: fc.boolean(), at: fc.nat(20), address: fc.constantFrom('a', 'b', '::1') })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 100 }), (steps) => {
      const connections = new Connections(1000, 3, always)
      let open: FakeSocket[] = []
      for (const { come, at, address } of steps) {
        if (come) open.push(take(connections, address))
        else open[at % Math.max(open.length, 1)]?.destroy()
        open = open.filter((socket) => !socket.destroyed)
        expect(connections.size).toBe(open.length)
        for (const each of ['a', 'b']) {
          expect(open.filter((socket) => socket.remoteAddress === each).length).toBeLessThanOrEqual(3)
        }
      }
      connections.destroyAll()
      expect(connections.size).toBe(0)
    }),
  )
})

test('refused connections are closed late, so that they do not come back at once, and are few', () => {
  const connections = new Connections(0, 0, always)
  const sockets = Array.from({ length: httpBounds.refusedConnections + 1 }, () => new FakeSocket('10.0.0.1'))
  for (const socket of sockets) expect(connections.take(socket as unknown as Socket)).toBe(false)
  const closed = () => sockets.filter(({ destroyed }) => destroyed).length
  expect(closed()).toBe(1)
  vi.advanceTimersByTime(httpBounds.refusalMs)
  expect(closed()).toBe(sockets.length)
  const last = new FakeSocket('10.0.0.1')
  connections.take(last as unknown as Socket)
  connections.destroyAll()
  expect(last.destroyed).toBe(true)
})
