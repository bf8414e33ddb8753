import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { httpBounds } from './bounds.ts'

const waiting = new WeakMap<Socket, number>()

/**
 * Begins a request when those before it on its connection are answered (RFC 9112, section 9.3.2). Node would begin thousands at once, and
 * keep their answers where no budget sees them.
 */
export function inOrder(response: ServerResponse, begin: () => void): void {
  if (response.socket !== null) return void begin()
  const { socket } = response.req
  const count = (waiting.get(socket) ?? 0) + 1
  if (count > httpBounds.pipelinedRequests) return void socket.destroy()
  waiting.set(socket, count)
  response.once('socket', () => {
    waiting.set(socket, (waiting.get(socket) ?? 1) - 1)
    // Node is in the middle of handing the socket over.
    process.nextTick(begin)
  })
}
