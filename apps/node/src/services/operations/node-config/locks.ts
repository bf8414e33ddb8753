/** Which settings the API may change. */
import type { Platform } from '@holdfast/api/contract/node-config'
import { type ConfigKey, flagName, settingsFileName, variableName } from '../../../config/config.ts'

export interface NodeFacts {
  platform: Platform
  isMember: boolean
  hasInputs: boolean
  hasFileCache?: boolean
  /** Edge nodes or relays connect to this node. */
  hasEdges: boolean
}

type Lock = (node: NodeFacts) => string | null

const open: Lock = () => null

const onMachine =
  (risk: string): Lock =>
  ({ platform }) =>
    platform === 'appliance'
      ? `${risk} The appliance does not allow changing it.`
      : `${risk} Set it on the machine, with a flag, a variable or ${settingsFileName}.`

const applianceFirewall: Lock = ({ platform }) =>
  platform === 'appliance' ? 'The appliance’s firewall allows only this port.' : null

const clusterPort: Lock = (node) =>
  node.isMember
    ? 'The other cluster nodes connect to this port. Set it before the node joins a cluster.'
    : applianceFirewall(node)

const input: Lock = ({ hasInputs }) => (hasInputs ? null : 'Gateways have no inputs.')

/** Total, so that a new setting does not compile until it is classified. */
const locks: Record<ConfigKey, Lock> = {
  dataDir: onMachine('This folder holds the node’s keys and databases.'),
  backupDir: onMachine('The node reads, writes and deletes files in this folder.'),
  services: onMachine('The processes of a node must be changed together.'),
  gatewayCodeFile: onMachine('The node reads this file and joins the facility that it names.'),
  setupFile: onMachine('The node reads this file as a secret.'),
  clusterNodes: onMachine('An empty node joins the facility of these nodes.'),
  uiDir: onMachine('The node serves the files in this folder without a sign-in.'),
  etcdPath: onMachine('The node runs this program.'),
  clamdSocket: onMachine('The node sends every uploaded file to this socket.'),
  metricsTokenFile: onMachine('The node reads this file as a secret.'),
  tlsCertFile: onMachine('The node sends this file to every client.'),
  tlsKeyFile: onMachine('The node reads this file as a secret.'),
  tlsNames: onMachine('The names must match the certificate file.'),
  port: (node) => {
    if (node.platform === 'container')
      return 'The container publishes this port. Change its port mapping instead.'
    if (node.hasEdges) return onMachine('Edge nodes connect to this port.')(node)
    return applianceFirewall(node)
  },
  host: ({ platform, isMember, hasEdges }) => {
    if (platform === 'appliance')
      return 'The appliance listens on all addresses. Change them on the Network tab.'
    if (platform === 'container')
      return 'The container runtime assigns the address. Change its port mapping instead.'
    return isMember || hasEdges ? `Other nodes connect to this address. Set it in ${settingsFileName}.` : null
  },
  clusterAddress: ({ isMember }) =>
    isMember
      ? 'The other cluster nodes connect to this address. See “Change a node’s address” in the manual.'
      : null,
  peerPort: clusterPort,
  raftPort: clusterPort,
  beaconPort: applianceFirewall,
  etcdPort: open,
  syslogPort: input,
  snmpPort: input,
  smtpPort: input,
  mqttPort: input,
  fileCacheMb: ({ hasFileCache }) => (hasFileCache ? null : 'Only edge nodes have a file cache.'),
  publicPort: open,
  publicNames: open,
  logLevel: open,
  logFormat: open,
  raftHeartbeatMs: open,
  raftElectionMs: open,
  trustedProxies: open,
  failover: open,
  shutdownDelayMs: open,
  maxConnections: open,
  maxConnectionsPerAddress: open,
  headersTimeoutMs: open,
  requestTimeoutMs: open,
  hstsSeconds: open,
}

/** Why the API cannot change a setting; null: it can. */
export function lockReason(
  key: ConfigKey,
  override: 'flag' | 'variable' | null,
  node: NodeFacts,
): string | null {
  if (override === 'flag') return `The flag ${flagName(key)} sets this value.`
  if (override === 'variable') return `The environment variable ${variableName(key)} sets this value.`
  return locks[key](node)
}
