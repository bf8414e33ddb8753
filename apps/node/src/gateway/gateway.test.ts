import { EventEmitter } from 'node:events'
import { internalErrorCloseCode } from '@holdfast/api/contract/protocol'
import { expect, test, vi } from 'vitest'
import type { WebSocket } from 'ws'
import { systemClock } from '../platform/clock.ts'
import { TimeSlices } from '../platform/time-slices.ts'
import type { SocketMeta } from './connection.ts'
import { Gateway, type GatewayOptions } from './gateway.ts'

class FakeSocket extends EventEmitter {
  readonly bufferedAmount = 0
  readonly close = vi.fn()
  readonly pause = vi.fn()
  readonly resume = vi.fn()
  sent = ''

  send(text: string | Buffer): void {
    this.sent += text
  }
}

const bug = new Error('a bug')
const throwing = (): never => {
  throw bug
}

test.each([
  ['throws', throwing, 0],
  ['rejects', () => Promise.reject(bug), 0],
  ['throws in a later time slice', throwing, 5],
])('a handler that %s closes only its own connection', async (_, fail, slowFrames) => {
  const logger = { error: vi.fn() }
  const handled: unknown[] = []
  let nowMs = 0
  const gateway = new Gateway({
    node: { id: 'n_1', name: 'node1', version: '1.0.0' },
    directory: { settings: new Map() },
    clock: systemClock,
    // Each frame uses up a slice.
    slices: new TimeSlices({ monotonic: () => nowMs }),
    closed: () => null,
    logger,
    frames: {
      ping: (_connection: unknown, { id }: { id: string }) => {
        nowMs += 1
        return id === 'bad' ? fail() : handled.push(id)
      },
    },
  } as unknown as GatewayOptions)
  const [broken, other] = [new FakeSocket(), new FakeSocket()]
  // They have one address, and so share a queue of the time slices.
  for (const socket of [broken, other])
    gateway.accept(socket as unknown as WebSocket, { remote: '127.0.0.1' } as SocketMeta)
  const send = (socket: FakeSocket, ids: string[]) =>
    socket.emit('message', Buffer.from(JSON.stringify(ids.map((id) => ({ t: 'ping', id })))), false)

  send(broken, [...Array<string>(slowFrames).fill('slow'), 'bad'])
  send(other, ['good'])

  await expect.poll(() => handled).toContain('good')
  expect(broken.close).toHaveBeenCalledExactlyOnceWith(internalErrorCloseCode, expect.any(String))
  expect(broken.sent).toMatch(/"code":"internal".*"id":"bad"/)
  expect(other.close).not.toHaveBeenCalled()
  expect(logger.error).toHaveBeenCalledExactlyOnceWith(
    expect.objectContaining({ err: bug }),
    expect.any(String),
  )
})
