import type { ServerFrame } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import type { Ability, Role } from '@holdfast/api/contract/policy'
import type { WebSocket } from 'ws'
import { takeUpTo } from '../platform/socket-payload.ts'
import type { SoundProbe } from './sound-probe.ts'
import type { WriteOrder } from './write-order.ts'

export interface SocketMeta {
  remote: string
  userAgent: string
  /** Session token of the browser's cookie, when the page came from this node. */
  cookieToken: string | null
  /** The Origin header of the upgrade. */
  pageOrigin?: string | undefined
  /** The Host header. */
  host?: string | undefined
  /** Is told who has signed in. */
  signedIn: (personId: string) => void
}

/** The part of a TLS socket that holds writes back, so that several frames leave in one record, and tells when they left. */
interface RawSocket {
  write(bytes: Buffer, done?: () => void): boolean
  cork(): void
  uncork(): void
  on(event: 'drain' | 'close', listener: () => void): unknown
  off(event: 'drain' | 'close', listener: () => void): unknown
}

/** One WebSocket of a client. Kept small: ten thousand of them idle at once. */
export class Connection {
  readonly socket: WebSocket
  readonly meta: SocketMeta
  readonly openedAt: number
  /** Unpredictable text of the hello frame that a device's proof must contain; dropped once used. */
  nonce: string
  /** 0 until the client has authenticated. */
  personNo = 0
  /** Frames that came before that. */
  openFrames = 0
  personId = ''
  sessionId = ''
  deviceId: string | null = null
  client = ''
  /** The kinds of entry that the client knows. */
  kinds: readonly string[] = []
  /** The IDs of the person's groups, as the client knows them. */
  groups: string[] = []
  /** What the person was when the connection was admitted. */
  role: Role = 'member'
  can: readonly Ability[] | undefined
  /** Its session was opened at this edge node during an outage. */
  isOffline = false
  /** Whether it gets what is written in the person's channels; an auditor does not, nor a program that may only post. */
  listens = false
  /** The protocol is for talk: policy may demand the proof of a device. */
  readonly isChat = true
  /** Number of the edge node through which it comes. */
  edge: number | undefined
  /** On which branch of the past the client keeps its places. */
  timeline = ''
  away = false
  /** Only of a client that reports whether it can sound. */
  probe: SoundProbe | null = null
  /** Its page is not on the screen. */
  isHidden = false
  /** The page's session cookie has authenticated it. */
  hasCookie = false
  watchesPresence = false
  watchesDevices = true
  watchesMembers = true
  /** Whether its channels come with their last message. */
  hasPreviews = false
  /** Everybody's presence is due at the end of this message. */
  wantsPresence = false
  closed = false
  /** The node ended it; otherwise its client left. */
  isSentAway = false
  /** Too much data waits in the socket; entries are left out until it drains, then the client resyncs. */
  lagging = false
  inflight = 0
  /** Of a client that has asked that no write overtakes a refused one. */
  order: WriteOrder | null = null
  /** How far the person has read, by number of the channels that this connection writes to. */
  readonly ownRead = new Map<number, number>()
  /** Reads under way or waiting, and the end of the last one. */
  reads = 0
  lastRead: Promise<void> | null = null
  /** Reasons for which nothing is read from the socket now. */
  private holds = 0
  private isFull = false
  /** Bad frames, forgiven one a minute. */
  faults = 0
  lastHeardAt: number
  pinged = false
  /** Acknowledgements and errors of this turn, sent as one array. */
  private pending: string[] = []

  constructor(socket: WebSocket, meta: SocketMeta, options: { now: number; nonce: string }) {
    this.socket = socket
    this.meta = meta
    this.openedAt = options.now
    this.lastHeardAt = options.now
    this.nonce = options.nonce
  }

  get remote(): string {
    return this.meta.remote
  }

  get silent(): SoundProbe['silent'] {
    return this.probe?.silent
  }

  send(frame: ServerFrame): void {
    this.sendText(JSON.stringify(frame))
  }

  sendText(text: string): void {
    if (!this.closed) this.socket.send(text)
  }

  /** A frame that is the same for many connections; left out while this one lags. It goes past ws, which would make it again for each. */
  sendFrame(frame: Buffer, done?: () => void): void {
    if (this.keepsUp() && this.socket.readyState === this.socket.OPEN) this.raw?.write(frame, done)
    else done?.()
  }

  /** Whether it takes what everybody gets; once it does not, that is left out until it has drained. */
  keepsUp(): boolean {
    this.lagging ||= this.socket.bufferedAmount > limits.connectionQueueBytes
    return !this.lagging && !this.closed
  }

  /** Adds to this turn's array; `flush` sends it. */
  push(text: string): void {
    this.pending.push(text)
  }

  flush(): void {
    const { pending } = this
    if (pending.length === 0) return
    this.pending = []
    this.sendText(pending.length === 1 ? (pending[0] as string) : `[${pending.join(',')}]`)
  }

  /** Stops reading from a client that does not read, until it has taken what waits for it. */
  holdWhileFull(): void {
    if (this.isFull || this.closed || this.socket.bufferedAmount <= limits.connectionQueueBytes) return
    this.isFull = true
    this.hold()
    void this.drained().then(() => {
      this.isFull = false
      this.release()
    })
  }

  /** Reads nothing more from the socket until `release` was called as often. */
  hold(): void {
    this.holds += 1
    if (this.holds === 1) this.socket.pause()
  }

  release(): void {
    this.holds -= 1
    if (this.holds === 0) this.socket.resume()
  }

  /** The client has signed in: its messages may be as large as the protocol allows. */
  admit(): void {
    takeUpTo(this.socket, limits.frameBytes)
    this.meta.signedIn(this.personId)
  }

  /** Resolves when the socket has room again, or is closed. */
  drained(): Promise<void> {
    const { raw } = this
    if (this.closed || !raw || this.socket.bufferedAmount <= limits.connectionQueueBytes)
      return Promise.resolve()
    return new Promise((resolve) => {
      const done = (): void => {
        raw.off('drain', done)
        raw.off('close', done)
        resolve()
      }
      raw.on('drain', done)
      raw.on('close', done)
    })
  }

  /** The underlying TLS socket, to cork it around a batch; ws has no public way to it. */
  get raw(): RawSocket | null {
    return (this.socket as unknown as { _socket: RawSocket | null })._socket
  }
}

/** A text as a server sends it in one frame (RFC 6455, section 5.2). */
export function textFrame(text: string): Buffer {
  const length = Buffer.byteLength(text)
  const headBytes = length < 126 ? 2 : length < 65_536 ? 4 : 10
  const frame = Buffer.allocUnsafe(headBytes + length)
  frame[0] = 0x81
  frame[1] = length < 126 ? length : length < 65_536 ? 126 : 127
  if (headBytes === 4) frame.writeUInt16BE(length, 2)
  if (headBytes === 10) frame.writeBigUInt64BE(BigInt(length), 2)
  frame.write(text, headBytes)
  return frame
}
