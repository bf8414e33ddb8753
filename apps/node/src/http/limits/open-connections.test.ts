import { EventEmitter } from 'node:events'
import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { shares } from '@holdfast/api/contract/budgets'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createLogger } from '../../platform/logger.ts'
import { Budgets } from '../../services/messaging/budgets/budgets.ts'
import { httpBounds } from './bounds.ts'
import { countElsewhere, countForPerson, OpenConnections } from './open-connections.ts'
import { FakeSocket } from './socket-fixture.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const { atOnce } = shares.openConnections

function start(maxConnectionsPerAddress = 1000) {
  const clock = { now: () => Date.now(), monotonic: () => Date.now() }
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const open = new OpenConnections({ budgets, clock, maxConnectionsPerAddress })
  const begun: Socket[] = []
  const add = (count: number, address = '10.0.0.1') =>
    Array.from({ length: count }, () => {
      const socket = new FakeSocket(address) as unknown as Socket
      open.add(socket, () => begun.push(socket))
      return socket
    })
  return { open, budgets, begun, add }
}

test('connections over the share of an address wait for the end of others, and are counted', () => {
  const { budgets, begun, add } = start()
  const all = add(atOnce + 3)
  const others = add(1, '10.0.0.2')
  expect(begun).toEqual([...all.slice(0, atOnce), ...others])
  all[atOnce]!.destroy()
  all[0]!.destroy()
  expect(begun.slice(atOnce + 1)).toEqual([all[atOnce + 1]])
  expect(budgets.exceeded.openConnections).toBe(3)
})

test.each([
  ['127.0.0.1', 1000, 5 * atOnce],
  ['10.0.0.1', 0, 5 * atOnce],
  ['10.0.0.1', 2000, 2 * atOnce],
])('of %s, with a setting of %i, %i begin', (address, setting, count) => {
  const { begun, add } = start(setting)
  add(5 * atOnce, address)
  expect(begun.length).toBe(count)
})

test('only idle connections are closed, no sooner than a refusal is read, and only as many as wait', () => {
  const { open, begun, add } = start()
  const all = add(atOnce)
  const response = new EventEmitter()
  // The first is in its handshake.
  for (const socket of all.slice(1)) open.secured(socket)
  open.use(all[1]!)
  open.use(all[2]!, response as ServerResponse)
  const closed = () => all.flatMap(({ destroyed }, i) => (destroyed ? [i] : []))
  add(2)
  vi.advanceTimersByTime(httpBounds.lingerMs - 1)
  expect(closed()).toEqual([])
  vi.advanceTimersByTime(60_000)
  expect([closed(), begun.length]).toEqual([[3, 4], atOnce + 2])
  add(atOnce)
  vi.advanceTimersByTime(60_000)
  expect(closed().length).toBe(atOnce - 3)
  response.emit('close')
  vi.advanceTimersByTime(60_000)
  expect(closed().slice(0, 2)).toEqual([2, 3])
})

test('many people share an address, and one of them frees no more places than their share', () => {
  const { begun, add } = start()
  for (const [i, socket] of add(3 * atOnce).entries()) countForPerson(socket, `person ${i}`)
  expect(begun.splice(0).length).toBe(3 * atOnce)
  add(3 * atOnce)
  for (const socket of begun) countForPerson(socket, 'mallory')
  expect(begun.length).toBe(atOnce + shares.signedInConnections.atOnce)
  begun[0]!.destroy()
  countForPerson(begun.at(-1)!, 'mallory')
  expect(begun.length).toBe(atOnce + shares.signedInConnections.atOnce + 1)
})

test('regression: a client that is put through keeps its place until it is let in there', () => {
  const { begun, add } = start()
  const [client] = add(atOnce + 1)
  const line = new PassThrough()
  countElsewhere(client!, line, Buffer.from('{"t":"hello"}'))
  const says = (text: string) => {
    line.emit('data', Buffer.from(text))
    return begun.length - atOnce
  }
  const echo = JSON.stringify({ t: 'pong', id: '{"t":"ready"' })
  expect([says(echo), says('{"t":"re'), says('ady","person"')]).toEqual([0, 0, 1])
})
