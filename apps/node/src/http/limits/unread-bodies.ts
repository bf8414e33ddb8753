/**
 * Requests that are answered before all of their body has come. Node would read and drop the rest as fast as it comes, from anybody.
 * To close at once does not do either: a connection with unread bytes is reset, and the answer is lost with it.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { shares } from '@holdfast/api/contract/budgets'
import { whenOver } from '../server/answers.ts'
import { httpBounds } from './bounds.ts'

/**
 * Drops what still comes of a body, and cuts the connection if it has not ended after a while.
 * @param isSignedIn all of it is read, because some clients send everything before they read; of a stranger, a few KB
 */
export function dropBody(request: IncomingMessage, isSignedIn: boolean): void {
  let leftBytes = isSignedIn ? Number.POSITIVE_INFINITY : shares.openBodyBytes.atOnce
  request.on('data', ({ length }: Buffer) => {
    leftBytes -= length
    if (leftBytes < 0) request.pause()
  })
  request.resume()
  // Node leaves a body alone only when more was asked for than it had gathered.
  while (request.read() !== null);
  const end = () => request.complete || request.destroy()
  const timer = setTimeout(end, isSignedIn ? httpBounds.refusedBodyMs : httpBounds.lingerMs).unref()
  // After its answer Node does not tell a request that its connection has ended.
  const { socket } = request
  socket.once('close', end)
  request.once('close', () => {
    clearTimeout(timer)
    socket.off('close', end)
  })
}

/** Calls `done` when the answer is over and the body too: what has come of it stays in memory so long. */
export function whenReceived(response: ServerResponse, done: () => void): void {
  const { req: request } = response
  whenOver(response, () => {
    if (request.complete || request.destroyed) done()
    else request.once('close', done)
  })
}

/** A body that nobody reads when its answer is over counts as a stranger's. */
export function watchBody(response: ServerResponse): void {
  response.prependListener('finish', dropUnread)
}

function dropUnread(this: ServerResponse): void {
  if (!this.req.complete && this.req.listenerCount('data') === 0) dropBody(this.req, false)
}

/** Answers a request that still sends. The answer is over only with the body, so that the connection is not closed before. */
export function answerEarly(
  response: ServerResponse,
  options: { status: number; type?: string; body: string; isSignedIn: boolean },
): void {
  const { status, type = 'text/plain; charset=utf-8', body, isSignedIn } = options
  response.writeHead(status, { 'Content-Type': type, 'Content-Length': Buffer.byteLength(body) })
  response.write(body)
  response.req.once('end', () => response.end())
  dropBody(response.req, isSignedIn)
}

/** Stops to read a body that is over its bound. tRPC only stops to listen, and megabytes would be parsed until its answer has left. */
export function pauseBeyond(request: IncomingMessage, maxBytes: number): void {
  let bytes = 0
  const count = ({ length }: Buffer) => {
    bytes += length
    if (bytes > maxBytes) request.off('data', count).pause()
  }
  request.on('data', count)
}
