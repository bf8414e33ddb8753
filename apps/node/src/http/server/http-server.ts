import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer, type Server } from 'node:https'
import type { AddressInfo, Server as NetServer, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import type { TLSSocket } from 'node:tls'
import type { Caller } from '@holdfast/api/contract/calls'
import { voucherCookiePath } from '@holdfast/api/contract/device-voucher'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import { ErrorBoundary } from '../../platform/error-boundary.ts'
import { Job } from '../../platform/jobs/job.ts'
import { apiPrefix, handleApi } from '../api/api.ts'
import { handleHeartbeat, isHeartbeatPath } from '../api/heartbeat.ts'
import { HookRefusals } from '../api/hook-refusals.ts'
import { handleHook, hooksPrefix } from '../api/hooks.ts'
import { handlePublish, publishRouteOf } from '../api/ntfy-publish.ts'
import { handleTrpc, trpcPrefix } from '../api/trpc-http.ts'
import type { HttpDependencies, TlsMaterial } from '../dependencies.ts'
import { CertificateError, keptOut, noFacility } from '../errors.ts'
import { Admission } from '../limits/admission.ts'
import { JoinedRequest } from '../limits/body-pieces.ts'
import { addressScale, httpBounds } from '../limits/bounds.ts'
import { Connections } from '../limits/connections.ts'
import { Handshakes } from '../limits/handshakes.ts'
import { OpenConnections } from '../limits/open-connections.ts'
import { watchBody } from '../limits/unread-bodies.ts'
import { NtfySubscribe } from '../ntfy/subscribe.ts'
import { handOn, handOnTransfer, onwardOf } from '../proxy/onward.ts'
import { takeRequests } from '../proxy/service-requests.ts'
import { pathOf } from '../request.ts'
import { caFile } from '../static/ca-files.ts'
import { sdkPrefix, serveSdk } from '../static/sdk-files.ts'
import { serveUi } from '../static/static-ui.ts'
import { listUiFiles, type UiFiles } from '../static/ui-files.ts'
import { Downloads, downloadPrefix } from '../transfers/downloads.ts'
import { FileTransfers, filesPrefix } from '../transfers/file-transfers.ts'
import { SiteTransfers } from '../transfers/site-transfers.ts'
import { answer, answerRaw, answerRefusal, methodAllowed } from './answers.ts'
import { clientAddress, Proxies, tellAddress } from './client-address.ts'
import { HttpCounters } from './counters.ts'
import * as endpoints from './endpoints.ts'
import { hstsSecondsFor, setSecurityHeaders } from './headers.ts'
import { listen } from './listen.ts'
import { ManagedListeners } from './managed-listeners.ts'
import { answerPage, isMemberPage } from './other-pages.ts'
import { inOrder } from './pipelining.ts'
import { ProxyAdvice, webSocketRequired } from './proxy-advice.ts'
import { type ContextsByName, contextsByName, handshakeCallbacks, secureContextOptions } from './tls.ts'
import { clientPath, Upgrades } from './upgrades.ts'
import { storeVoucher } from './voucher-cookie.ts'

/** The node's one public port; docs/reference/http.md says what it answers. */
export class HttpServer implements AsyncDisposable {
  readonly jobs = [
    new Job({
      name: 'response-timeouts',
      everyMs: httpBounds.answerCheckMs,
      run: () => this.#admission.exchanges.sweep(),
    }),
  ]
  readonly #dependencies: HttpDependencies
  readonly #connections: Connections
  readonly #open: OpenConnections
  readonly #admission: Admission
  readonly #hookRefusals: HookRefusals
  readonly #counters = new HttpCounters()
  readonly #upgrades: Upgrades
  readonly #proxies: Proxies
  readonly #proxyAdvice: ProxyAdvice
  readonly #downloads: Downloads
  readonly #transfers: FileTransfers
  readonly #site: SiteTransfers | undefined
  readonly #pagers: NtfySubscribe | undefined
  #tls: TlsMaterial
  #byName: ContextsByName = () => undefined
  #server: Server | null = null
  #managed: ManagedListeners | null = null
  /** Listens for the other processes of this node. */
  #local: NetServer | null = null
  #ui: UiFiles | null = null
  #stopping = false

  constructor(dependencies: HttpDependencies) {
    this.#dependencies = dependencies
    this.#tls = dependencies.tls
    const { budgets, clock } = dependencies
    const { maxConnections, maxConnectionsPerAddress } = dependencies.config
    const countsAddresses = maxConnectionsPerAddress > 0
    this.#hookRefusals = new HookRefusals(dependencies)
    this.#admission = new Admission({
      budgets,
      clock,
      countsAddresses,
      addressScale: addressScale(maxConnectionsPerAddress),
    })
    this.#connections = new Connections(
      maxConnections,
      maxConnectionsPerAddress,
      this.#admission.takeConnection,
      dependencies.onConnectionLimit,
    )
    this.#open = new OpenConnections({ budgets, clock, maxConnectionsPerAddress })
    this.#upgrades = new Upgrades(dependencies)
    this.#proxies = new Proxies({
      trusted: dependencies.config.trustedProxies,
      relayKeys: dependencies.relayKeys,
      holdSilent: this.#admission.holdSilent,
    })
    this.#proxyAdvice = new ProxyAdvice(dependencies)
    this.#pagers = dependencies.pagerFeed && new NtfySubscribe(dependencies.pagerFeed, dependencies)
    if (this.#pagers) this.jobs.push(...this.#pagers.jobs)
    this.#downloads = new Downloads(dependencies)
    this.#transfers = new FileTransfers(dependencies)
    this.#site = dependencies.site && new SiteTransfers(dependencies.site, dependencies.clock)
  }

  /**
   * Listens.
   *
   * @returns the TCP port, which differs from the setting when that is 0, and the port from socket activation
   * @throws ListenError or CertificateError, each in one line that says how to fix it
   */
  async start(): Promise<{ port: number; managedPort: number | null }> {
    const { uiFolder, config } = this.#dependencies
    this.#ui = uiFolder === null ? null : listUiFiles(uiFolder)
    const server = this.#create()
    await listen(server, config.host, config.port)
    this.#server = server
    this.#managed = await ManagedListeners.start(this.#dependencies.listeningSockets ?? [], server, config)
    const { socketPath } = this.#dependencies
    if (socketPath !== undefined) this.#local = await takeRequests(socketPath, server)
    server.on('error', (error) => this.#dependencies.logger.error({ err: error }, 'the HTTP server failed'))
    return { port: (server.address() as AddressInfo).port, managedPort: this.#managed.port }
  }

  /**
   * Uses another certificate for connections from now on; those that are open keep theirs.
   *
   * @throws CertificateError; the old certificate stays in use
   */
  reloadCertificate(tls: TlsMaterial): void {
    try {
      const byName = contextsByName(tls)
      this.#server?.setSecureContext(secureContextOptions(tls))
      this.#byName = byName
    } catch (error) {
      throw new CertificateError(error)
    }
    this.#tls = tls
  }

  /** Cuts the uploads and downloads of sessions that ended; call it the moment they do. */
  closeSessions(ended: (caller: Caller) => boolean): void {
    this.#downloads.closeSessions(ended)
    this.#transfers.closeSessions(ended)
  }

  /** Answers over a connection within the line of an edge node, which TLS protects already. */
  serve(connection: Duplex, remote: string): void {
    tellAddress(connection, remote)
    if (this.#server === null) connection.destroy()
    else this.#server.emit('secureConnection', connection)
  }

  /** The ntfy app reconnects at once after an orderly end, but waits after a cut. */
  endPagerStreams(): void {
    this.#pagers?.closeStreams()
  }

  /** Stops to listen, tells WebSockets to go, waits a bounded time for what is under way, cuts the rest. */
  async [Symbol.asyncDispose](): Promise<void> {
    const server = this.#server
    if (server === null) return
    this.#server = null
    this.#stopping = true
    const closed = new Promise<void>((resolve) => server.close(() => resolve()))
    this.#managed?.close()
    this.#local?.close()
    this.#pagers?.stop()
    this.#upgrades.goAway(closeCodes.shuttingDown)
    const { clock } = this.#dependencies
    const deadline = clock.monotonic() + httpBounds.shutdownMs
    while (this.#connections.size > 0 && clock.monotonic() < deadline) {
      server.closeIdleConnections()
      await sleep(httpBounds.shutdownStepMs)
    }
    this.#connections.destroyAll()
    await closed
  }

  #create(): Server {
    const { config } = this.#dependencies
    let server: Server
    try {
      this.#byName = contextsByName(this.#tls)
      server = createServer({
        ...secureContextOptions(this.#tls),
        ...handshakeCallbacks((name) => this.#byName(name), this.#tls.acmeChallenge),
        // `Handshakes` applies `headersTimeoutMs`, which a storm extends up to this.
        handshakeTimeout: config.requestTimeoutMs,
        headersTimeout: config.headersTimeoutMs,
        requestTimeout: Math.max(config.requestTimeoutMs, config.headersTimeoutMs),
        keepAliveTimeout: httpBounds.keepAliveMs,
        connectionsCheckingInterval: Math.min(httpBounds.timeoutCheckMs, config.headersTimeoutMs),
        maxHeaderSize: httpBounds.headerBytes,
        IncomingMessage: JoinedRequest,
        // Node would answer by itself, past every bound.
        requireHostHeader: false,
      })
    } catch (error) {
      throw new CertificateError(error)
    }
    server.maxHeadersCount = httpBounds.headersCount
    server.maxConnections = config.maxConnections
    const handshakes = Handshakes.lead(server, config, (socket, goOn) => {
      if (this.#connections.take(socket)) this.#open.add(socket, goOn)
    })
    if (config.maxConnectionsPerAddress > 0) server.on('cut', (socket: Socket) => handshakes.wasCut(socket))
    server.on('secureConnection', (socket) => this.#open.secured(socket))
    server.on('drop', (dropped) => this.#connections.countDropped(dropped?.remoteAddress ?? ''))
    server.on('tlsClientError', sayHttps)
    server.on('tlsClientError', (error, socket) =>
      this.#proxyAdvice.handshakeFailed(error, clientAddress(socket)),
    )
    server.on('clientError', (error, socket) => this.#clientFailed(error, socket as Socket))
    const take = (request: IncomingMessage, response: ServerResponse) =>
      inOrder(
        response,
        this.#boundaryOf(request).guard(() => {
          this.#open.use(request.socket, response)
          if (request.url?.startsWith('/readyz')) handshakes.checkedHealth(request.socket)
          this.#proxyAdvice.inspect(request, { isTrusted: this.#proxies.heard(request), isUpgrade: false })
          return this.#handle(request, response)
        }),
      )
    server.on('request', take)
    // An expectation that is not known may be ignored (RFC 9110, section 10.1.1).
    server.on('checkExpectation', take)
    server.on('upgrade', (request, socket, head) =>
      this.#boundaryOf(request).run(() => {
        this.#open.use(socket)
        this.#proxyAdvice.inspect(request, { isTrusted: this.#proxies.heard(request), isUpgrade: true })
        return this.#pagers?.serves(pathOf(request))
          ? this.#pagers.upgrade(request, socket, head)
          : this.#upgrades.handle(request, socket, head)
      }),
    )
    this.#hearProxies(server)
    return server
  }

  /** For an error that cannot be answered with status 500. */
  #boundaryOf({ socket }: IncomingMessage): ErrorBoundary {
    return new ErrorBoundary(this.#dependencies.logger, { transport: 'http' }, () => socket.destroy())
  }

  /** Whatever takes a connection takes it once its proxy has said whose it is. */
  #hearProxies(server: Server): void {
    const { headersTimeoutMs } = this.#dependencies.config
    const takers = server.listeners('connection')
    server.removeAllListeners('connection')
    server.on('connection', (socket: Socket) =>
      this.#proxies.accept(socket, headersTimeoutMs, () => {
        for (const take of takers) take.call(server, socket)
      }),
    )
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { config, domain } = this.#dependencies
    setSecurityHeaders(response, hstsSecondsFor(request.headers.host, config.hstsSeconds, domain()))
    // A server that serves nobody says so, so that the client takes its next request elsewhere.
    if (this.#stopping || this.#dependencies.closed() !== null) response.setHeader('Connection', 'close')
    this.#counters.count(response)
    watchBody(response)
    try {
      if (request.httpVersion === '1.1' && request.headers.host === undefined) {
        response.setHeader('Connection', 'close')
        throw new HoldfastError('bad-request', 'The Host header is missing.')
      }
      await this.#route(request, response, pathOf(request))
    } catch (error) {
      if (error instanceof HoldfastError && !response.headersSent) return answerRefusal(response, error)
      // The client went away in the middle. That is no fault, and must not fill the log.
      if (request.readableAborted && (error as NodeJS.ErrnoException).code === 'ECONNRESET') return
      this.#dependencies.logger.error({ err: error, method: request.method }, 'a request failed')
      if (response.headersSent) response.destroy()
      else answer(response, { status: 500, body: 'Internal error. See the node log.\n' })
    }
  }

  /** A request that is broken, or takes too long. Uploads may take long; they are cut when nothing comes any more. */
  #clientFailed({ code }: NodeJS.ErrnoException, socket: Socket): void {
    const isLate = code === 'ERR_HTTP_REQUEST_TIMEOUT'
    if (isLate && (this.#transfers.isUploading(socket) || this.#dependencies.remoteCore?.isUploading(socket)))
      return
    const isHttp = isLate || code?.startsWith('HPE_')
    // Nobody reads an answer before TLS stands, and the connection would stay for it.
    if (!socket.writable || !isHttp) return void socket.destroy()
    if (isLate) answerRaw(socket, 408, 'The request timed out.')
    else if (code === 'HPE_HEADER_OVERFLOW') answerRaw(socket, 431, 'The headers are too large.')
    else answerRaw(socket, 400, 'Invalid HTTP request.')
  }

  async #route(request: IncomingMessage, response: ServerResponse, path: string): Promise<void> {
    if (this.#pagers?.serves(path))
      return this.#pagers.handle(request, response, () => this.#admission.takeOpen(request, response))
    if (path === voucherCookiePath) {
      this.#admission.takeOpen(request, response)
      return storeVoucher(this.#dependencies, request, response)
    }
    const isApi = [trpcPrefix, hooksPrefix, apiPrefix, filesPrefix].some((prefix) => path.startsWith(prefix))
    const isOwnRoute = isApi || this.#endpoint(path) !== null
    const publish = isOwnRoute
      ? null
      : publishRouteOf(request, path, path === '/' || this.#ui?.get(path) !== undefined)
    // A sender does not retry after "invalid token", although another node would accept it.
    const isSender = publish || (isCall(request, path) && !path.startsWith(trpcPrefix))
    if (isSender && !this.#dependencies.isSetUp()) throw keptOut(noFacility)
    if (publish)
      return handlePublish(
        this.#dependencies,
        this.#admission,
        { request, response, ...publish },
        this.#hookRefusals,
      )
    if (!isCall(request, path)) this.#admission.takeOpen(request, response)
    const isCors = isApi || (isFailoverPath(path) && isMemberPage(this.#dependencies, request))
    if (isCors && answerPage(this.#dependencies, request, response)) return
    if (isHeartbeatPath(path))
      return handleHeartbeat(this.#dependencies, this.#admission, { request, response, path })
    const { remoteCore, others } = this.#dependencies
    const found = onwardOf(this.#dependencies, path)
    const [refusal, onward] = found instanceof HoldfastError ? [found, null] : [null, found]
    const call = { request, response, path, onward }
    if (path.startsWith(trpcPrefix)) {
      if (methodAllowed(request, response, ['GET', 'POST']))
        await handleTrpc(this.#dependencies, this.#admission, { ...call, refusal })
      return
    }
    if (refusal) throw refusal
    if (path.startsWith(hooksPrefix))
      return handleHook(this.#dependencies, this.#admission, call, this.#hookRefusals)
    if (path.startsWith(apiPrefix)) return handleApi(this.#dependencies, this.#admission, call)
    if (onward) {
      const site = path.startsWith(filesPrefix) ? this.#site : undefined
      const caller = await handOnTransfer(this.#dependencies, onward, call, (by) =>
        site?.route(call, path, by),
      )
      return caller === null ? undefined : this.#transfers.handle(request, response, path, caller)
    }
    if (path === clientPath) {
      response.setHeader('Upgrade', 'websocket')
      answer(response, { status: 426, body: webSocketRequired })
      return
    }
    if (path.startsWith(filesPrefix)) return this.#transfers.handle(request, response, path)
    const endpoint = this.#endpoint(path)
    const pages = endpoint === null && this.#ui === null ? (others?.pages ?? remoteCore) : undefined
    if (pages && (!methodAllowed(request, response, ['GET']) || (await handOn(pages, call, null)))) return
    if (endpoint === null)
      return serveUi(this.#ui, request, response, path, () => this.#dependencies.failover?.targetUrls() ?? [])
    if (methodAllowed(request, response, ['GET'])) await endpoint(request, response)
  }

  #endpoint(path: string): ((request: IncomingMessage, response: ServerResponse) => unknown) | null {
    const dependencies = this.#dependencies
    if (path.startsWith(sdkPrefix)) return (_, response) => serveSdk(response, path)
    if (path.startsWith(downloadPrefix))
      return (request, response) => this.#downloads.handle(request, response, path)
    if (path.startsWith(endpoints.picturesPrefix))
      return (request, response) => endpoints.picture(dependencies, request, response, path)
    switch (path) {
      case '/healthz':
        return (_, response) => endpoints.health(response)
      case '/readyz':
        return (_, response) => endpoints.ready(dependencies, response)
      case '/readyz/traffic':
        return (_, response) => endpoints.traffic(dependencies, response)
      case '/readyz/writable':
        return (_, response) => endpoints.writable(dependencies, response)
      case '/metrics':
        return (request, response) => endpoints.metrics(dependencies, request, response, this.#ownMetrics())
      case '/.well-known/holdfast':
        return (_, response) => endpoints.wellKnown(dependencies, response)
      case '/ca-embedded.pem':
        return (_, response) => endpoints.embeddedCa(this.#tls, response)
      default: {
        const file = caFile(path, this.#tls.ca)
        return file && ((_, response) => endpoints.caCertificate(file, response))
      }
    }
  }

  #ownMetrics(): string {
    return this.#counters.render({
      connections: this.#connections.size,
      refused: this.#connections.refused,
      clientSockets: this.#upgrades.clientCount,
    })
  }
}

/** The paths outside the API that a page reads after a failover. */
const isFailoverPath = (path: string): boolean =>
  ['/healthz', '/readyz', '/.well-known/holdfast'].includes(path) || path.startsWith(endpoints.picturesPrefix)

/** Whether it is a call, whose session says whose budget it uses. Every other request uses that of its address. */
function isCall({ method }: IncomingMessage, path: string): boolean {
  if (path.startsWith(trpcPrefix)) return method === 'GET' || method === 'POST'
  if (isHeartbeatPath(path)) return ['GET', 'HEAD', 'POST'].includes(method ?? '')
  return method === 'POST' && (path.startsWith(hooksPrefix) || path.startsWith(apiPrefix))
}

/**
 * Somebody spoke plain HTTP to the HTTPS port. TLS has consumed the request, so there is no path to redirect to, but the
 * TCP socket below, which Node keeps in `_parent`, can still carry one sentence.
 */
function sayHttps(error: NodeJS.ErrnoException, socket: TLSSocket & { _parent?: Socket }): void {
  if (error.code !== 'ERR_SSL_HTTP_REQUEST' || !socket._parent?.writable) return
  answerRaw(socket._parent, 400, 'This port uses HTTPS: put https:// in front of the address.')
}
