import type { ClientRequest } from 'node:http'
import type { TLSSocket } from 'node:tls'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { type LineSettings, lineSettings } from '@holdfast/api/contract/edges'
import { closeCodes } from '@holdfast/api/contract/frames'
import { WebSocket } from 'ws'
import type { Clock } from '../../platform/clock.ts'
import { linkBoundary } from '../../platform/error-boundary.ts'
import { backoffMs } from '../../platform/jobs/backoff.ts'
import type { Logger } from '../../platform/logger.ts'
import { parseJson } from '../../platform/parse-json.ts'
import type { VersionGuard } from '../../platform/version-window.ts'
import { refuseEdge } from '../../trust/edge-mark.ts'
import { CoreProbe } from './core-probe.ts'
import { LinkSilence } from './link-silence.ts'
import type { LinkStream } from './link-stream.ts'
import { LinkStreams, type Meter, type StreamAbout } from './link-streams.ts'
import { LinkUsage } from './link-usage.ts'
import { PacedLink } from './paced-link.ts'
import type { PagerRequest } from './pager-requests.ts'
import {
  type CoreFrame,
  edgePath,
  type HelloFrame,
  type ReplicaPosition,
  type StateFrame,
  type TellFrame,
} from './protocol.ts'
import { SendQueue } from './send-queue.ts'
import { TlsResumption } from './tls-resumption.ts'

export const lineBounds = {
  /** A line without any sign of life for so long is cut. */
  silenceMs: 20_000,
  pingMs: 5_000,
  connectMs: 10_000,
  /** After a ping or a connection attempt has had no answer for this long, the core nodes get as long to answer a health check. */
  probeAfterMs: 2_000,
  /** The pause after health checks that blamed the link rather than the node. Their handshakes would congest a slow link. */
  probePauseMs: 60_000,
  /** Between the health checks of the other core nodes, while the connected one is read-only. */
  seekWritableMs: 3_000,
  /** Between two tries: the first, doubled up to the longest. */
  backoff: { firstMs: 250, maxMs: 10_000 },
  /** An edge that was removed asks again so often: it may have been a mistake at the core. */
  refusedWaitMs: 60_000,
  /** One frame of the core: a page of the largest texts, each character escaped. */
  frameBytes: 64 * 1024 * 1024,
} as const

/** The core nodes share 1 entry in the version guard, because a link to any of them ends the refusal. */
const coreId = 'core'

export interface CoreLinkOptions {
  edgeId: string
  key: DeviceKey
  version: string
  versionGuard: Pick<VersionGuard, 'check'>
  /** Addresses of the core nodes, `https://host:port`. */
  urls: () => readonly string[]
  /** PEM of the authorities that the core's certificates are of. */
  authorities: () => string
  place: () => Promise<ReplicaPosition>
  onState: (frame: StateFrame) => void
  onTold: (frame: TellFrame) => void
  onCut: () => void
  /** Home does not know this edge any more; with its reason. */
  onRefused: (reason: string) => void
  clock: Clock
  logger: Logger
}

/** A connection to a cluster member that cannot write. */
export interface ReadOnlyLink {
  forwardsPages: boolean
  send(request: Extract<PagerRequest, { type: 'subscribe' }>): void
}

/** The edge's end of the link: it dials until a core node answers, again and again. */
export class CoreLink {
  /** What leaves when there is room. What is said into a line that is being cut, is said again on the next one. */
  readonly sendQueue = new SendQueue(() => this.#paced?.wake())
  readonly silence = new LinkSilence({ received: () => this.#wire?.bytesRead ?? 0, ping: () => this.#ping() })
  readonly #o: CoreLinkOptions
  #wire: { readonly bytesRead: number } | null = null
  /** Home has them, and says on each line what differs from the usual. */
  #settings: LineSettings = lineSettings.parse({})
  readonly usage: LinkUsage
  readonly #known = new TlsResumption()
  #socket: WebSocket | null = null
  #paced: PacedLink | null = null
  #streams: LinkStreams | null = null
  #heardAt = 0
  #tries = 0
  /** Place among the addresses from which the tries are counted. */
  #first = 0
  /** The address for the next attempt; null: the next one in turn. */
  #preferred: string | null = null
  /** Monotonic. */
  #probeFrom = Number.NEGATIVE_INFINITY
  #timer: NodeJS.Timeout | null = null
  #pinger: NodeJS.Timeout | null = null
  #isStopped = false

  constructor(options: CoreLinkOptions) {
    this.#o = options
    this.usage = new LinkUsage(options.clock, () => this.#settings)
  }

  /** Address of the node that it is connected to, or dials. */
  url = ''
  /** Set until `onCut` has returned. */
  readOnly: ReadOnlyLink | null = null

  start(): void {
    this.#pinger = setInterval(() => this.#ping(), lineBounds.pingMs)
    this.#dial()
  }

  stop(): void {
    this.#isStopped = true
    if (this.#timer) clearTimeout(this.#timer)
    if (this.#pinger) clearInterval(this.#pinger)
    this.#socket?.close()
    this.#socket?.terminate()
  }

  /** A connection to the core within the link; null while there is none. */
  stream(about: StreamAbout, meter?: Meter): LinkStream | null {
    return this.#streams?.open(about, meter) ?? null
  }

  /** What came was stored: after a cut the first try is at once. */
  isGood(): void {
    this.#tries = 0
  }

  /** Ends this connection and dials again. */
  cut(): void {
    this.#socket?.terminate()
  }

  /** Ends this connection and dials the given node. */
  failOver(url: string): void {
    this.#preferred = url
    this.#tries = 0
    this.cut()
  }

  #dial(): void {
    const urls = this.#o.urls()
    const url = this.#preferred ?? urls[(this.#first + this.#tries) % Math.max(1, urls.length)] ?? ''
    this.#preferred = null
    this.url = url
    const node = { url, authorities: this.#o.authorities() }
    const socket = new WebSocket(`${url.replace(/^https/, 'wss')}${edgePath}`, {
      ...this.#known.options(node),
      finishRequest: (request: ClientRequest) => {
        request.once('socket', (wire) => this.#known.watch(wire as TLSSocket, node))
        request.end()
      },
      // The types of ws have this option wrong; it is handed to node:tls as it is.
      ...({ checkServerIdentity: refuseEdge } as object),
      minVersion: 'TLSv1.3',
      handshakeTimeout: lineBounds.connectMs,
      maxPayload: lineBounds.frameBytes,
      perMessageDeflate: true,
    })
    this.#socket = socket
    this.#heardAt = this.#o.clock.monotonic()
    this.#wire = null
    this.#expectAnswer(socket)
    let problem = ''
    const streams = new LinkStreams({ wake: () => this.#paced?.wake() })
    socket.once('upgrade', ({ socket: wire }) => {
      const { clock } = this.#o
      this.#settings = lineSettings.parse({})
      const sources = [this.sendQueue, streams]
      this.#streams = streams
      this.#wire = wire
      this.#paced = new PacedLink({
        socket,
        wire,
        sources,
        clock,
        usage: this.usage,
        settings: () => this.#settings,
      })
    })
    const boundary = linkBoundary(this.#o.logger, socket, { transport: 'edge link', url })
    socket.on(
      'message',
      boundary.guard((data, isBinary) => {
        this.#heard()
        if (isBinary) return streams.receive(data as Buffer) || socket.terminate()
        const frame = parseJson(String(data))
        if (frame === undefined)
          throw new Error('The core sent a frame that is not JSON, or is nested too deeply.')
        this.#receive(socket, frame as CoreFrame)
      }),
    )
    socket.on('pong', () => this.#heard())
    socket.on('ping', () => this.#heard())
    socket.on('error', (error) => {
      problem = error.message
    })
    socket.once('close', (code, reason) => {
      this.#paced = null
      this.#streams = null
      this.sendQueue.clear()
      streams.cut()
      if (this.#isStopped) return
      const isRefused = code === closeCodes.revoked
      if (isRefused) this.#o.onRefused(String(reason))
      this.#o.logger.debug({ url: this.url, code, problem }, 'no link to the core')
      this.#o.onCut()
      this.readOnly = null
      const waitMs = isRefused ? lineBounds.refusedWaitMs : backoffMs(lineBounds.backoff, this.#tries + 1)
      // Who is sent away goes on at the next node.
      if (code === closeCodes.shuttingDown && this.#tries === 0) this.#first = urls.indexOf(url)
      this.#tries += 1
      // Edges that lost the same core do not come back in the same moment.
      this.#timer = setTimeout(() => this.#dial(), waitMs * (0.5 + Math.random() / 2))
    })
  }

  #receive(socket: WebSocket, frame: CoreFrame): void {
    const cut = () => socket.terminate()
    if (frame.t === 'hello') this.#follow(socket, frame).catch(cut)
    else if (frame.t === 'known') this.#tellPlace(socket).catch(cut)
    else if (frame.t === 'tell') this.#o.onTold(frame)
    else if (frame.t === 'line') this.#settings = frame.settings
    else if (frame.t === 'read-only') {
      this.readOnly = {
        forwardsPages: frame.forwardsPages,
        send: (request) => this.sendQueue.ask({ t: 'pager', n: 0, request }),
      }
      this.#o.logger.info({ home: this.url }, 'receiving unstored alarms from a read-only core node')
      this.isGood()
      this.#seekWritable(socket)
    } else this.#o.onState(frame)
  }

  /** Leaves a read-only node as soon as another one can write. The timeout is that of a connection attempt, so a slow link passes too. */
  #seekWritable(socket: WebSocket): void {
    const probe = new CoreProbe(this.#o.authorities, lineBounds.connectMs)
    const asking = new Set([this.url])
    const ask = async (url: string) => {
      asking.add(url)
      const health = await probe.ask(url)
      asking.delete(url)
      if (health?.state === 'writable' && socket.readyState === WebSocket.OPEN) this.failOver(url)
    }
    const timer = setInterval(() => {
      for (const url of this.#o.urls()) if (!asking.has(url)) void ask(url)
    }, lineBounds.seekWritableMs)
    socket.once('close', () => {
      clearInterval(timer)
      probe.close()
    })
  }

  async #follow(socket: WebSocket, hello: HelloFrame): Promise<void> {
    const { edgeId: edge, key, version } = this.#o
    const { nonce, at: atMs } = hello
    if (!(await this.#isCompatible(this.url, hello))) return socket.terminate()
    const proof = await key.proof({ htm: 'GET', htu: `${this.url}${edgePath}`, nonce, atMs })
    if (socket === this.#socket) this.sendQueue.ask({ t: 'follow', edge, version, proof })
  }

  async #isCompatible(url: string, { version }: HelloFrame): Promise<boolean> {
    const { versionGuard, authorities } = this.#o
    if (version !== undefined) return versionGuard.check(coreId, { name: null, version }) === null
    // A core that states no version is too old. It is asked for it, so that the alert can name it.
    const probe = new CoreProbe(authorities, lineBounds.silenceMs)
    const node = await probe.identify(url)
    probe.close()
    if (node !== null) versionGuard.check(coreId, node)
    return false
  }

  async #tellPlace(socket: WebSocket): Promise<void> {
    const position = await this.#o.place()
    if (socket === this.#socket) this.sendQueue.ask({ t: 'place', place: position })
  }

  #heard(): void {
    this.#heardAt = this.#o.clock.monotonic()
  }

  #ping(): void {
    const socket = this.#socket
    if (socket?.readyState !== WebSocket.OPEN) return
    if (this.#o.clock.monotonic() - this.#heardAt > lineBounds.silenceMs) socket.terminate()
    else {
      socket.ping()
      this.#expectAnswer(socket)
    }
  }

  /** A frozen or powerless node closes nothing, and only the other nodes' answers distinguish it from a slow link. */
  #expectAnswer(socket: WebSocket): void {
    if (this.#o.urls().length < 2) return
    const received = this.#wire?.bytesRead
    const isSilent = () =>
      socket === this.#socket && socket.readyState !== WebSocket.CLOSED && this.#wire?.bytesRead === received
    const check = async () => {
      const other = isSilent() ? await this.#findReplacement() : undefined
      if (other !== undefined && isSilent()) this.failOver(other)
    }
    setTimeout(() => void check(), lineBounds.probeAfterMs).unref()
  }

  /** @returns another node, preferably a writable one, if the current one does not answer */
  async #findReplacement(): Promise<string | undefined> {
    const { clock, urls, authorities } = this.#o
    if (clock.monotonic() < this.#probeFrom) return undefined
    this.#probeFrom = clock.monotonic() + lineBounds.probePauseMs
    const probe = new CoreProbe(authorities, lineBounds.probeAfterMs)
    const current = this.url
    const nodes = await Promise.all(
      urls().map(async (url) => ({ url, state: (await probe.ask(url))?.state })),
    )
    probe.close()
    const answering = nodes.filter(({ state }) => state !== 'down')
    if (answering.length === 0 || answering.some(({ url }) => url === current)) return undefined
    this.#probeFrom = Number.NEGATIVE_INFINITY
    const first = (wanted: string) => answering.find(({ state }) => state === wanted)?.url
    return first('writable') ?? first('read-only')
  }
}
