import { mkdirSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { closeCodes } from '@holdfast/api/contract/frames'
import { msg } from '@holdfast/api/contract/node-text'
import { type WebSocket, WebSocketServer } from 'ws'
import { services as allServices, type Config, type Service } from '../../../config/config.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { News, Part } from '../../../data/part.ts'
import type { Commit } from '../../../log/log.ts'
import {
  decode,
  encode,
  type FromWorker,
  logSocket,
  requestSocket,
  socketFolder,
} from '../../../log/worker/protocol.ts'
import { linkBoundary } from '../../../platform/error-boundary.ts'
import type { Logger } from '../../../platform/logger.ts'
import { watchLink } from '../../network/edges/link/link-watch.ts'
import { ProcessLink, type ProcessLinkOptions } from './process-link.ts'

/** So long requests wait for a process that starts with this one or at its word, and for one that died, looking so often. */
const patience = { startMs: 10_000, deathMs: 3000, everyMs: 100 } as const
/** Of a connection that ended without a word (RFC 6455, section 7.4.1). */
const abnormalClosure = 1006
/** By the code with which its connection ended. Nobody waits for one that was stopped. */
const backWithinMs: Record<number, number> = {
  [closeCodes.shuttingDown]: patience.startMs,
  [abnormalClosure]: patience.deathMs,
}

export interface ProcessesOptions
  extends Pick<
    ProcessLinkOptions,
    | 'log'
    | 'clock'
    | 'presence'
    | 'typing'
    | 'alerts'
    | 'onCopy'
    | 'loads'
    | 'nodeJobs'
    | 'heartbeats'
    | 'unstored'
    | 'takeDelegated'
  > {
  dataDir: string
  /** Services that this process leaves to others. */
  others: readonly Service[]
  version: string
  logger: Logger
}

/** The other processes of this node: they read its database, and use the log of this one. */
export class Processes implements Part {
  readonly name = 'processes'
  readonly hears: Omit<News, 'addresses' | 'siteCertificate' | `sharedAddress${string}`> = {
    setUp: () => this.restart('the node was set up'),
    certificates: () => this.restart("the node's keys changed"),
    nodeSettings: () => this.restart("the node's discovery settings changed", 'discovery'),
    givesWay: () => this.restart('a copy of this node was detected or has gone'),
  }
  readonly #o: ProcessesOptions
  readonly #links = new Map<WebSocket, ProcessLink>()
  #server: Server | null = null
  /** Leaving `discovery` out of `services` switches it off, so it is missing only after a worker process has run it. */
  #hadDiscovery = false
  /** Until when each service is waited for, by the monotonic clock. */
  readonly #dueAt = new Map<Service, number>()

  constructor(options: ProcessesOptions) {
    this.#o = options
    this.#expect(options.others, patience.startMs)
  }

  /** Services that this process leaves to others. */
  get others(): readonly Service[] {
    return this.#o.others
  }

  async start(): Promise<void> {
    const { dataDir, others } = this.#o
    if (others.length === 0) return
    const path = logSocket(dataDir)
    mkdirSync(socketFolder(dataDir), { recursive: true, mode: 0o700 })
    rmSync(path, { force: true })
    const server = createServer()
    new WebSocketServer({ server, perMessageDeflate: false }).on('connection', (socket) => {
      socket.on('error', () => {})
      socket.once(
        'message',
        this.#hearing(socket, (hello) => this.#greet(socket, hello)),
      )
    })
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen(path, resolve)
    })
    this.#server = server
    this.#expect(others, patience.startMs)
    this.#look()
  }

  stop(): void {
    this.#server?.close()
    this.restart('the main process is stopping')
  }

  /** The others, or the one with a service, restart, and read the node's keys and settings again. */
  restart(why: string, service?: Service): void {
    for (const [socket, { services }] of this.#links)
      if (service === undefined || services.includes(service)) socket.close(closeCodes.shuttingDown, why)
  }

  eachCommit(commit: Commit): void {
    if (this.#links.size === 0) return
    const bytes = encode({ t: 'commit', commit, chain: this.#o.log.chain })
    for (const link of this.#links.values()) link.committed(bytes)
  }

  /** Where another process takes the requests for a service; null: none has it. */
  async reach(service: Service): Promise<string | null> {
    for (;;) {
      const socket = this.#socketOf(service)
      if (socket !== null) return socket
      if (this.#o.clock.monotonic() >= (this.#dueAt.get(service) ?? 0)) return null
      await sleep(patience.everyMs)
    }
  }

  #expect(services: readonly Service[], withinMs: number): void {
    for (const service of services) this.#dueAt.set(service, this.#o.clock.monotonic() + withinMs)
  }

  /** A fault of another process must not end this one. */
  #hearing(socket: WebSocket, hear: (message: FromWorker) => void): (data: Buffer) => void {
    const boundary = linkBoundary(this.#o.logger, socket, { transport: 'worker socket' })
    return boundary.guard((data) => hear(decode<FromWorker>(data)))
  }

  #socketOf(service: Service): string | null {
    const link = this.#linkOf(service)
    return link?.isReady ? requestSocket(this.#o.dataDir, link.services) : null
  }

  #linkOf(service: Service): ProcessLink | undefined {
    return [...this.#links.values()].find(({ services }) => services.includes(service))
  }

  #greet(socket: WebSocket, hello: FromWorker): void {
    const services = hello.t === 'hello' ? (hello.services as Service[]) : []
    const why = this.#refusal(hello, services)
    if (why !== null) return void socket.close(closeCodes.shuttingDown, why)
    const link = new ProcessLink({ ...this.#o, services, socket, onReady: () => this.#look() })
    this.#links.set(socket, link)
    this.#hadDiscovery ||= services.includes('discovery')
    this.#expect(services, patience.startMs)
    socket.on(
      'message',
      this.#hearing(socket, (message) => link.heard(message)),
    )
    // One that hangs is missing, too.
    watchLink(socket, this.#o.clock)
    socket.once('close', (code) => {
      this.#links.delete(socket)
      this.#expect(services, backWithinMs[code] ?? 0)
      link.closed()
      this.#look()
    })
    socket.send(encode({ t: 'welcome' }))
    this.#o.logger.info({ services }, 'worker process connected')
  }

  #refusal(hello: FromWorker, services: readonly Service[]): string | null {
    const { version, others } = this.#o
    if (hello.t !== 'hello') return 'the worker process sent no hello message'
    if (hello.version !== version) return `the main process runs version ${version}, not ${hello.version}`
    const own = services.find((service) => !others.includes(service))
    if (own !== undefined) return `the main process already runs ${own}`
    const taken = services.find((service) => this.#linkOf(service) !== undefined)
    return taken === undefined ? null : `another worker process already runs ${taken}`
  }

  /** Says which services nobody has. */
  #look(): void {
    const { others, alerts } = this.#o
    if (this.#server?.listening !== true) return
    const missing = others.filter(
      (service) => this.#socketOf(service) === null && (service !== 'discovery' || this.#hadDiscovery),
    )
    if (missing.length === 0) alerts.clear('services')
    else
      alerts.raise(
        'alert',
        'services',
        msg`No process of this node runs these services: ${missing.join(', ')}. Start the worker processes that are configured for them.`,
      )
  }
}

export function processesPart(
  o: Omit<ProcessesOptions, 'dataDir' | 'others' | 'onCopy'> & {
    folder: Pick<DataFolder, 'path'>
    config: Pick<Config, 'services'>
  },
  copies: { suspect: ProcessesOptions['onCopy'] },
): Processes {
  return new Processes({
    ...o,
    dataDir: o.folder.path,
    others: allServices.filter((service) => !o.config.services.includes(service)),
    onCopy: (address, port) => copies.suspect(address, port),
  })
}
