/**
 * The settings of one node. Precedence, lowest first:
 * 1. the defaults below, 2. the file `holdfast.json` in the data folder, 3. HOLDFAST_ variables, 4. flags.
 * Anything wrong or unknown in 2–4 stops the start with one line that names it.
 */

import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import { certificateLimits, siteNameSchema } from '@holdfast/api/contract/certificate'
import '@holdfast/api/contract/issue-text'
import { limits } from '@holdfast/api/contract/limits'
import { networkSchema } from '@holdfast/api/contract/networks'
import { type NodeSettingKey, settingRanges } from '@holdfast/api/contract/node-setting-keys'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { ports } from '@holdfast/api/contract/topology'
import * as z from 'zod'
import { logLevels } from '../platform/logger.ts'

/** Name of the settings file in the data folder. */
export const settingsFileName = 'holdfast.json'

/** RFC 1123 section 2.1 */
const hostNamePattern = /^[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\.[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?)*$/
/** A name as DNS writes it ends with a dot, as certificates write it it does not. */
/** The options of a refinement, whose text `load-config.ts` finds in the issue. */
const fault = (text: NodeText) => ({ error: inEnglish(text), params: { text } })

const publicNameSchema = z
  .string()
  .min(1)
  .max(253)
  .overwrite((name) => name.replace(/\.$/, '').toLowerCase())
  .refine(
    (name) => isIP(name) !== 0 || hostNamePattern.test(domainToASCII(name)),
    fault(msg`must be a host name or an IP address, without https:// or a port`),
  )
const portSchema = z.int().min(0).max(65_535)

/** Splits `HOST`, `HOST:PORT`, `[IPv6]:PORT` or a bare IPv6 address. */
export function hostAndPort(text: string): { host: string; port: number | null } {
  const [, host = text, port] = /^\[(.+)\](?::(\d+))?$/.exec(text) ?? /^([^:]+):(\d+)$/.exec(text) ?? []
  return { host: host.replace(/\.$/, '').toLowerCase(), port: port === undefined ? null : Number(port) }
}
const nodeAddressSchema = z.string().refine((text) => {
  const { host, port } = hostAndPort(text)
  return publicNameSchema.safeParse(host).success && portSchema.min(1).nullable().safeParse(port).success
}, fault(msg`must be a host name or an IP address, with an optional port`))
const maxClusterNodes = 7

/** What the processes of a node can share out among them. */
export const services = [
  'log',
  'discovery',
  'auth',
  // People, groups and the tokens of programs. Everywhere else an identity is a node's.
  'identity',
  'messaging',
  'channels',
  'files',
  'presence',
  'audit',
  'devices',
  'ui',
] as const
export type Service = (typeof services)[number]

const integerIn = ({ min, max }: { min: number; max: number }) => z.int().min(min).max(max)
const timeoutSchema = integerIn(settingRanges.timeoutMs)

export const configSchema = z
  .strictObject({
    dataDir: z
      .string()
      .min(1)
      .describe('Data folder of this node: databases, audit log, keys and certificates.'),
    backupDir: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe(
        'Folder for this node’s backups; may be on another disk. `null`: `backups` in the data folder.',
      ),
    port: portSchema.default(ports.https.number).describe('TCP port for HTTPS. 0 picks a free port.'),
    host: z
      .string()
      .min(1)
      .default('::')
      .describe(
        'Address to listen on. `::` means all IPv6 and IPv4 addresses, or all IPv4 addresses on a machine without IPv6.',
      ),
    publicPort: portSchema
      .default(0)
      .describe(
        'TCP port that discovery announces to clients, if a proxy or container exposes this node on a port other than `port`. 0: same as `port`.',
      ),
    publicNames: z
      .array(publicNameSchema)
      .max(32)
      .default([])
      .describe(
        'Additional host names and addresses at which clients reach this node, besides those that it detects. They are added to its certificate if the CA permits them. The CA permits the names that the first node had when the facility was set up.',
      ),
    tlsCertFile: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe(
        'File with the site certificate and its chain. It is reloaded when it changes, and takes precedence over an imported certificate.',
      ),
    tlsKeyFile: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe(
        'File with the site certificate’s unencrypted private key. `null`: the key is in `tlsCertFile`.',
      ),
    tlsNames: z
      .array(siteNameSchema)
      .max(certificateLimits.names)
      .default([])
      .describe(
        'Host names for which `tlsCertFile` is served. Empty: its names that the facility’s CA does not serve.',
      ),
    services: z
      .array(z.enum(services))
      .min(1)
      .default([...services])
      .describe(
        'Services that this process runs. The process with `log` owns the data folder and runs everything that has no service name of its own. A process without `log` is a worker process: it connects to the `log` process of the same data folder, which forwards requests for the services that it does not run itself.',
      ),
    gatewayCodeFile: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe(
        'File with the code from `holdfast grant create gateway`. With an empty data folder, the node joins that facility as a gateway: a stateless edge node that accepts no messages while its link to the core is down.',
      ),
    setupFile: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe(
        'Set-up file, as written by `holdfast setup-file`. With it, an empty node creates the facility or joins the `clusterNodes` unattended. Changes need no restart.',
      ),
    uiDir: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe('Folder with the built admin UI. `null`: the bundled UI.'),
    logLevel: z.enum(logLevels).default('info').describe('Minimum level of log messages.'),
    logFormat: z
      .enum(['auto', 'text', 'json'])
      .default('auto')
      .describe('Log format. `auto`: text on a terminal, JSON otherwise.'),
    beaconPort: portSchema
      .min(1)
      .default(7447)
      .describe('UDP port for discovery beacons. Must be the same on all nodes in a LAN.'),
    clusterAddress: publicNameSchema
      .nullable()
      .default(null)
      .describe(
        'Host name or address at which other cluster nodes reach this node. It is also added to the certificate. `null`: the address specified when the node joined, which by default is its `host` or its first LAN address.',
      ),
    clusterNodes: z
      .array(nodeAddressSchema)
      .max(maxClusterNodes)
      .default([])
      .describe(
        'The `clusterAddress` of every node, each with `:PORT` if its HTTPS port differs from this node’s. An empty node looks there for its facility. Only the first node in the list creates one.',
      ),
    peerPort: portSchema
      .min(1)
      .default(ports.peer.number)
      .describe('TCP port for the peer link between cluster nodes.'),
    etcdPort: portSchema
      .min(1)
      .default(7445)
      .describe("TCP port of this node's etcd, on loopback only. Used in a cluster."),
    raftPort: portSchema
      .min(1)
      .default(ports.raft.number)
      .describe('TCP port for Raft (etcd) between cluster nodes.'),
    etcdPath: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe('Path of the etcd executable. `null`: the bundled etcd, or the system’s.'),
    clamdSocket: z
      .string()
      .min(1)
      .nullable()
      .default('/run/clamav/clamd.ctl')
      .describe(
        'Socket of clamd. If clamd is available, it scans uploaded files for malware. `null`: files are not scanned.',
      ),
    fileCacheMb: integerIn(settingRanges.fileCacheMb)
      .default(2048)
      .describe(
        'Size of an edge node’s file cache in MB, including files queued during an outage. 0: no files are cached or queued.',
      ),
    syslogPort: portSchema
      .default(0)
      .describe('UDP and TCP port for syslog messages from devices (`holdfast equipment add`). 0: disabled.'),
    snmpPort: portSchema.default(0).describe('UDP port for SNMP traps from devices. 0: disabled.'),
    smtpPort: portSchema.default(0).describe('TCP port for mail (SMTP) from devices. 0: disabled.'),
    mqttPort: portSchema.default(0).describe('TCP port for MQTT messages from devices. 0: disabled.'),
    raftHeartbeatMs: integerIn(settingRanges.raftHeartbeatMs)
      .default(100)
      .describe(
        'Raft heartbeat interval in ms. Must be the same on all nodes. Use 300 to 500 with slow disks.',
      ),
    raftElectionMs: integerIn(settingRanges.raftElectionMs)
      .default(1000)
      .describe(
        'Raft election timeout in ms: a new leader is elected after this time without a heartbeat. Must be at least 5 heartbeat intervals, and the same on all nodes. Use 3000 to 5000 with slow disks.',
      ),
    trustedProxies: z
      .array(networkSchema)
      .max(32)
      .default([])
      .describe(
        'Addresses and networks (`10.0.0.0/8`) of proxies in front of this node. The node trusts the client address that they report by PROXY protocol version 2 or in `X-Forwarded-For`.',
      ),
    failover: z
      .enum(['clients', 'load-balancer'])
      .default('clients')
      .describe(
        'Who selects another node when one fails. `clients`: the node tells clients the addresses of all nodes. `load-balancer`: clients keep the address that they have, because they cannot reach single nodes. Codes for edge nodes and scripts then also name the first of `publicNames`, at `publicPort`.',
      ),
    shutdownDelayMs: integerIn(settingRanges.shutdownDelayMs)
      .default(0)
      .describe(
        'Time in ms for which the node keeps serving after SIGTERM while `/readyz/traffic` and `/readyz/writable` fail, so that a load balancer stops sending it new connections first.',
      ),
    maxConnections: integerIn(settingRanges.connections)
      .default(limits.connections)
      .describe(
        'Maximum number of concurrent TCP connections. Further connections are closed before the TLS handshake.',
      ),
    maxConnectionsPerAddress: z
      .int()
      .min(0)
      .default(1000)
      .describe(
        'Maximum number of concurrent TCP connections from one remote address, so that one machine cannot use them all. Loopback is not limited. 0: no limit, for clients behind one NAT or proxy.',
      ),
    headersTimeoutMs: timeoutSchema
      .default(10_000)
      .describe(
        'Timeout in ms for the TLS handshake, and separately for the headers of a request. Time in the handshake queue does not count.',
      ),
    requestTimeoutMs: timeoutSchema
      .default(60_000)
      .describe('Timeout in ms for a complete request, including its body.'),
    hstsSeconds: integerIn(settingRanges.hstsSeconds)
      .nullable()
      .default(null)
      .describe(
        'Lifetime in seconds of the Strict-Transport-Security header; 0 omits the header. For this time, a browser that trusted the CA refuses to open the host name without a valid certificate, and the user cannot override this. `null`: 1 year for names in the facility’s domain, and no header for other names.',
      ),
    metricsTokenFile: z
      .string()
      .min(1)
      .nullable()
      .default(null)
      .describe(
        'File with the token that Prometheus sends as `Authorization: Bearer` to read `/metrics`. `null`: the file `metrics-token` in `$CREDENTIALS_DIRECTORY`, if it exists.',
      ),
  } satisfies Record<NodeSettingKey, z.ZodType>)
  .refine((config) => config.headersTimeoutMs <= config.requestTimeoutMs, {
    path: ['headersTimeoutMs'],
    ...fault(msg`it must not exceed requestTimeoutMs`),
  })
  .refine((config) => config.tlsKeyFile === null || config.tlsCertFile !== null, {
    path: ['tlsKeyFile'],
    ...fault(msg`it requires tlsCertFile`),
  })
  .refine((config) => config.clusterNodes.length === 0 || config.clusterAddress !== null, {
    path: ['clusterNodes'],
    ...fault(msg`it requires clusterAddress`),
  })
  .refine((config) => config.raftElectionMs >= 5 * config.raftHeartbeatMs, {
    path: ['raftElectionMs'],
    ...fault(msg`it must be at least 5 times raftHeartbeatMs`),
  })

export type Config = z.output<typeof configSchema>
export type ConfigKey = keyof Config
/** What a flag, a variable or the file may give. */
export type ConfigInput = Partial<z.input<typeof configSchema>>

export const configKeys = Object.keys(configSchema.shape) as ConfigKey[]

/** Settings whose flag or variable is shorter than their name. */
const shortNames: Partial<Record<ConfigKey, string>> = { dataDir: 'data' }

/** The flag of a setting, such as `--public-names`. */
export function flagName(key: ConfigKey): string {
  return `--${shortNames[key] ?? key.replaceAll(/[A-Z]/g, (c) => `-${c.toLowerCase()}`)}`
}

/** The variable of a setting, such as HOLDFAST_PUBLIC_NAMES. */
export function variableName(key: ConfigKey): string {
  return `HOLDFAST_${flagName(key).slice(2).replaceAll('-', '_').toUpperCase()}`
}
