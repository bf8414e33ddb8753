import type { SecureContext } from 'node:tls'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import type { Services } from '@holdfast/api/contract/services'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { WebSocket } from 'ws'
import type { Config } from '../config/config.ts'
import type { Secret } from '../config/secrets.ts'
import type { Clock } from '../platform/clock.ts'
import type { Logger } from '../platform/logger.ts'
import type { TimeSlices } from '../platform/time-slices.ts'
import type { HeartbeatAlarms } from '../services/alarms/heartbeats/heartbeat-alarms.ts'
import type { Submitter } from '../services/alarms/intake/submit.ts'
import type { PagerFeed } from '../services/alarms/pagers/feed/pager-feed.ts'
import type { Files } from '../services/files/files.ts'
import type { SiteFiles } from '../services/files/site/site-files.ts'
import type { Budgets } from '../services/messaging/budgets/budgets.ts'
import type { RefusedPosts } from '../services/messaging/tokens/refused-posts.ts'
import type { KeptBackup } from '../services/operations/backup/kept-backups.ts'
import type { ConnectionRefusal } from './limits/refusal-alert.ts'
import type { CoreProxy, WorkerProxy } from './proxy/upstream.ts'
import type { ScrapeAlert } from './server/scrape-alert.ts'

/** The settings that the HTTP server takes; see config.ts. */
export type HttpConfig = Pick<
  Config,
  | 'host'
  | 'port'
  | 'trustedProxies'
  | 'maxConnections'
  | 'maxConnectionsPerAddress'
  | 'headersTimeoutMs'
  | 'requestTimeoutMs'
  | 'hstsSeconds'
>

/** A TLS certificate with its key, PEM. */
export interface ServedCertificate {
  key: string
  /** Intermediates behind it. */
  cert: string
}

/** The node's certificate, and the CA that signed it, PEM. */
export interface TlsMaterial extends ServedCertificate {
  ca: string
  /** The CA for Mbed TLS; null if this node cannot provide it. By default `ca`. */
  embeddedCa?: () => Promise<string | null>
  /** For clients that ask for one of these names; the first that has it. */
  byName?: readonly (ServedCertificate & { names: readonly string[] })[]
  /** The certificate of an open TLS-ALPN-01 challenge for this name. */
  acmeChallenge?: (name: string) => SecureContext | undefined
}

/** What a request brought to show who sent it. */
export interface Credentials {
  token: string
  /** Whether the token came from the browser's cookie; otherwise from the Authorization header. */
  viaCookie: boolean
  /** DPoP proof (RFC 9449) of this very request; null without one. */
  proof: string | null
  method: string
  /** Path of the request without its query; with the method it is what a proof is made for. */
  path: string
  /** The Origin header, to which a failover token is bound. */
  pageOrigin?: string | undefined
  /** Of a request to the heartbeat URL, of which only a success is a beat. Every other request of a program is one. */
  signal?: 'success' | 'failure' | 'progress'
}

export interface Readiness {
  ready: boolean
  /** Why not, for people; null when ready. */
  reason: string | null
  /** The version is on trial after an update: nothing else keeps clients out. */
  onTrial?: boolean
  /** Why it can only be read, although it is ready; missing: it takes changes. */
  readOnly?: string
  /** Nodes of the cluster that vote, and how many of them answer; null: this node is alone. */
  cluster?: { voters: number; healthy: number } | null
  /** Whether it has taken part in its cluster since it started; true: it is alone. */
  joined?: boolean
}

/** What the client protocol's gateway learns of a connection when it takes it over. */
export interface ClientMeta {
  remote: string
  userAgent: string
  /** The session token of a browser's cookie; null elsewhere and for a foreign origin. */
  cookieToken: string | null
  /** The Origin header of the upgrade. */
  pageOrigin?: string | undefined
  /** The Host header. */
  host?: string | undefined
  /** To be called when somebody has signed in: the connection then counts for them, and not for its address. */
  signedIn: (personId: string) => void
}

/** The backups of this node, as files. */
export interface BackupFiles {
  /** @throws HoldfastError when there is none of that name */
  find(file: string): Promise<KeptBackup>
  /** Somebody has its last byte. */
  downloaded(backup: KeptBackup, caller: Caller): Promise<void>
}

export interface HttpDependencies {
  config: HttpConfig
  /** File descriptors of sockets that the service manager listens on for this node, beside its own port. */
  listeningSockets?: readonly number[]
  /** Path of a socket for the other processes of this node. */
  socketPath?: string
  tls: TlsMaterial
  services: Services
  /** Whether the node has a facility. */
  isSetUp(): boolean
  /** Finds the live session of the credentials; throws HoldfastError when there is none. */
  authenticate(credentials: Credentials, origin: Origin): Promise<Caller>
  /** Why somebody who was let in would not be now, or not as the same; null: they would. */
  lapseOf(caller: Caller): HoldfastError | null
  /** Origins of other servers' pages that may come in with a token, separated by spaces. */
  allowedOrigins(): string
  /** Only on a cluster member. */
  failover?: {
    /** The origins of the members' pages, which may come in with a failover token. */
    origins: { has(origin: string): boolean }
    /** The origins that this node's pages may connect to. */
    targetUrls(): string[]
  } | null
  budgets: Budgets
  slices: TimeSlices
  /** Absent, as `files` is, in a process that is never asked for them. */
  backups?: BackupFiles
  files?: {
    readable: Pick<Files['readable'], 'find'>
    uploads: Pick<Files['uploads'], 'begin' | 'progress' | 'append' | 'cancel'>
  }
  /** Absent in a worker process: the main process serves pagers. */
  pagerFeed?: PagerFeed
  /** Absent in a worker process and at a gateway, which have no spool. */
  submitter?: Pick<Submitter, 'submit' | 'traitsOf'>
  /** Absent where `submitter` is. */
  heartbeatAlarms?: Pick<HeartbeatAlarms, 'canRing' | 'failed' | 'succeeded'>
  /** An edge node's file cache. */
  site?: SiteFiles
  /** Takes over a WebSocket of the client protocol. */
  acceptClient(socket: WebSocket, meta: ClientMeta): void
  /** Takes over the line of an edge node; absent at an edge, which has none of its own. */
  acceptEdge?: (socket: WebSocket, origin: Origin, wire: { readonly bytesWritten: number }) => void
  /** Thumbprints of the keys of the facility's relays. */
  relayKeys: () => readonly string[]
  /** At an edge node: the core, which answers the requests that this node cannot. */
  remoteCore?: CoreProxy
  /** At an edge node with an outbox: whether the site has a channel, by id or name, with this member. */
  isSiteMember?: (personId: string, channel: string) => boolean
  /** The other processes of this node, which answer for services that this one lacks. */
  others?: WorkerProxy
  readiness(): Readiness
  /** Why a load balancer must not send traffic to this node, although it is ready; null: it may. */
  trafficRefusal(): string | null
  /** Why the disk takes no messages; null: it does. */
  diskRefusal?(): string | null
  /** Why no client may come in; null: they may. */
  closed(): Text | null
  /** Whether this is a removed edge node, which still answers commands on its own machine. */
  isRemoved?(): boolean
  /** Prometheus text (exposition format 0.0.4), each line ended. */
  metrics(): string
  /** Opens /metrics to requests that carry it; null: there is none. Signed-in staff need none. */
  metricsToken: Secret | null
  /** Whether this is the metrics token that was generated through the API. */
  isGeneratedMetricsToken?: (token: string) => boolean
  /** Hears of each connection that a limit in the settings refuses. */
  onConnectionLimit?: (refusal: ConnectionRefusal) => void
  /** Hears whether each request for /metrics was served. */
  scrapes?: Pick<ScrapeAlert, 'served' | 'refused'>
  refusedPosts?: Pick<RefusedPosts, 'accepted' | 'refused' | 'unavailable'>
  /** The facility's domain; null: it has none. */
  domain: () => string | null
  /** What /.well-known/holdfast answers: facility, node, protocol versions, CA fingerprint, paths. */
  wellKnown(): object
  /** Folder of the built admin UI; null: it is not built, or another process serves it. */
  uiFolder: string | null
  logger: Logger
  clock: Clock
}
