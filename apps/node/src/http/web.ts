import type { Duplex } from 'node:stream'
import { checkHost } from '@holdfast/api/contract/domain'
import { protocolVersion } from '@holdfast/api/contract/frames'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Config } from '../config/config.ts'
import { readSecretFile, type Secret } from '../config/secrets.ts'
import type { Listeners } from '../data/changes.ts'
import type { NodeValues } from '../data/node-values.ts'
import type { Part, Parts } from '../data/part.ts'
import type { Standing } from '../data/standing.ts'
import type { StateView } from '../data/state-view.ts'
import type { Log } from '../log/log.ts'
import type { DiskGuard } from '../platform/disk-guard.ts'
import type { TimeSlices } from '../platform/time-slices.ts'
import { version } from '../platform/version.ts'
import type { Heartbeats } from '../services/alarms/heartbeats/heartbeats.ts'
import type { Processes } from '../services/cluster/processes/processes.ts'
import type { Presence } from '../services/devices/presence/presence.ts'
import { everyone, type IsAffected, revalidationListeners } from '../services/identity/auth/revalidation.ts'
import type { SessionGuard } from '../services/identity/auth/session-guard.ts'
import type { SetupService } from '../services/identity/auth/setup.ts'
import type { Budgets } from '../services/messaging/budgets/budgets.ts'
import { RefusedPosts } from '../services/messaging/tokens/refused-posts.ts'
import type { EdgeLinks } from '../services/network/edges/link/edge-links.ts'
import type { ServedCertificate } from '../services/network/site-certificate/served.ts'
import { isMetricsToken } from '../services/operations/node-config/metrics-token.ts'
import type { NodeJobs } from '../services/operations/overview/node-jobs.ts'
import type { Overview } from '../services/operations/overview/overview.ts'
import { prometheusText } from '../services/operations/overview/prometheus.ts'
import { bridgeFor, knownNames } from '../state/ca-change.ts'
import { facilitySettings } from '../state/facility-settings.ts'
import type { KeyedCertificate } from '../trust/ca.ts'
import { hostnamesOf } from '../trust/certificates.ts'
import { embeddedAuthority } from '../upgrade/embedded-authority.ts'
import { builtUi } from './built-ui.ts'
import type { HttpDependencies, Readiness, TlsMaterial } from './dependencies.ts'
import { keptOut, noFacility } from './errors.ts'
import { refusalAlert } from './limits/refusal-alert.ts'
import { ServiceRequests } from './proxy/service-requests.ts'
import { HttpServer } from './server/http-server.ts'
import { ScrapeAlert } from './server/scrape-alert.ts'

export interface WebOptions {
  core: StateView & { log: Log; disk: Pick<DiskGuard, 'refusal'> }
  config: Config
  values: Pick<NodeValues, 'read' | 'note'>
  parts: Parts
  sessions: SessionGuard
  failover: NonNullable<HttpDependencies['failover']> | null
  setup: SetupService
  siteCertificate: Pick<ServedCertificate, 'current' | 'challenges'>
  presence: Presence
  heartbeats: Pick<Heartbeats, 'heard'>
  overview: Overview
  nodeJobs: NodeJobs
  budgets: Budgets
  slices: TimeSlices
  /** Why no client may come in; null: they may. */
  closed: () => Text | null
  standing: Pick<Standing, 'remoteCore'>
  gateway: { accept: HttpDependencies['acceptClient'] }
}

/** What differs between roles: where requests come from, and who answers those that are no calls of the API. */
export interface WebRoutes
  extends Pick<
    HttpDependencies,
    | 'listeningSockets'
    | 'socketPath'
    | 'backups'
    | 'files'
    | 'site'
    | 'pagerFeed'
    | 'submitter'
    | 'heartbeatAlarms'
    | 'remoteCore'
    | 'isSiteMember'
  > {
  /** Takes the lines of edge nodes. */
  edges?: Pick<EdgeLinks, 'accept'>
  /** The other processes of this node. */
  processes?: Pick<Processes, 'others' | 'reach'>
}

/** The HTTPS port of a node: opens last and closes first. */
export class Web implements Part {
  readonly name = 'web'
  readonly committed: Listeners
  /** The TCP port that it listens on; 0 before the start. */
  port = 0
  /** The port from socket activation; null: none. */
  managedPort: number | null = null
  readonly hears = {
    certificates: () => this.#server?.reloadCertificate(this.#tls()),
    siteCertificate: () => this.#server?.reloadCertificate(this.#tls()),
    sharedAddressLeaving: () => this.#server?.endPagerStreams(),
  }
  readonly #o: WebOptions
  readonly #routes: WebRoutes
  readonly #scrapes: ScrapeAlert
  readonly #refusedPosts: RefusedPosts
  #server: HttpServer | null = null

  constructor(options: WebOptions, routes: WebRoutes) {
    this.#o = options
    this.#routes = routes
    this.#scrapes = new ScrapeAlert(options.core.alerts, options.config.metricsTokenFile !== null)
    this.#refusedPosts = new RefusedPosts({
      ...options.core,
      values: options.values,
      isEdge: Boolean(routes.remoteCore),
    })
    this.committed = {
      ...revalidationListeners(options.core.directory, (isAffected) => this.#revalidate(isAffected)),
      setting: (keys) => {
        if (keys.includes('policy')) this.#revalidate()
      },
    }
  }

  get jobs() {
    return [...(this.#server?.jobs ?? []), ...this.#refusedPosts.jobs]
  }

  async start(): Promise<void> {
    const { metricsTokenFile: file } = this.#o.config
    this.#server = this.#build(file === null ? null : await readSecretFile(file, 'the metrics token'))
    const { port, managedPort } = await this.#server.start()
    this.managedPort = managedPort
    this.port = port
  }

  status() {
    return { managedPort: this.managedPort }
  }

  async stop(): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]()
  }

  /** Ends the pagers' streams, so that they connect to another node. */
  drain(): void {
    this.#server?.endPagerStreams()
  }

  /** Answers over a connection within the line of an edge node. */
  serve(connection: Duplex, remote: string): void {
    if (this.#server === null) connection.destroy()
    else this.#server.serve(connection, remote)
  }

  #tls(): TlsMaterial {
    const { folder, directory, clock } = this.#o.core
    const { node, authority, domain, former } = folder.trust
    const known = knownNames(directory, clock.now())
    const bridge = bridgeFor(node.certificate, known)
    const named = (pair: KeyedCertificate, chain: string, names = hostnamesOf(pair.certificate)) => ({
      key: pair.key,
      cert: pair.certificate + chain,
      names,
    })
    const { current: site, challenges } = this.#o.siteCertificate
    let embeddedCa: Promise<string | null> | undefined
    return {
      key: node.key,
      cert: node.certificate + bridge,
      ca: authority.certificate,
      embeddedCa: () => {
        embeddedCa ??= embeddedAuthority(authority)
        return embeddedCa
      },
      acmeChallenge: (name) => challenges.contextFor(name),
      byName: [
        ...(site ? [site] : []),
        ...(domain && known.domain !== null ? [named(domain, '', [checkHost(known.domain)])] : []),
        ...(domain ? [named(domain, bridge)] : []),
        ...(former ? [named(former, '')] : []),
      ],
    }
  }

  /** Uploads and downloads that are not to go on as they are end here; the others are not touched. */
  #revalidate(isAffected: IsAffected = everyone): void {
    this.#server?.closeSessions((caller) => isAffected(caller) && this.#o.sessions.judge(caller) !== null)
  }

  #build(metricsToken: Secret | null): HttpServer {
    const { core, config, parts, sessions, setup, presence } = this.#o
    const { folder, directory, clock, logger, metrics, alerts, log } = core
    const { overview, budgets, slices, closed, gateway } = this.#o
    const { edges, processes, ...routes } = this.#routes
    return new HttpServer({
      ...routes,
      config,
      tls: this.#tls(),
      services: parts.api,
      isSetUp: () => setup.setUp,
      authenticate: async (credentials, origin) => {
        const caller = await sessions.authenticate(credentials, origin)
        // After the wait: the node may have ended to serve meanwhile.
        const why = closed()
        if (why !== null) throw keptOut(why)
        presence.seen(caller.personId, caller.deviceId)
        const { signal } = credentials
        if (signal === undefined || signal === 'success')
          this.#o.heartbeats.heard(caller.personId, caller.remote, { isSuccess: signal === 'success' })
        return caller
      },
      lapseOf: (caller) => sessions.judge(caller)?.error ?? null,
      allowedOrigins: () => facilitySettings(directory).allowedOrigins,
      failover: this.#o.failover,
      budgets,
      slices,
      acceptClient: (socket, meta) => gateway.accept(socket, meta),
      ...(edges && { acceptEdge: (socket, origin, wire) => edges.accept(socket, origin, wire) }),
      relayKeys: () =>
        [...directory.edges.values()].flatMap(({ isRelay, key }) => (isRelay && key !== null ? [key] : [])),
      ...(processes?.others.length && {
        others: new ServiceRequests({ services: parts.elsewhere, processes }),
      }),
      readiness: () => readiness(parts),
      trafficRefusal: () => {
        const { noTraffic, awaitsSetUp } = parts.status()
        return noTraffic ?? (setup.isComplete || awaitsSetUp ? null : noFacility)
      },
      diskRefusal: () => core.disk.refusal()?.message ?? null,
      closed,
      isRemoved: () => this.#o.standing.remoteCore?.state.refused != null,
      metrics: () =>
        prometheusText({
          metrics,
          parts: parts.status(),
          sample: overview.latest,
          log,
          alerts,
          pace: overview.pace.latest,
          exceeded: budgets.exceeded,
          jobs: this.#o.nodeJobs.list(),
        }),
      metricsToken,
      isGeneratedMetricsToken: (token) => isMetricsToken(this.#o.values, token),
      scrapes: this.#scrapes,
      onConnectionLimit: refusalAlert(core),
      refusedPosts: this.#refusedPosts,
      domain: () => directory.settings.get('domain'),
      wellKnown: () => ({
        holdfast: version,
        protocols: [protocolVersion],
        facility: directory.settings.get('facility'),
        node: { id: folder.identity.nodeId, name: folder.identity.nodeName },
        setUp: setup.setUp,
        caFingerprint: folder.caFingerprint.hex,
        paths: { client: '/client/v1', trpc: '/trpc', ca: '/ca.pem' },
      }),
      uiFolder: config.services.includes('ui') ? (config.uiDir ?? builtUi()) : null,
      logger,
      clock,
    })
  }
}

/** What /readyz answers. */
function readiness(parts: Parts): Readiness {
  const { unready, readOnly, cluster, joined } = parts.status()
  if (unready === null)
    return { ready: true, reason: null, cluster, joined, ...(readOnly !== null && { readOnly }) }
  const { reason, onTrial } = unready
  return { ready: false, reason, cluster, joined, ...(onTrial && { onTrial }) }
}
