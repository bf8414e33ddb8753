import { afterEach, expect, test, vi } from 'vitest'
import { Attempt } from './attempt.ts'
import type { SocketLike } from './socket.ts'

afterEach(() => void vi.useRealTimers())

test('the timeout starts again when the socket opens, so a late handshake is not wasted', () => {
  vi.useFakeTimers()
  const handlers = { onopen: null, onmessage: null, onclose: null, onerror: null }
  const socket: SocketLike = { bufferedAmount: 0, send() {}, close() {}, ...handlers }
  const onFailed = vi.fn()
  new Attempt({
    url: 'https://node.test',
    credentials: { openSocket: () => socket },
    timeoutMs: 2000,
    timeline: () => null,
    onReady() {},
    onFailed,
  }).start()
  vi.advanceTimersByTime(1999)
  socket.onopen?.(undefined as never)
  vi.advanceTimersByTime(1999)
  expect(onFailed).not.toHaveBeenCalled()
  vi.advanceTimersByTime(1)
  expect(onFailed).toHaveBeenCalledOnce()
})
