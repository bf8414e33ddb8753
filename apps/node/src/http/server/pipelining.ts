import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { httpBounds } from '../limits/bounds.ts'
import { cut } from './cut.ts'

const waiting = new WeakMap<Socket, IncomingMessage[]>()

/**
 * Begins a request when those before it on its connection are answered (RFC 9112, section 9.3.2). Node would begin thousands at once, and
 * keep their answers where no budget sees them.
 */
export function inOrder(response: ServerResponse, begin: () => void): void {
  if (response.socket !== null) return void begin()
  const { socket } = response.req
  const before = waiting.get(socket) ?? []
  const bytes = before.reduce((sum, request) => sum + bytesOf(request), 0)
  if (before.length >= httpBounds.pipelinedRequests || bytes > httpBounds.pipelinedBytes)
    return void cut(socket)
  before.push(response.req)
  waiting.set(socket, before)
  response.once('socket', () => {
    before.shift()
    // Node is in the middle of handing the socket over.
    process.nextTick(begin)
  })
}

function bytesOf({ url = '', rawHeaders, readableLength }: IncomingMessage): number {
  return rawHeaders.reduce((sum, text) => sum + text.length, url.length + readableLength)
}
