/**
 * One attempt to reach one node: 1. dial · 2. the node's `hello` brings a nonce · 3. `auth` answers it with the token and,
 * with a device key, a proof over the nonce · 4. `ready`. Ends once, with a link or with an error.
 */

import type { ClientFrame, ServerFrame } from '../contract/frames.ts'
import { operationKinds, protocolVersion } from '../contract/protocol.ts'
import { clientBounds } from './bounds.ts'
import { closeReason, messageOf, refusalOf } from './close-reason.ts'
import type { DeviceKey } from './device-key.ts'
import { ConnectionStoppedError, UnreachableError } from './errors.ts'
import { parseMessage } from './incoming.ts'
import { type OpenSocket, openPlatformSocket, type SocketLike, silence } from './socket.ts'
import { clientProofTarget, clientUrl, nodeOrigin } from './urls.ts'

export type ReadyFrame = Extract<ServerFrame, { t: 'ready' }>
export type HelloFrame = Extract<ServerFrame, { t: 'hello' }>

export interface Credentials {
  /**
   * Session token; without one the browser's session cookie speaks. A function is asked at every attempt, with the node's
   * address; a ConnectionStoppedError of it ends the connection for good.
   */
  token?: string | ((url: string) => string | Promise<string>)
  /** Told when the nodes refuse the credentials; true: the next attempt has others. */
  renew?: (refusal: ConnectionStoppedError) => boolean
  /** Key of this device; demanded when the session is bound to it. */
  deviceKey?: DeviceKey
  /** Replaces `token` and `deviceKey` at one node, as for a page at another origin than its own; null: they apply. */
  credentialsAt?: (url: string) => { token: string; deviceKey: DeviceKey } | null
  /** Name and version of the program, for the node's log. */
  program?: string
  /** Asks for each channel's last message (`ChannelState.last`). */
  previews?: boolean
  /** `false` asks for no `channel` frame when another member joins or leaves. */
  memberChanges?: boolean
  /** The application answers each `probe` event with a `sound` frame, and is reachable only while it can sound. */
  probes?: boolean
  openSocket?: OpenSocket
}

/** An authenticated socket. The receiver sets its handlers. */
export interface Link {
  url: string
  socket: SocketLike
  hello: HelloFrame
  ready: ReadyFrame
  /** Frames that came behind `ready` in the same message. */
  rest: ServerFrame[]
}

export interface AttemptOptions {
  url: string
  credentials: Credentials
  timeoutMs: number
  /** The timeline of the client's positions; null if it has none. */
  timeline(): string | null
  onReady(link: Link): void
  onFailed(error: Error): void
}

export class Attempt {
  readonly #o: AttemptOptions
  #expects: 'open' | 'hello' | 'ready' | 'nothing' = 'open'
  #socket: SocketLike | null = null
  #timer: ReturnType<typeof setTimeout> | undefined
  #hello: HelloFrame | null = null
  #statedReason: string | undefined
  /** Whether `credentialsAt` supplied the credentials. */
  #isReplaced = false

  constructor(options: AttemptOptions) {
    this.#o = options
  }

  start(): void {
    const { url, credentials, timeoutMs } = this.#o
    const { openSocket = openPlatformSocket } = credentials
    let reason = ''
    let socket: SocketLike
    try {
      socket = openSocket(clientUrl(url))
    } catch (cause) {
      this.#fail(new UnreachableError(`Cannot connect to ${url}: ${messageOf(cause)}`, { cause }))
      return
    }
    this.#socket = socket
    const expire = () =>
      this.#fail(new UnreachableError(`${url} did not respond within ${Math.round(timeoutMs / 1000)} s.`))
    this.#timer = setTimeout(expire, timeoutMs)
    socket.onopen = () => {
      if (this.#expects !== 'open') return
      this.#expects = 'hello'
      // The node's handshake queue may have used up the time. Giving up now would waste the handshake.
      clearTimeout(this.#timer)
      this.#timer = setTimeout(expire, timeoutMs)
    }
    socket.onmessage = (event) => this.#receive(event.data)
    socket.onerror = (event: unknown) => {
      // A browser's event has no message.
      reason = messageOf(event, '')
    }
    socket.onclose = (event) =>
      this.#fail(
        this.#expects === 'open'
          ? new UnreachableError(`${url} cannot be reached: ${reason || whyClosed(url, event.code)}.`)
          : closeReason(url, { code: event.code, reason: event.reason || reason }, this.#statedReason),
      )
  }

  /** Gives up without calling a handler. */
  cancel(): void {
    this.#end()
    if (this.#socket) hangUp(this.#socket)
    this.#socket = null
  }

  #receive(data: unknown): void {
    let frames: ServerFrame[]
    try {
      frames = parseMessage(data)
    } catch (error) {
      this.#fail(error as Error)
      return
    }
    for (const [i, frame] of frames.entries()) {
      if (this.#expects === 'nothing') return
      if (frame.t === 'error' && frame.fatal) this.#refused(frame)
      else if (frame.t === 'hello' && this.#expects === 'hello') this.#greeted(frame)
      else if (frame.t === 'ready' && this.#expects === 'ready' && this.#hello) {
        const socket = this.#socket!
        this.#socket = null
        this.#end()
        this.#o.onReady({
          url: this.#o.url,
          socket,
          hello: this.#hello,
          ready: frame,
          rest: frames.slice(i + 1),
        })
        return
      } else if (frame.t !== 'pong' && frame.t !== 'notice')
        this.#fail(new UnreachableError(`${this.#o.url} sent "${frame.t}" instead of "${this.#expects}".`))
    }
  }

  #refused(frame: Extract<ServerFrame, { t: 'error' }>): void {
    this.#statedReason = frame.message
    // The rejection of a replacement says nothing about the session at other nodes.
    const isLocal = this.#isReplaced && frame.code === 'proof-invalid'
    this.#fail(isLocal ? new UnreachableError(frame.message) : refusalOf(frame))
  }

  #greeted(hello: HelloFrame): void {
    this.#expects = 'ready'
    this.#hello = hello
    if (hello.protocol !== protocolVersion) {
      const message = `The node uses protocol version ${hello.protocol}, but this client uses ${protocolVersion}. Update the older one.`
      this.#fail(new ConnectionStoppedError('bad-request', message))
      return
    }
    this.#authFrame(hello)
      .then((frame) => this.#socket?.send(JSON.stringify(frame)))
      .catch((cause) =>
        this.#fail(
          cause instanceof ConnectionStoppedError
            ? cause
            : new UnreachableError(`The credentials cannot be prepared: ${messageOf(cause)}`, { cause }),
        ),
      )
  }

  async #authFrame(hello: HelloFrame): Promise<ClientFrame> {
    const { credentials, url } = this.#o
    const replaced = credentials.credentialsAt?.(url) ?? null
    this.#isReplaced = replaced !== null
    const { token: source, deviceKey, program } = { ...credentials, ...replaced }
    const frame: Extract<ClientFrame, { t: 'auth' }> = {
      t: 'auth',
      ordered: true,
      kinds: [...operationKinds],
    }
    const token = typeof source === 'function' ? await source(url) : source
    if (token !== undefined) frame.token = token
    if (program !== undefined) frame.client = program
    if (credentials.previews) frame.previews = true
    if (credentials.probes) frame.probes = true
    if (credentials.memberChanges === false) frame.memberChanges = false
    const timeline = this.#o.timeline()
    if (timeline !== null) frame.branch = timeline
    if (deviceKey) {
      const htu = clientProofTarget(url)
      frame.proof = await deviceKey.proof({
        htm: 'GET',
        htu,
        nonce: hello.nonce,
        atMs: hello.at,
        ...(token ? { token } : {}),
      })
    }
    return frame
  }

  #fail(error: Error): void {
    if (this.#expects === 'nothing') return
    this.cancel()
    this.#o.onFailed(error)
  }

  #end(): void {
    this.#expects = 'nothing'
    clearTimeout(this.#timer)
  }
}

/** A browser does not tell a page why a connection was refused; most often it is that the page is no page of the node. */
function whyClosed(url: string, code: number): string {
  const page = globalThis.location?.origin
  return page === undefined || page === nodeOrigin(url)
    ? `close code ${code}`
    : `the node is down or does not allow the origin ${page} (setting allowedOrigins)`
}

/** Closes a socket, and cuts it where that can be done: a closing handshake with a dead node would keep it for long. */
export function hangUp(socket: SocketLike): void {
  silence(socket)
  const timer = setTimeout(() => socket.terminate?.(), clientBounds.hangUpMs)
  socket.onclose = () => clearTimeout(timer)
  socket.close(1000)
}
