import {
  type EdgeCertificate,
  type EdgeCertify,
  type LineClass,
  type LineSettings,
  lineSettings,
} from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import type { LinkStreams } from '../../../../edge/link/link-streams.ts'
import type { LinkUsage } from '../../../../edge/link/link-usage.ts'
import { type LineSocket, PacedLink } from '../../../../edge/link/paced-link.ts'
import { type PagerLink, pagerRequestSchema } from '../../../../edge/link/pager-requests.ts'
import type {
  Answer,
  CoreFrame,
  EdgeFrame,
  ReplicaPosition,
  TellOptions,
} from '../../../../edge/link/protocol.ts'
import { TellQueue } from '../../../../edge/link/tell-queue.ts'
import type { Log } from '../../../../log/log.ts'
import type { Clock } from '../../../../platform/clock.ts'
import type { Logger } from '../../../../platform/logger.ts'
import type { Settled } from '../../../messaging/messages/conversations.ts'
import type { About, Replicator } from '../feed/replicator.ts'
import type { ForwardedWrites } from '../inbound/forwarded-writes.ts'
import type { UnstoredFeed } from './unstored-feed.ts'

/** Frames of the edge that wait, before nothing more is read from its socket. */
const mostIncoming = 100

/** What a line needs of its socket: a WebSocket, or a file that somebody carries. */
export interface EdgeSocket extends LineSocket {
  pause(): void
  resume(): void
  terminate(): void
  close(code?: number, reason?: string): void
}

export interface EdgeLinkOptions {
  socket: EdgeSocket
  /** Counts what was written into the connection. */
  wire: { readonly bytesWritten: number }
  streams: LinkStreams
  usage: LinkUsage
  settings: () => LineSettings
  clock: Pick<Clock, 'monotonic'>
  follower: Replicator
  forwardedWrites: ForwardedWrites
  /** Absent if the edge node gets no forwarded pages. */
  pagers?: PagerLink | undefined
  unstored?: Pick<UnstoredFeed, 'take'>
  log: Pick<Log, 'index' | 'readIndex'>
  certify: (request: EdgeCertify) => Promise<EdgeCertificate>
  logger: Logger
}

/** Home's end of the line to one edge node: frames go out one after the other, and come in so. */
export class EdgeLink {
  readonly follower: Replicator
  readonly forwardedWrites: ForwardedWrites
  readonly #o: EdgeLinkOptions
  readonly #paced: PacedLink
  /** What the edge node goes by until it hears something else. */
  #toldSettings = JSON.stringify(lineSettings.parse({}))
  readonly told = new TellQueue()
  readonly #urgentTold = new TellQueue()
  readonly #incoming: EdgeFrame[] = []
  #isTaking = false
  #isOpen = true
  #isReadOnly = false
  #replicates = true
  /** The log index up to which all records have been sent. */
  #recordsIndex = -1

  constructor(options: EdgeLinkOptions) {
    this.#o = options
    this.follower = options.follower
    this.forwardedWrites = options.forwardedWrites
    const own = { next: (kind: LineClass) => text(this.#next(kind)) }
    const state = { next: (kind: LineClass, room: number) => text(this.#nextState(kind, room)) }
    const pages = {
      next: (kind: LineClass, room: number) =>
        this.#isReadOnly ? null : (options.pagers?.next(kind, room) ?? null),
    }
    // Also in the text class, which carries the records that a list may be waiting for.
    const unstored = {
      next: (kind: LineClass) =>
        kind === 'urgent' || kind === 'text'
          ? text(options.unstored?.take(this.#recordsIndex) ?? null)
          : null,
    }
    this.#paced = new PacedLink({ ...options, sources: [own, state, pages, unstored, options.streams] })
    options.socket.once('close', () => {
      this.#isOpen = false
      options.streams.cut()
      options.pagers?.close()
    })
  }

  begin(position: ReplicaPosition): void {
    this.follower.begin(position)
    this.wake()
  }

  /** @param position null: the site's state is at least as new as this node's */
  beginReadOnly(position: ReplicaPosition | null): void {
    this.#isReadOnly = true
    this.#replicates = position !== null
    if (position === null) this.#recordsIndex = this.#o.log.index
    else this.begin(position)
  }

  /** On a read-only link. A pager that fails to authenticate gets no alarms. */
  subscribePager(request: unknown): void {
    if (pagerRequestSchema.safeParse(request).data?.type === 'subscribe')
      this.#o.pagers?.handle(request).catch(() => {})
  }

  /** Something may have changed: it leaves when there is room. */
  wake(): void {
    this.#paced.wake()
  }

  tell(kind: string, payload: unknown, { isUrgent }: TellOptions = {}): void {
    const queue = isUrgent ? this.#urgentTold : this.told
    queue.add({ t: 'tell', kind, payload })
    this.wake()
  }

  #next(kind: LineClass): CoreFrame | null {
    if (kind === 'marks') return this.told.take() ?? null
    const settings = this.#o.settings()
    const known = JSON.stringify(settings)
    if (kind !== 'urgent') return null
    if (this.#toldSettings === known) return this.#urgentTold.take() ?? null
    this.#toldSettings = known
    return { t: 'line', settings }
  }

  /** A line may outlast the database of a node that stops. */
  #nextState(kind: LineClass, room: number): CoreFrame | null {
    if (!this.#isOpen || !this.#replicates) return null
    try {
      const frame = this.follower.next(kind, room)
      const isComplete =
        frame === null ? kind === 'text' : frame.index !== undefined && (kind === 'text' || kind === 'urgent')
      if (isComplete) this.#recordsIndex = this.#o.log.index
      return frame
    } catch (error) {
      this.#fail(error, 'data to replicate to an edge node could not be read')
      return null
    }
  }

  #fail(error: unknown, what: string): void {
    this.#o.logger.error({ err: error, edge: this.follower.edge?.name }, what)
    this.#isOpen = false
    this.#o.socket.terminate()
  }

  receive(frame: EdgeFrame): void {
    this.#incoming.push(frame)
    if (this.#incoming.length > mostIncoming) this.#o.socket.pause()
    if (!this.#isTaking) void this.#take()
  }

  /** The edge was removed: it is told so, and comes back rarely. */
  remove(): void {
    this.#o.socket.close(closeCodes.revoked, 'this edge node was removed')
  }

  async #take(): Promise<void> {
    this.#isTaking = true
    for (
      let frame = this.#incoming.shift();
      frame !== undefined && this.#isOpen;
      frame = this.#incoming.shift()
    ) {
      if (this.#incoming.length < mostIncoming) this.#o.socket.resume()
      try {
        await this.#handle(frame)
      } catch (error) {
        this.#fail(error, 'a frame from an edge node could not be handled')
      }
    }
    this.#isTaking = false
  }

  async #handle(frame: EdgeFrame): Promise<void> {
    if (frame.t === 'say')
      for (const [n, command, writtenAt, proof = null, writer = null] of frame.said)
        await this.forwardedWrites.say(command, {
          writtenAt,
          proof,
          writer,
          settled: this.#settled(
            n,
            () => this.forwardedWrites.channelOf(channelOf(command), writer)?.no ?? 0,
          ),
          isOpen: () => this.#isOpen,
          meanwhile: () => this.#takeShown(),
        })
    else if (frame.t === 'marks') this.forwardedWrites.mark(frame.marks)
    else if (frame.t === 'show')
      await this.#answerWith(frame.n, () => this.forwardedWrites.delegated.show(frame))
    else if (frame.t === 'end')
      await this.#answerWith(frame.n, () => this.forwardedWrites.delegated.end(frame.tokenHash))
    else if (frame.t === 'certify') await this.#answerWith(frame.n, () => this.#o.certify(frame))
    else if (frame.t === 'pager')
      await this.#answerWith(frame.n, async () => this.#o.pagers?.handle(frame.request))
    else if (frame.t === 'ask') await this.#answerWith(frame.n, () => this.#o.log.readIndex(), 'all')
  }

  /** People sign in at the edge also while entries wait for room here. */
  async #takeShown(): Promise<void> {
    const at = this.#incoming.findIndex(({ t }) => t === 'show')
    if (at === -1) return
    for (const frame of this.#incoming.splice(at, 1)) await this.#handle(frame)
    await this.#takeShown()
  }

  #settled(n: number, channelNo: () => number): Settled {
    return (error, { seq, duplicate }, at) => {
      if (error === null) this.#answer([n, duplicate ? { seq, duplicate } : seq, at], [channelNo(), seq])
      // Whether it is stored nobody knows: the edge says it again on its next line, where it is stored once.
      else if (this.forwardedWrites.waitsFor(error)) this.#o.socket.terminate()
      else this.#refuse(n, error)
    }
  }

  async #answerWith(n: number, work: () => Promise<unknown>, about: About = null): Promise<void> {
    try {
      this.#answer([n, (await work()) ?? null, 0], about)
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      this.#refuse(n, error)
    }
  }

  #refuse(n: number, { code, message, retryAfterMs, text }: HoldfastError): void {
    const refusal = [n, code, message, retryAfterMs] as const
    this.#answer(text ? [...refusal, text] : [...refusal], null)
  }

  #answer(answer: Answer, about: About): void {
    this.follower.answer(answer, about)
    this.wake()
  }
}

const text = (frame: CoreFrame | null): string | null => (frame === null ? null : JSON.stringify(frame))

/** The number of its channel; none other than an entry gets an answer with a place. */
const channelOf = (command: unknown): number => (Array.isArray(command) ? Number(command[1]) : 0)
