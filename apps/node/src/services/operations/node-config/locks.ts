/** Which settings the API may change. */
import type { Platform } from '@holdfast/api/contract/node-config'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { type ConfigKey, flagName, settingsFileName, variableName } from '../../../config/config.ts'

export interface NodeFacts {
  platform: Platform
  isMember: boolean
  hasInputs: boolean
  hasFileCache?: boolean
  /** Edge nodes or relays connect to this node. */
  hasEdges: boolean
}

type Lock = (node: NodeFacts) => NodeText | null

const open: Lock = () => null

const onMachine =
  (risk: NodeText): Lock =>
  ({ platform }) =>
    platform === 'appliance'
      ? msg`${risk} The appliance does not allow changing it.`
      : msg`${risk} Set it on the machine, with a flag, a variable or ${settingsFileName}.`

const applianceFirewall: Lock = ({ platform }) =>
  platform === 'appliance' ? msg`The appliance’s firewall allows only this port.` : null

const clusterPort: Lock = (node) =>
  node.isMember
    ? msg`The other cluster nodes connect to this port. Set it before the node joins a cluster.`
    : applianceFirewall(node)

const input: Lock = ({ hasInputs }) => (hasInputs ? null : msg`Gateways have no inputs.`)

/** Total, so that a new setting does not compile until it is classified. */
const locks: Record<ConfigKey, Lock> = {
  dataDir: onMachine(msg`This folder holds the node’s keys and databases.`),
  backupDir: onMachine(msg`The node reads, writes and deletes files in this folder.`),
  services: onMachine(msg`The processes of a node must be changed together.`),
  gatewayCodeFile: onMachine(msg`The node reads this file and joins the facility that it names.`),
  setupFile: onMachine(msg`The node reads this file as a secret.`),
  clusterNodes: onMachine(msg`An empty node joins the facility of these nodes.`),
  uiDir: onMachine(msg`The node serves the files in this folder without a sign-in.`),
  etcdPath: onMachine(msg`The node runs this program.`),
  clamdSocket: onMachine(msg`The node sends every uploaded file to this socket.`),
  metricsTokenFile: onMachine(msg`The node reads this file as a secret.`),
  tlsCertFile: onMachine(msg`The node sends this file to every client.`),
  tlsKeyFile: onMachine(msg`The node reads this file as a secret.`),
  tlsNames: onMachine(msg`The names must match the certificate file.`),
  port: (node) => {
    if (node.platform === 'container')
      return msg`The container publishes this port. Change its port mapping instead.`
    if (node.hasEdges) return onMachine(msg`Edge nodes connect to this port.`)(node)
    return applianceFirewall(node)
  },
  host: ({ platform, isMember, hasEdges }) => {
    if (platform === 'appliance')
      return msg`The appliance listens on all addresses. Change them on the Network tab.`
    if (platform === 'container')
      return msg`The container runtime assigns the address. Change its port mapping instead.`
    return isMember || hasEdges
      ? msg`Other nodes connect to this address. Set it in ${settingsFileName}.`
      : null
  },
  clusterAddress: ({ isMember }) =>
    isMember
      ? msg`The other cluster nodes connect to this address. See “Change a node’s address” in the manual.`
      : null,
  peerPort: clusterPort,
  raftPort: clusterPort,
  beaconPort: applianceFirewall,
  etcdPort: open,
  syslogPort: input,
  snmpPort: input,
  smtpPort: input,
  mqttPort: input,
  fileCacheMb: ({ hasFileCache }) => (hasFileCache ? null : msg`Only edge nodes have a file cache.`),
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
): NodeText | null {
  if (override === 'flag') return msg`The flag ${flagName(key)} sets this value.`
  if (override === 'variable') return msg`The environment variable ${variableName(key)} sets this value.`
  return locks[key](node)
}
