import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http'
import type { Duplex } from 'node:stream'
import { errorStatus, type HoldfastError } from '@holdfast/api/contract/errors'
import { httpBounds } from '../limits/bounds.ts'

/** Answers with text of one media type; a HEAD request gets the headers alone. */
export function answer(
  response: ServerResponse,
  options: { status?: number; type?: string; body: string | Buffer },
): void {
  response.statusCode = options.status ?? 200
  response.setHeader('Content-Type', options.type ?? 'text/plain; charset=utf-8')
  response.setHeader('Content-Length', Buffer.byteLength(options.body))
  response.end(options.body)
}

/** Calls `done` when the exchange is over, also when it was over before: the client may have gone meanwhile. */
export function whenOver(response: ServerResponse, done: () => void): void {
  if (response.closed) done()
  else response.once('close', done)
}

/** Proxies commonly allow 4 KB for all headers of a response. */
const maxTextHeaderChars = 2000

/** Adds an error's code, and its `NodeText` as percent-encoded JSON, to a response in plain text. */
export function setErrorHeaders(response: ServerResponse, { code, text }: HoldfastError): void {
  response.setHeader('Holdfast-Error', code)
  const encoded = text && encodeURIComponent(JSON.stringify(text))
  if (encoded && encoded.length <= maxTextHeaderChars) response.setHeader('Holdfast-Error-Text', encoded)
}

/** Answers with an error in plain text, whose code programs find in a header. */
export function answerRefusal(response: ServerResponse, error: HoldfastError): void {
  sayWhen(response, error)
  setErrorHeaders(response, error)
  answer(response, { status: errorStatus[error.code], body: `${error.message}\n` })
}

/** Says when a request that was not looked at may come again. */
export function sayWhen(response: ServerResponse, { retryAfterMs }: HoldfastError): void {
  if (retryAfterMs !== null) response.setHeader('Retry-After', Math.max(1, Math.ceil(retryAfterMs / 1000)))
}

export function answerJson(response: ServerResponse, value: object, status = 200): void {
  answer(response, { status, type: 'application/json', body: `${JSON.stringify(value)}\n` })
}

/** Whether the method is one of `allowed`; otherwise answers 405. GET stands for HEAD too. */
export function methodAllowed(
  request: IncomingMessage,
  response: ServerResponse,
  allowed: readonly ('GET' | 'POST')[],
): boolean {
  const method = request.method === 'HEAD' ? 'GET' : request.method
  if (allowed.some((each) => each === method)) return true
  response.setHeader(
    'Allow',
    allowed.flatMap((each) => (each === 'GET' ? ['GET', 'HEAD'] : [each])).join(', '),
  )
  answer(response, { status: 405, body: `Method ${request.method} is not allowed.\n` })
  return false
}

/** Answers on a bare socket, where there is no response object, and closes it. */
export function answerRaw(
  socket: Duplex,
  status: number,
  text: string,
  type = 'text/plain; charset=utf-8',
): void {
  const body = `${text}\n`
  // Nobody reads from it any more, so that not even the end of its client would be noticed.
  const timer = setTimeout(() => socket.destroy(), httpBounds.lingerMs).unref()
  socket.once('close', () => clearTimeout(timer))
  socket.end(
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n` +
      'Connection: close\r\n' +
      `Content-Type: ${type}\r\n` +
      `Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
  )
}
