import { randomBytes } from 'node:crypto'
import { type ConnectionOptions, connect, createSecureContext, type TLSSocket } from 'node:tls'
import { BenchError } from '../lib/bench-error.ts'
import { loopback } from '../lib/network.ts'
import { type FrameListener, FrameReader } from './frame-reader.ts'
import { ResponseReader } from './response-reader.ts'

export const opcodes = { text: 1, close: 8, ping: 9, pong: 10 }
/** The certificates were created for this run. The key shares are a browser's; OpenSSL's default adds a slow one. */
const trust = {
  secureContext: createSecureContext({ ecdhCurve: 'X25519MLKEM768:X25519' }),
  rejectUnauthorized: false,
}
const retryMs = 1_000
const readBuffer = Buffer.allocUnsafe(64 * 1024)

export interface Request {
  method?: string
  path: string
  headers?: Record<string, string>
  body?: Buffer | string
}

/**
 * One device's HTTPS and WebSocket connections to its node. It bypasses `node:https`, `ws` and readable streams, because the generator
 * shares the processor with the nodes.
 */
export class Transport implements Disposable {
  readonly #address: { host: string; port: number; localAddress: string }
  readonly #headers: Record<string, string>
  #session: Buffer | undefined
  #http: TLSSocket | null = null
  #pending: { read(bytes: Buffer): void; closed(reason: string): void } | null = null
  #queue: Promise<unknown> = Promise.resolve()

  constructor(port: number, personIndex: number, token?: string) {
    const localAddress = `127.1.${Math.floor(personIndex / 250)}.${1 + (personIndex % 250)}`
    this.#address = { host: loopback, port, localAddress }
    this.#headers =
      token === undefined ? {} : { cookie: `__Host-holdfast=${token}`, origin: `https://${loopback}:${port}` }
  }

  /** Sends requests one at a time on a kept connection. Resolves with the head of a successful response, at its end. */
  stream(request: Request, onBody: (part: Buffer) => void): Promise<string> {
    const response = this.#queue.then(() => this.#exchange(request, onBody))
    this.#queue = response
    return response
  }

  async fetch(request: Request): Promise<{ head: string; body: Buffer }> {
    const parts: Buffer[] = []
    const head = await this.stream(request, (part) => parts.push(Buffer.from(part)))
    return { head, body: Buffer.concat(parts) }
  }

  openWebSocket(listener: FrameListener): TLSSocket {
    const reader = new FrameReader(listener)
    let isUpgraded = false
    const socket: TLSSocket = this.#dial((bytes) => {
      if (isUpgraded) reader.read(bytes)
      else if (bytes.includes('HTTP/1.1 101')) {
        isUpgraded = true
        reader.read(bytes.subarray(bytes.indexOf('\r\n\r\n') + 4))
      } else socket.destroy(new BenchError(`the upgrade was refused: ${bytes}`))
    })
    const headers = {
      upgrade: 'websocket',
      connection: 'Upgrade',
      'sec-websocket-key': randomBytes(16).toString('base64'),
      'sec-websocket-version': '13',
    }
    socket.write(this.#encode({ path: '/client/v1', headers }))
    return socket
  }

  [Symbol.dispose](): void {
    this.#pending = null
    this.#http?.destroy()
  }

  #exchange(request: Request, onBody: (part: Buffer) => void): Promise<string> {
    return new Promise((resolve, reject) => {
      const isReused = this.#http !== null
      let refusal = ''
      const response: ResponseReader = new ResponseReader((part) => {
        if (response.status < 300) onBody(part)
        else refusal += part
      })
      this.#pending = {
        read: (bytes) => {
          if (!response.read(bytes)) return
          this.#pending = null
          if (response.status < 300) resolve(response.head)
          else if (response.status === 503)
            setTimeout(() => resolve(this.#exchange(request, onBody)), retryMs)
          else reject(new BenchError(`${request.path} answered ${response.status}: ${refusal}`))
        },
        closed: (reason) => {
          // As in a browser: the node may have closed the idle connection at this moment.
          if (isReused && response.head === '') resolve(this.#exchange(request, onBody))
          else reject(new BenchError(`${request.path} failed: ${reason}`))
        },
      }
      this.#http ??= this.#dialHttp()
      this.#http.write(this.#encode(request))
    })
  }

  #dialHttp(): TLSSocket {
    let reason = 'the node closed the connection'
    return this.#dial((bytes) => this.#pending?.read(bytes))
      .on('error', (error) => {
        reason = error.message
      })
      .on('close', () => {
        this.#http = null
        this.#pending?.closed(reason)
      })
  }

  #dial(read: (bytes: Buffer) => void): TLSSocket {
    const onread = { buffer: readBuffer, callback: (length: number) => read(readBuffer.subarray(0, length)) }
    return connect({ ...this.#address, ...trust, session: this.#session, onread } as ConnectionOptions)
      .setNoDelay()
      .once('session', (session) => {
        this.#session = session
      })
  }

  #encode({ method = 'GET', path, headers, body = '' }: Request): Buffer {
    let head = `${method} ${path} HTTP/1.1\r\nhost: ${loopback}:${this.#address.port}\r\n`
    for (const [name, value] of Object.entries({ ...this.#headers, ...headers }))
      head += `${name}: ${value}\r\n`
    if (method !== 'GET') head += `content-length: ${Buffer.byteLength(body)}\r\n`
    return Buffer.concat([Buffer.from(`${head}\r\n`), Buffer.from(body)])
  }
}

/** A client's frame of less than 64 KB. A mask of zeros leaves the text as it is. */
export function clientFrame(opcode: number, text: string): Buffer {
  const payload = Buffer.from(text)
  const { length } = payload
  const size = length < 126 ? [0x80 | length] : [0x80 | 126, length >> 8, length & 0xff]
  return Buffer.concat([Buffer.from([0x80 | opcode, ...size, 0, 0, 0, 0]), payload])
}
