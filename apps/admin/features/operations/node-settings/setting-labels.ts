import { type NodeSettingKey, settingRanges as ranges } from '@holdfast/api/contract/node-setting-keys'
import { t } from '@lingui/core/macro'
import { count, megabytes, msAsSeconds, type NumberFormat, port, secondsAsDays } from './units.ts'

export const settingGroups = [
  { key: 'network', title: t`Names and addresses`, isExpert: false },
  { key: 'inputs', title: t`Equipment inputs`, isExpert: false },
  { key: 'storage', title: t`Storage`, isExpert: false },
  { key: 'log', title: t`Logging`, isExpert: false },
  { key: 'proxy', title: t`Proxies and discovery`, isExpert: true },
  { key: 'connections', title: t`Connection limits and timeouts`, isExpert: true },
  { key: 'cluster', title: t`Cluster`, isExpert: true },
  { key: 'installation', title: t`Installation`, isExpert: true },
  { key: 'other', title: t`Other settings`, isExpert: true },
] as const

export interface SettingLabel {
  group: (typeof settingGroups)[number]['key']
  name: string
  description: string
  number?: NumberFormat
  /** The meaning of 0. */
  zero?: string
  /** The meaning of null. */
  unset?: string
  /** Names of text values. */
  choices?: Record<string, string>
}

/** In display order. */
export const settingLabels: Record<NodeSettingKey, SettingLabel> = {
  publicNames: {
    group: 'network',
    name: t`Additional names`,
    description: t`More host names and addresses at which clients reach this node. They are added to its certificate if the CA permits them.`,
  },
  port: {
    group: 'network',
    name: t`HTTPS port`,
    description: t`The TCP port for browsers, apps and edge nodes.`,
    number: port,
  },
  host: {
    group: 'network',
    name: t`Listen address`,
    description: t`The IP address on which the node accepts connections. “::” means all addresses.`,
    choices: { '::': t`All addresses` },
  },
  syslogPort: {
    group: 'inputs',
    name: t`Syslog port`,
    description: t`Receives syslog messages over UDP and TCP. The standard port is 514.`,
    number: port,
    zero: t`Off`,
  },
  snmpPort: {
    group: 'inputs',
    name: t`SNMP trap port`,
    description: t`Receives SNMP traps over UDP. The standard port is 162.`,
    number: port,
    zero: t`Off`,
  },
  smtpPort: {
    group: 'inputs',
    name: t`Mail port`,
    description: t`Receives mail from equipment over SMTP. The standard port is 25.`,
    number: port,
    zero: t`Off`,
  },
  mqttPort: {
    group: 'inputs',
    name: t`MQTT port`,
    description: t`Receives MQTT messages over TCP. The standard port is 1883.`,
    number: port,
    zero: t`Off`,
  },
  dataDir: {
    group: 'storage',
    name: t`Data folder`,
    description: t`Holds the databases, the audit log, keys and certificates.`,
  },
  backupDir: {
    group: 'storage',
    name: t`Backup folder`,
    description: t`Holds this node’s backups. It may be on another disk.`,
    unset: t`In the data folder`,
  },
  fileCacheMb: {
    group: 'storage',
    name: t`File cache size`,
    description: t`Disk space for files on an edge node, including files queued during an outage.`,
    number: { ...ranges.fileCacheMb, min: 1, units: megabytes },
    zero: t`No files are cached or queued`,
  },
  logLevel: {
    group: 'log',
    name: t`Log level`,
    description: t`The least severe messages that the node logs.`,
    choices: {
      trace: t`All levels`,
      debug: t`Debug and above`,
      info: t`Info and above`,
      warn: t`Warnings and errors`,
      error: t`Errors`,
      fatal: t`Fatal errors`,
      silent: t`Off`,
    },
  },
  logFormat: {
    group: 'log',
    name: t`Log format`,
    description: t`The automatic format is text on a terminal, and JSON otherwise.`,
    choices: { auto: t`Automatic`, text: t`Plain text`, json: 'JSON' },
  },
  failover: {
    group: 'proxy',
    name: t`Failover`,
    description: t`Who selects another node when one fails. Choose the load balancer if clients cannot reach single nodes.`,
    choices: { clients: t`Clients`, 'load-balancer': t`Load balancer` },
  },
  shutdownDelayMs: {
    group: 'proxy',
    name: t`Shutdown delay`,
    description: t`The node keeps serving for this time before it stops, so that a load balancer stops sending it new connections first.`,
    number: { ...ranges.shutdownDelayMs, units: msAsSeconds },
    zero: t`Off`,
  },
  trustedProxies: {
    group: 'proxy',
    name: t`Trusted proxies`,
    description: t`Addresses or networks of proxies, such as 10.0.0.0/8. The node trusts the client address that they report. Only an owner can change the list.`,
  },
  publicPort: {
    group: 'proxy',
    name: t`Announced port`,
    description: t`The port that discovery announces, if a proxy or container exposes the node on another port.`,
    number: port,
    zero: t`Same as the HTTPS port`,
  },
  beaconPort: {
    group: 'proxy',
    name: t`Discovery port`,
    description: t`The UDP port for discovery beacons. Use the same port on all nodes in a LAN.`,
    number: port,
  },
  maxConnections: {
    group: 'connections',
    name: t`Connection limit`,
    description: t`The maximum number of concurrent TCP connections. The node closes further ones.`,
    number: { ...ranges.connections, units: count },
  },
  maxConnectionsPerAddress: {
    group: 'connections',
    name: t`Connections per address`,
    description: t`Keeps one machine from using all connections. Remove the limit if clients share a NAT or proxy.`,
    number: { ...ranges.connections, units: count },
    zero: t`No limit`,
  },
  headersTimeoutMs: {
    group: 'connections',
    name: t`Handshake timeout`,
    description: t`Applies to the TLS handshake, and separately to the headers of a request. It must not exceed the request timeout.`,
    number: { ...ranges.timeoutMs, units: msAsSeconds },
  },
  requestTimeoutMs: {
    group: 'connections',
    name: t`Request timeout`,
    description: t`Applies to a complete request, including its body.`,
    number: { ...ranges.timeoutMs, units: msAsSeconds },
  },
  hstsSeconds: {
    group: 'connections',
    name: t`Strict HTTPS (HSTS) lifetime`,
    description: t`For this time, a browser that trusted the CA refuses the host name without a valid certificate. Users cannot override this.`,
    number: { ...ranges.hstsSeconds, min: 1, units: secondsAsDays },
    zero: t`Off`,
    unset: t`1 year in the facility’s domain, otherwise off`,
  },
  clusterAddress: {
    group: 'cluster',
    name: t`Cluster address`,
    description: t`The host name or address at which the other cluster nodes reach this node. By default, the address with which it joined, or its first LAN address.`,
    unset: t`Automatic`,
  },
  clusterNodes: {
    group: 'cluster',
    name: t`Cluster nodes`,
    description: t`The cluster address of every node. An empty node looks there for its facility.`,
  },
  peerPort: {
    group: 'cluster',
    name: t`Peer link port`,
    description: t`The TCP port for snapshots, presence and forwarded writes between cluster nodes.`,
    number: port,
  },
  raftPort: {
    group: 'cluster',
    name: t`Replication port`,
    description: t`The TCP port for Raft between cluster nodes.`,
    number: port,
  },
  etcdPort: {
    group: 'cluster',
    name: t`Local etcd port`,
    description: t`The TCP port of this node’s etcd, on loopback only.`,
    number: port,
  },
  raftHeartbeatMs: {
    group: 'cluster',
    name: t`Heartbeat interval`,
    description: t`The time between the leader’s heartbeats. Use the same value on all nodes: 0.3 to 0.5 seconds with slow disks.`,
    number: { ...ranges.raftHeartbeatMs, units: msAsSeconds },
  },
  raftElectionMs: {
    group: 'cluster',
    name: t`Leader election timeout`,
    description: t`A new leader is elected after this time without a heartbeat. Use at least 5 heartbeat intervals, and the same value on all nodes: 3 to 5 seconds with slow disks.`,
    number: { ...ranges.raftElectionMs, units: msAsSeconds },
  },
  services: {
    group: 'installation',
    name: t`Services`,
    description: t`The services that this process runs. Worker processes can run the others.`,
  },
  clamdSocket: {
    group: 'installation',
    name: t`Malware scanner socket`,
    description: t`If clamd answers on this socket, it scans uploaded files.`,
    unset: t`Off`,
  },
  metricsTokenFile: {
    group: 'installation',
    name: t`Metrics token file`,
    description: t`Holds a token with which Prometheus reads /metrics. By default, the systemd credential “metrics-token”, if it exists.`,
  },
  tlsCertFile: {
    group: 'installation',
    name: t`Site certificate file`,
    description: t`Holds the site certificate and its chain. It is reloaded when it changes.`,
  },
  tlsKeyFile: {
    group: 'installation',
    name: t`Site key file`,
    description: t`Holds the private key of the site certificate.`,
  },
  tlsNames: {
    group: 'installation',
    name: t`Site certificate names`,
    description: t`The host names for which the site certificate file is served.`,
  },
  setupFile: {
    group: 'installation',
    name: t`Set-up file`,
    description: t`With this file, an empty node creates the facility or joins its cluster unattended.`,
  },
  gatewayCodeFile: {
    group: 'installation',
    name: t`Gateway code file`,
    description: t`Holds the code with which an empty node joins a facility as a gateway.`,
  },
  etcdPath: {
    group: 'installation',
    name: t`etcd executable`,
    description: t`The program that replicates a cluster’s log. By default, the bundled etcd or the system’s.`,
    unset: t`Automatic`,
  },
  uiDir: {
    group: 'installation',
    name: t`Browser UI folder`,
    description: t`Holds the files of this user interface.`,
    unset: t`Bundled`,
  },
}
