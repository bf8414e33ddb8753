/**
 * Connections within the link: what people at an edge node ask the core, and their files. Each is a stream of bytes, so that HTTP needs to
 * know nothing of the line, and gives way to messages.
 *
 * A binary frame is a type, the number of a stream (4 bytes), and what belongs to it:
 *
 * - `open`: as JSON, the client's address, and whether it carries a file or an urgent post
 * - `data`: the next bytes
 * - `end`: no more comes
 * - `close`: nobody reads any more
 * - `taken`: so many more bytes may come (4 bytes)
 */

import { isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import type { LineClass } from '@holdfast/api/contract/edges'
import * as z from 'zod'
import { LinkStream } from './link-stream.ts'
import type { LinkUsage } from './link-usage.ts'
import type { LinkSource } from './paced-link.ts'

const types = { open: 0, data: 1, end: 2, close: 3, taken: 4 } as const
const headBytes = 5
/** In one frame: what is more urgent comes between two of them. */
const mostPiece = { urgent: 16 * 1024, text: 16 * 1024, files: 64 * 1024 }
/** What a frame takes on the line beside its content, with those of WebSocket and TLS around it. */
const frameBytes = 40
/** As many as an edge node has clients at most. */
const mostStreams = 20_000
/** Short frames that wait for the line: an end that does not take them loses it. */
const maxQueuedMessages = 20_000

/** What the core is told of a stream. */
export interface StreamAbout {
  /** Address of the client at the edge; empty: not known. */
  from: string
  isFile: boolean
  /** Sent in the urgent class. */
  isUrgent?: boolean
  /** A file transfer of the edge node itself (services/files/site/link-calls.ts), not HTTP. */
  isOwn?: boolean
  /** The stream carries this update bundle to the site. */
  bundle?: BundleRequest
}

const bundleRequest = z.object({ id: z.string().max(64), offset: z.int().min(0) })
export type BundleRequest = z.infer<typeof bundleRequest>

/** Serves the streams that request an update bundle. */
export interface BundleSource {
  serve(stream: Duplex, request: BundleRequest, link: Pick<SiteLink, 'edgeId' | 'usage'>): void
}

/** Counts bytes of a stream, in either direction. False: they are more than its holder may have, and the stream is cut. */
export type Meter = (bytes: number) => boolean

/** What the core knows of the link that carries an edge node's own stream. */
export interface SiteLink {
  edgeId: string
  remote: string
  usage: Pick<LinkUsage, 'allowedBytes' | 'lastHour'>
  hasChannel: (channelNo: number) => boolean
  /** Verifies a forwarded write, and returns its author's number. */
  authorOf: (write: unknown) => Promise<number>
}

type StreamClass = Exclude<LineClass, 'marks'>
export const classOf = ({ isFile, isUrgent }: StreamAbout): StreamClass =>
  isFile ? 'files' : isUrgent ? 'urgent' : 'text'

export interface LinkStreamsOptions {
  /** There is something to send. */
  wake: () => void
  /** The other end has opened a stream; absent where only this end does. */
  opened?: (stream: LinkStream, about: StreamAbout) => void
}

/** All streams of one line; they end with it. */
export class LinkStreams implements LinkSource {
  readonly #o: LinkStreamsOptions
  readonly #streams = new Map<number, LinkStream>()
  readonly #meters = new WeakMap<LinkStream, Meter>()
  /** Short frames, which go before the data of their class. */
  readonly #messages: Record<StreamClass, Buffer[]> = { urgent: [], text: [], files: [] }
  /** Numbers of the streams with data, those that waited longest first. */
  readonly #ready = { urgent: new Set<number>(), text: new Set<number>(), files: new Set<number>() }
  #last = 0

  constructor(options: LinkStreamsOptions) {
    this.#o = options
  }

  open(about: StreamAbout, meter?: Meter): LinkStream {
    this.#last += 1
    this.#say(classOf(about), frame(types.open, this.#last, Buffer.from(JSON.stringify(about))))
    return this.#add(this.#last, about, meter)
  }

  next(kind: LineClass, room: number): Buffer | null {
    if (kind === 'marks') return null
    const message = this.#messages[kind].shift()
    if (message !== undefined) return message
    const ready = this.#ready[kind]
    for (const no of ready) {
      ready.delete(no)
      const stream = this.#streams.get(no)
      const bytes = Math.min(stream?.readyBytes ?? 0, room, mostPiece[kind])
      if (stream === undefined || bytes === 0 || !this.#carries(stream, bytes)) continue
      const piece = stream.piece(bytes)
      // Behind the others.
      ready.add(no)
      return frame(types.data, no, piece)
    }
    return null
  }

  #carries(stream: LinkStream, bytes: number): boolean {
    if (this.#meters.get(stream)?.(frameBytes + bytes) !== false) return true
    stream.destroy()
    return false
  }

  /** @returns false when the other end does not keep to the rules: then the line is to be cut */
  receive(data: Buffer): boolean {
    try {
      this.#receive(data)
      return true
    } catch {
      return false
    }
  }

  #receive(data: Buffer): void {
    if (data.length < headBytes) throw new Error('a stream frame is too short')
    const { urgent, text, files } = this.#messages
    if (urgent.length + text.length + files.length > maxQueuedMessages)
      throw new Error('too many stream frames are queued')
    const [type, no, payload] = [data.readUInt8(0), data.readUInt32BE(1), data.subarray(headBytes)]
    // It may have been closed here meanwhile.
    const stream = this.#streams.get(no)
    if (type === types.open) this.#opened(no, payload)
    else if (stream === undefined) return
    else if (type === types.data) {
      if (this.#carries(stream, payload.length)) stream.received(payload)
    } else if (type === types.end) stream.ended()
    else if (type === types.taken) stream.mayWrite(payload.readUInt32BE(0))
    else if (type === types.close) {
      this.#streams.delete(no)
      stream.left()
    }
  }

  /** The line is cut. */
  cut(): void {
    const streams = [...this.#streams.values()]
    this.#streams.clear()
    for (const stream of streams) stream.destroy()
  }

  #opened(no: number, payload: Buffer): void {
    const { opened } = this.#o
    if (opened === undefined || this.#streams.has(no)) throw new Error('this stream cannot be opened')
    if (this.#streams.size >= mostStreams) {
      this.#say('text', frame(types.close, no))
      return
    }
    const { from, isFile, isUrgent, isOwn, bundle } = JSON.parse(payload.toString()) as Partial<StreamAbout>
    // It goes into headers, logs and audit events.
    const about = {
      from: isIP(from ?? '') === 0 ? '' : String(from),
      isFile: isFile === true || bundle !== undefined,
      ...(isUrgent === true && { isUrgent }),
      ...(isOwn === true && { isOwn }),
      ...(bundle !== undefined && { bundle: bundleRequest.parse(bundle) }),
    }
    opened(this.#add(no, about), about)
  }

  #add(no: number, about: StreamAbout, meter?: Meter): LinkStream {
    const kind = classOf(about)
    const ready = this.#ready[kind]
    const say = (type: number, payload?: Uint8Array) => {
      if (this.#streams.has(no)) this.#say(kind, frame(type, no, payload))
    }
    const stream = new LinkStream({
      ready: () => {
        ready.add(no)
        this.#o.wake()
      },
      end: () => say(types.end),
      closed: (isOver) => {
        if (!isOver) say(types.close)
        this.#streams.delete(no)
      },
      taken: (bytes) => {
        const payload = Buffer.alloc(4)
        payload.writeUInt32BE(bytes)
        say(types.taken, payload)
      },
    })
    this.#streams.set(no, stream)
    if (meter) this.#meters.set(stream, meter)
    // Its user hears that it was closed.
    stream.on('error', () => {})
    return stream
  }

  #say(kind: StreamClass, short: Buffer): void {
    this.#messages[kind].push(short)
    this.#o.wake()
  }
}

function frame(type: number, no: number, payload: Uint8Array = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(headBytes)
  head.writeUInt8(type, 0)
  head.writeUInt32BE(no, 1)
  return Buffer.concat([head, payload])
}
