/** Checks beyond the schema: they refuse what is certain to fail, and what a successful trial would not reveal. */

import { isIP } from 'node:net'
import { limits } from '@holdfast/api/contract/limits'
import type { Platform } from '@holdfast/api/contract/node-config'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Config, ConfigKey } from '../../../config/config.ts'
import { listenProblem, probeTcpPort } from '../../../platform/listen-problem.ts'

/** A browser opens 6 HTTP connections and 2 WebSockets. */
const browserConnections = 10
/** Connections that must stay free for staff, programs and other nodes. */
const spareConnections = 2 * browserConnections

/** Fetch Standard, "bad port". */
const blockedByBrowsers = new Set([
  1, 7, 9, 11, 13, 15, 17, 19, 20, 21, 22, 23, 25, 37, 42, 43, 53, 69, 77, 79, 87, 95, 101, 102, 103, 104,
  109, 110, 111, 113, 115, 117, 119, 123, 135, 137, 139, 143, 161, 179, 389, 427, 465, 512, 513, 514, 515,
  526, 530, 531, 532, 540, 548, 554, 556, 563, 587, 601, 636, 989, 990, 993, 995, 1719, 1720, 1723, 2049,
  3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10_080,
])

/** Ports that the node opens only when it starts. */
const startPorts: readonly ConfigKey[] = ['port', 'peerPort', 'etcdPort', 'raftPort']
const portsByTransport: readonly (readonly ConfigKey[])[] = [
  [...startPorts, 'syslogPort', 'smtpPort', 'mqttPort'],
  ['beaconPort', 'syslogPort', 'snmpPort'],
]

export interface ChangeContext {
  running: Config
  next: Config
  platform: Platform
  /** Clients that are connected now. */
  connections: number
  /** Active accounts, each of which may open a browser. */
  people: number
}

/** Why `next[key]` must not be saved; null: it may. */
export async function changeProblem(key: ConfigKey, context: ChangeContext): Promise<Text | null> {
  const { running, next } = context
  const clash = portsByTransport
    .filter((keys) => keys.includes(key) && next[key] !== 0)
    .flat()
    .find((other) => other !== key && next[other] === next[key])
  if (clash !== undefined)
    return msg`Port ${String(next[key])} is already in use by the setting ${clash}. Choose another port.`
  if (next[key] === running[key]) return null
  return lockoutProblem(key, context) ?? (await bindProblem(key, context))
}

function lockoutProblem(key: ConfigKey, { next, connections, people }: ChangeContext): NodeText | null {
  if (key === 'host' && isIP(next.host) === 0)
    return msg`The setting host must be an IP address of this machine, or :: for all addresses.`
  if (key === 'port' && next.port === 0)
    return msg`Port 0 picks a different port at each start, which would lock you out. Choose a fixed port.`
  if (key === 'port' && blockedByBrowsers.has(next.port))
    return msg`Browsers refuse to connect to port ${next.port}, which would lock you out. Choose another port.`
  const needed = Math.max(connections, people) * browserConnections + spareConnections
  const minimum = Math.min(needed, limits.connections)
  if (key === 'maxConnections' && next[key] < minimum)
    return msg`A limit of ${next[key]} is too low for the size of this facility, and could lock you out. Allow at least ${minimum} connections.`
  if (key === 'maxConnectionsPerAddress' && next[key] > 0 && next[key] < browserConnections)
    return msg`A limit of ${next[key]} could lock you out. Allow at least ${browserConnections} connections, or 0 for no limit.`
  return null
}

async function bindProblem(key: ConfigKey, { running, next, platform }: ChangeContext): Promise<Text | null> {
  if (key !== 'host' && !startPorts.includes(key)) return null
  const host = key === 'etcdPort' ? '127.0.0.1' : next.host
  // The node itself holds its current port, so a new address is tried with any free one.
  const port = key === 'host' ? (next.port === running.port ? 0 : next.port) : Number(next[key])
  try {
    await probeTcpPort(host, port)
    return null
  } catch (error) {
    return listenProblem(error, { host, port, platform })
  }
}
