import { EventEmitter } from 'node:events'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { afterEach, expect, test, vi } from 'vitest'
import * as z from 'zod'
import { callLimits, replyTo } from './call-protocol.ts'
import { EdgeCalls } from './edge-calls.ts'

const pier = { id: 'e_1', name: 'pier' }
const logger = { error: () => {} }

function linked() {
  const calls = new EdgeCalls()
  const socket = new EventEmitter()
  const tell = vi.fn()
  calls.attach(pier.id, { socket, line: { tell } })
  return { calls, socket, tell, call: () => calls.call(pier, { operation: 'echo', input: {} }) }
}

afterEach(() => void vi.useRealTimers())

test('only the called edge node can reply, and its own requests are ignored', async () => {
  const { calls, call, tell } = linked()
  calls.attach('e_2', { socket: new EventEmitter(), line: { tell } })
  const result = call()
  calls.heard('e_2', { n: 1, reply: { value: 'from another node' } })
  calls.heard(pier.id, { n: 2, node: 'e_2', operation: 'restart', input: {} })
  calls.heard(pier.id, { n: 1, reply: { value: 'from pier' } })
  expect(await result).toBe('from pier')
  expect(tell).toHaveBeenCalledOnce()
})

test.each([
  ['conflict', () => Promise.reject(new HoldfastError('conflict', 'Changed.'))],
  ['forbidden', () => Promise.reject(new HoldfastError('session-ended', 'Sign in.'))],
  ['bad-request', async () => z.string().parse(1)],
  ['internal', () => Promise.reject(new Error('a bug'))],
  ['too-large', async () => 'x'.repeat(callLimits.bytes)],
])('a failure at the edge node arrives as %s', async (code, work) => {
  const { calls, call } = linked()
  const reply = await replyTo(work, logger)
  const result = call()
  calls.heard(pier.id, { n: 1, reply })
  await expect(result).rejects.toMatchObject({ code })
})

test('pending calls are limited, and end with the timeout or the link', async () => {
  vi.useFakeTimers()
  const { call, socket } = linked()
  const pending = Promise.allSettled(Array.from({ length: callLimits.pendingPerEdge }, call))
  await expect(call()).rejects.toThrow('too many unanswered requests')
  await vi.advanceTimersByTimeAsync(callLimits.timeoutMs)
  for (const result of await pending) expect(result).toMatchObject({ reason: { code: 'busy' } })
  const interrupted = call()
  socket.emit('close')
  await expect(interrupted).rejects.toThrow('its link went down')
  await expect(call()).rejects.toThrow('its link is down')
})
