import { setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { WebSocket } from 'ws'
import type { Alerts } from '../../platform/alerts.ts'
import { linkBoundary } from '../../platform/error-boundary.ts'
import type { Logger } from '../../platform/logger.ts'
import { wording } from '../../platform/texts.ts'
import type { FacilityTime } from '../facility-time.ts'
import { LinkPeers } from '../link-peers.ts'
import type { Commit, Log, Settle } from '../log.ts'
import { shuttingDown } from '../settle.ts'
import { StageTimes } from '../stage-times.ts'
import { decode, encode, type FromWorker, logSocket, type Outcome, type ToWorker } from './protocol.ts'

/** Between two tries to reach the process that owns the log. */
const againMs = 500

export interface WorkerLinkOptions {
  dataDir: string
  services: readonly string[]
  version: string
  logger: Logger
  /** Nobody waits any more. */
  signal: AbortSignal
}

/** Waits until the process that owns the log of a data folder takes this one. @throws AbortError by `signal` */
export async function linkToLog({
  dataDir,
  services,
  version,
  logger,
  signal,
}: WorkerLinkOptions): Promise<WebSocket> {
  for (let told = ''; ;) {
    const tried = await greet(dataDir, { t: 'hello', version, services })
    if (tried instanceof WebSocket) return tried
    if (tried !== told) logger.info(`waiting for the log process of ${dataDir}: ${tried}`)
    told = tried
    await sleep(againMs, undefined, { signal })
  }
}

/** @returns the connection, or why there is none */
function greet(dataDir: string, hello: FromWorker): Promise<WebSocket | string> {
  return new Promise((resolve) => {
    const socket = new WebSocket(`ws+unix:${logSocket(dataDir)}:/`, {
      perMessageDeflate: false,
      // Between two messages what waits for the first one goes on.
      allowSynchronousEvents: false,
    })
    socket.once('open', () => socket.send(encode(hello)))
    socket.once('message', () => resolve(socket))
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
    socket.once('close', (_code, reason) => resolve(String(reason)))
  })
}

/**
 * The log as another process of the same node sees it: the database is the same file, commits come over a socket, and commands go
 * the other way.
 */
export class WorkerLog implements Log {
  index = 0
  chain = ''
  readonly revision = 0
  readonly stages = new StageTimes()
  /** The process that owns the log, with which this one shares who is there. */
  readonly peers = new LinkPeers((kind, payload) => this.#say({ t: 'tell', kind, payload }))
  readonly #socket: WebSocket
  readonly #clock: FacilityTime
  readonly #onGone: () => void
  readonly #waiting = new Map<number, Settle>()
  #last = 0
  #toPropose: [number, string, string | undefined][] = []
  #listener: (commit: Commit) => void = () => {}
  #begun = Promise.withResolvers<void>()
  #isStopping = false

  /** @param socket of `linkToLog` */
  constructor(
    socket: WebSocket,
    { clock, logger, onGone }: { clock: FacilityTime; logger: Logger; onGone: () => void },
  ) {
    this.#socket = socket
    this.#clock = clock
    this.#onGone = onGone
    socket.removeAllListeners()
    const boundary = linkBoundary(logger, socket, { transport: 'worker socket' })
    socket.on(
      'message',
      boundary.guard((data) => this.#heard(decode<ToWorker>(data as Buffer))),
    )
    socket.on('error', () => {})
    socket.once('close', () => this.#gone())
    // Nobody may wait for it.
    this.#begun.promise.catch(() => {})
  }

  onCommit(listener: (commit: Commit) => void): void {
    this.#listener = listener
  }

  /** @throws HoldfastError when the other process ended meanwhile */
  async start(): Promise<void> {
    if (this.#socket.readyState !== WebSocket.OPEN) throw shuttingDown()
    this.#say({ t: 'begin' })
    await this.#begun.promise
  }

  /** Takes requests from now on. */
  ready(): void {
    this.#say({ t: 'ready' })
  }

  /** The process that owns the log finds out whether there is a copy of this node. */
  suspect(address: string, port: number): void {
    this.#say({ t: 'copy', address, port })
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    this.#socket.close()
  }

  admit(): void {
    if (this.#isStopping || this.#socket.readyState !== WebSocket.OPEN) throw shuttingDown()
  }

  propose(command: string, settle: Settle, who?: string): void {
    this.admit()
    this.#toPropose.push([this.#ask(settle), command, who])
    if (this.#toPropose.length > 1) return
    setImmediate(() => {
      const commands = this.#toPropose
      this.#toPropose = []
      this.#say({ t: 'propose', commands })
    })
  }

  /** @throws HoldfastError when this node cannot know */
  readIndex(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.admit()
      this.#say({ t: 'newest', n: this.#ask((error) => (error === null ? resolve() : reject(error))) })
    })
  }

  holdCheckpoints(): void {}

  /** What is wrong here is shown by the process that owns the log. */
  tellAlerts(alerts: Alerts): void {
    const [raise, clear] = [alerts.raise.bind(alerts), alerts.clear.bind(alerts)]
    alerts.raise = (level, code, message) => {
      raise(level, code, message)
      this.#say({ t: 'alert', code, alert: { level, ...wording(message) } })
    }
    alerts.clear = (code) => {
      clear(code)
      this.#say({ t: 'alert', code, alert: null })
    }
  }

  #say(message: FromWorker): void {
    if (this.#socket.readyState === WebSocket.OPEN) this.#socket.send(encode(message))
  }

  #ask(settle: Settle): number {
    this.#last += 1
    this.#waiting.set(this.#last, settle)
    return this.#last
  }

  #heard(message: ToWorker): void {
    if (message.t === 'begun') {
      const { index, chain, at } = message
      Object.assign(this, { index, chain })
      this.#clock.begin(at)
      this.#begun.resolve()
    } else if (message.t === 'commit') {
      const { commit, chain } = message
      this.index = commit.index
      this.chain = chain
      this.#clock.heard(commit.at)
      this.#listener(commit)
    } else if (message.t === 'outcomes') for (const outcome of message.outcomes) this.#settle(outcome)
    else if (message.t === 'tell') this.peers.heard(message.kind, message.payload)
  }

  #settle({ n, refused, value, at }: Outcome): void {
    const settle = this.#waiting.get(n)
    this.#waiting.delete(n)
    if (refused === null) return void settle?.(null, value, at)
    const { code, message, text, retryAfterMs } = refused
    settle?.(
      new HoldfastError(code, text ?? message, retryAfterMs === null ? {} : { retryAfterMs }),
      null,
      at,
    )
  }

  /** Whether what waits is stored nobody says any more. */
  #gone(): void {
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const settle of waiting) settle(shuttingDown(), null, 0)
    this.#begun.reject(shuttingDown())
    if (!this.#isStopping) this.#onGone()
  }
}
