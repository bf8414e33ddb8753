import type { Socket } from 'node:net'
import fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { httpBounds } from './bounds.ts'
import { Handshakes } from './handshakes.ts'
import { FakeSocket } from './socket-fixture.ts'

/** A round in which the rest after a handshake passes as well. */
const round = () => {
  vi.advanceTimersByTime(httpBounds.handshakeRestMs)
  return new Promise((resolve) => setImmediate(resolve))
}
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout'] }))
afterEach(() => void vi.useRealTimers())

const atOnce = httpBounds.handshakesPerAddress

function start() {
  const begun: FakeSocket[] = []
  const handshakes = new Handshakes((socket) => void begun.push(socket as unknown as FakeSocket))
  const add = (address: string) => {
    const socket = new FakeSocket(address)
    handshakes.add(socket as unknown as Socket)
    return socket
  }
  const end = (socket: FakeSocket | undefined) => handshakes.end(socket as unknown as Socket)
  const wasCut = (address: string) => handshakes.wasCut(new FakeSocket(address) as unknown as Socket)
  return { begun, add, end, wasCut }
}

test('one handshake begins in a round, and who has one does not wait for who has hundreds', async () => {
  const { begun, add } = start()
  for (let i = 0; i < 300; i++) add(`10.0.0.${i % 2}`)
  const one = add('10.0.0.9')
  const begunAfter: number[] = []
  for (let i = 0; i < 3; i++) {
    await round()
    begunAfter.push(begun.length)
  }
  expect([begunAfter, begun.includes(one)]).toEqual([[1, 2, 3], true])
})

test('a client that never ends its handshake holds up its own address only', async () => {
  const { begun, add, end } = start()
  for (let i = 0; i < 3 * atOnce; i++) add('10.0.0.1')
  const other = add('10.0.0.2')
  for (let i = 0; i < 5 * atOnce; i++) await round()
  expect([begun.length, begun.includes(other)]).toEqual([atOnce + 1, true])
  end(begun[0])
  begun[2]?.destroy()
  await round()
  await round()
  expect(begun.length).toBe(atOnce + 3)
})

test('whatever ends when, every connection that stays has its turn', async () => {
  const step = fc.record({
    address: fc.integer({ min: 1, max: 3 }),
    end: fc.option(fc.nat()),
    gone: fc.boolean(),
  })
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 60 }), async (steps) => {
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
      for (let i = 0; i < 2 * all.length; i++) {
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
  for (let i = 0; i < atOnce; i++) await round()
  for (const socket of [...begun]) end(socket)
  const other = add('10.0.0.2')
  await new Promise((resolve) => setImmediate(resolve))
  expect([begun.length, begun.includes(other)]).toEqual([atOnce + 1, true])
  vi.advanceTimersByTime(httpBounds.handshakeRestMs)
  for (let i = 0; i < atOnce; i++) await new Promise((resolve) => setImmediate(resolve))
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
    return begun
  }
  expect(await after(httpBounds.cutPauseMs)).toEqual(others)
  expect(await after(httpBounds.cutPauseMs)).toEqual([...others, paused])
})
