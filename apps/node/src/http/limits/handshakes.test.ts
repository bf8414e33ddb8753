import type { Socket } from 'node:net'
import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { httpBounds } from './bounds.ts'
import { Handshakes } from './handshakes.ts'
import { FakeSocket } from './socket-fixture.ts'

const iteration = () => new Promise((resolve) => setImmediate(resolve))
async function iterations(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await iteration()
}
/** An iteration in which the rest after a handshake passes as well. */
const round = () => {
  vi.advanceTimersByTime(httpBounds.handshakeRestMs)
  return iteration()
}
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }))
afterEach(() => void vi.useRealTimers())

const atOnce = httpBounds.handshakesPerAddress
const timeouts = { headersTimeoutMs: 10_000, requestTimeoutMs: 60_000 }
const asSocket = (socket: FakeSocket | undefined) => socket as unknown as Socket

function start(maxConnectionsPerAddress = 1000) {
  const begun: FakeSocket[] = []
  const handshakes = new Handshakes({ ...timeouts, maxConnectionsPerAddress })
  const accept = (address: string) => {
    const socket = new FakeSocket(address)
    handshakes.awaitHello(asSocket(socket))
    return socket
  }
  const add = (address: string) => {
    const socket = accept(address)
    handshakes.add(asSocket(socket), () => begun.push(socket))
    return socket
  }
  /** Connections from `count` different addresses. */
  const storm = (count: number) => Array.from({ length: count }, (_, i) => add(`10.1.${i >> 8}.${i & 255}`))
  const end = (socket: FakeSocket | undefined) => handshakes.end(asSocket(socket))
  const wasCut = (address: string) => handshakes.wasCut(asSocket(new FakeSocket(address)))
  return { handshakes, begun, accept, add, storm, end, wasCut }
}

test('1 handshake starts per iteration, alternately of the oldest and the newest connection', async () => {
  const { begun, storm } = start()
  const all = storm(100)
  await iterations(1 + 4)
  expect(begun.map((socket) => all.indexOf(socket))).toEqual([0, 99, 1, 98])
})

test('an address with 1 connection does not wait for addresses with hundreds', async () => {
  const { begun, add } = start()
  for (let i = 0; i < 300; i++) add(`127.0.1.${i % 2}`)
  const one = add('10.0.0.9')
  for (let i = 0; i < 300; i++) add('127.0.1.2')
  await iterations(1 + 6)
  expect(begun).toContain(one)
})

test('a client that has left gets no handshake and uses no turn', async () => {
  const { begun, storm } = start()
  const all = storm(100)
  await iteration()
  for (const socket of all) if (socket !== all[50]) socket.destroy()
  await iteration()
  expect(begun).toEqual([all[50]])
})

test('a health checker and this machine overtake a storm that keeps arriving', async () => {
  const { handshakes, begun, add, storm } = start()
  handshakes.checkedHealth(asSocket(new FakeSocket('10.0.0.9')))
  storm(100)
  const checks = [add('10.0.0.9'), add('127.0.0.1')]
  storm(200)
  await iterations(1 + 3)
  expect([begun[0], begun[2]]).toEqual(checks)
})

test('handshakes yield to accepts, but do not starve', async () => {
  const { handshakes, begun, storm } = start()
  storm(10)
  for (let i = 0; i < 2 * (httpBounds.acceptsPerHandshake + 1); i++) {
    handshakes.accepted()
    await iteration()
  }
  expect(begun.length).toBe(2)
})

test('a busy node starts a handshake in every iteration, although it also accepts in each', async () => {
  const { handshakes, begun, storm } = start()
  storm(10)
  for (let i = 0; i < 1 + 5; i++) {
    handshakes.accepted()
    vi.advanceTimersByTime(httpBounds.acceptYieldMs)
    await iteration()
  }
  expect(begun.length).toBe(5)
})

test('stalled handshakes delay only their own address, and lose their slots', async () => {
  const { begun, add } = start()
  for (let i = 0; i < 3 * atOnce; i++) add('10.0.0.1')
  const other = add('10.0.0.2')
  for (let i = 0; i < 5 * atOnce; i++) await round()
  expect([begun.length, begun.includes(other)]).toEqual([atOnce + 1, true])
  vi.advanceTimersByTime(httpBounds.handshakeSlotMs)
  await iterations(5 * atOnce)
  expect(begun.length).toBe(2 * atOnce + 1)
})

test.each([
  ['10.0.0.1', 1000, 4],
  ['10.0.0.1', 5000, 20],
  ['10.0.0.1', 0, 64],
  ['127.0.0.2', 1000, 64],
])('%s with maxConnectionsPerAddress %i has %i handshakes at a time', async (address, max, slots) => {
  const { begun, add } = start(max)
  for (let i = 0; i < 100; i++) add(address)
  await iterations(101)
  expect(begun.length).toBe(slots)
})

test('a queued connection has no timeout, and a handshake has its full timeout', async () => {
  const { begun, add, end } = start()
  const [stalled, complete] = [add('10.0.0.1'), add('10.0.0.2')]
  vi.advanceTimersByTime(2 * timeouts.requestTimeoutMs)
  await iterations(3)
  vi.advanceTimersByTime(timeouts.headersTimeoutMs - 1)
  expect([begun.length, stalled.destroyed]).toEqual([2, false])
  end(complete)
  vi.advanceTimersByTime(1)
  expect([stalled.destroyed, complete.destroyed]).toEqual([true, false])
})

test('silent connections use no slot, and their number does not extend their timeout', async () => {
  const { begun, accept, add } = start()
  const silent = Array.from({ length: 2 * httpBounds.stormHandshakes }, () => accept('10.0.0.1'))
  const honest = add('10.0.0.1')
  await iterations(2)
  vi.advanceTimersByTime(timeouts.headersTimeoutMs)
  expect([begun, silent.every(({ destroyed }) => destroyed)]).toEqual([[honest], true])
})

test('a long queue extends the timeout up to requestTimeoutMs', async () => {
  const { accept, storm } = start()
  const silent = accept('10.0.0.1')
  storm(2 * httpBounds.stormHandshakes)
  const closed: boolean[] = []
  for (let i = 0; i < 6; i++) {
    await iteration()
    vi.advanceTimersByTime(timeouts.headersTimeoutMs)
    closed.push(silent.destroyed)
  }
  expect(closed).toEqual([false, false, false, false, false, true])
})

test.each([
  ['running', false],
  ['complete', true],
])('a timeout during many %s handshakes closes the connection: %s', async (_, isComplete) => {
  const { accept, add, end, storm } = start()
  const others = storm(httpBounds.stormHandshakes)
  await iterations(others.length + 1)
  if (isComplete) others.forEach(end)
  const silent = accept('10.0.0.1')
  add('10.0.0.2')
  await iteration()
  vi.advanceTimersByTime(timeouts.headersTimeoutMs)
  expect(silent.destroyed).toBe(isComplete)
})

test('whatever ends when, every connection that stays has its turn', async () => {
  const step = fc.record({
    address: fc.integer({ min: 1, max: 3 }),
    end: fc.option(fc.nat()),
    gone: fc.boolean(),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), async (steps) => {
      const { begun, add, end } = start()
      const all: FakeSocket[] = []
      for (const { address, end: which, gone } of steps) {
        all.push(add(`10.0.0.${address}`))
        if (which === null) continue
        await round()
        const socket = all[which % all.length]
        if (gone) socket?.destroy()
        else if (socket && begun.includes(socket)) end(socket)
      }
      for (let i = 0; i < 2 * all.length + 2; i++) {
        await round()
        for (const socket of begun) end(socket)
      }
      expect(all.filter((socket) => !socket.destroyed && !begun.includes(socket))).toEqual([])
      expect(new Set(begun).size).toBe(begun.length)
    }),
    { numRuns: 50 },
  )
})

test('an address with many waiting rests after each handshake, and others do not wait for that', async () => {
  const { begun, add, end } = start()
  for (let i = 0; i < 2 * atOnce; i++) add('10.0.0.1')
  await iterations(1 + atOnce)
  for (const socket of [...begun]) end(socket)
  const other = add('10.0.0.2')
  await iterations(2)
  expect([begun.length, begun.includes(other)]).toEqual([atOnce + 1, true])
  vi.advanceTimersByTime(httpBounds.handshakeRestMs)
  await iterations(atOnce)
  expect(begun.length).toBe(atOnce + 2)
  for (let i = 0; i < atOnce; i++) await round()
  expect(begun.length).toBe(2 * atOnce + 1)
})

test('regression: an address pauses for each connection that was cut, and nobody else does', async () => {
  const { begun, add, wasCut } = start()
  for (const address of ['10.0.0.1', '10.0.0.1', '127.0.0.1']) wasCut(address)
  const [paused, ...others] = ['10.0.0.1', '10.0.0.2', '127.0.0.1'].map(add)
  const after = async (ms: number) => {
    vi.advanceTimersByTime(ms)
    for (let i = 0; i < 3; i++) await round()
    return new Set(begun)
  }
  expect(await after(httpBounds.cutPauseMs)).toEqual(new Set(others))
  expect(await after(httpBounds.cutPauseMs)).toEqual(new Set([...others, paused]))
})
