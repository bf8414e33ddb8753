/** The nodes and channels of each set-up. */
import { join } from 'node:path'
import { startCluster, type TestNodes } from '../cluster-harness.ts'
import type { CutLine } from '../cut-line.ts'
import { startEdge } from '../edge-harness.ts'
import { freePort, freePorts } from '../free-ports.ts'
import { ownerName, type Person, startNode, type TestNode } from '../harness.ts'
import type { HttpsCaller } from '../https-caller.ts'
import { Clock } from '../lab/clock.ts'
import { FailoverCluster, labSyslogPort } from '../lab/failover-cluster.ts'
import type { RunContext } from './run-context.ts'

/**
 * `plant` and `muster` have pagers and the screen. `field` has only pagers and `control` only the screen, so that neither kind of
 * device can conceal a failure of the other. The edge node does not replicate `field`.
 */
export const channelNames = ['plant', 'muster', 'field', 'control', 'supervisors'] as const
export type ChannelName = (typeof channelNames)[number]

/** A node, or the shared address of a cluster. */
export interface Server extends Pick<TestNode, 'url' | 'ca' | 'sdk' | 'signIn'> {
  http(): Pick<HttpsCaller, 'call'>
  log?: string
}

/** An address as its clients use it. */
export interface Endpoint {
  name: string
  node: Server
  /** The ledger's place. A cluster member is one, because clients at its own address wait while it is down. */
  place: string | undefined
  syslogPort: number
  owner: Person
}

export interface Setup {
  /** The first is a core node. */
  endpoints: [Endpoint, ...Endpoint[]]
  channels: Record<ChannelName, string>
  /** IDs of empty channels for the duty scenarios. */
  spareChannels: string[]
  /** Of the single node. */
  clock?: Clock
  failover?: FailoverCluster
  cluster?: TestNodes
  link?: CutLine
}

const spareChannelCount = 14
export const site = 'pier'
const syslogEnv = (port: number | undefined) => ({ env: { HOLDFAST_SYSLOG_PORT: String(port) } })

async function createChannels({
  owner,
}: {
  owner: Person
}): Promise<Pick<Setup, 'channels' | 'spareChannels'>> {
  const create = async (name: string) =>
    (await owner.api.channels.create.mutate({ name, kind: 'group', members: [] })).id
  const channels = {} as Setup['channels']
  for (const name of channelNames) channels[name] = await create(name)
  const spareChannels = []
  for (let index = 1; index <= spareChannelCount; index++) spareChannels.push(await create(`duty-${index}`))
  return { channels, spareChannels }
}

async function core({ cleanup }: RunContext, env: Record<string, string> = {}): Promise<Setup> {
  const syslogPort = await freePort()
  const node = cleanup.use(await startNode({ env: { ...syslogEnv(syslogPort).env, ...env } }))
  return {
    endpoints: [{ name: 'node1', node, place: undefined, syslogPort, owner: node.owner }],
    ...(await createChannels(node)),
  }
}

async function single(run: RunContext): Promise<Setup> {
  const clock = new Clock(join(run.folder, 'clock'))
  return { ...(await core(run, clock.env)), clock }
}

async function cluster({ cleanup }: RunContext): Promise<Setup> {
  const names = ['node1', 'node2', 'node3']
  const ports = await freePorts(names.length)
  const cluster = cleanup.use(
    await startCluster(names.length, (name) => syslogEnv(ports[names.indexOf(name)])),
  )
  const endpoints = cluster.nodes.map(
    (node, index): Endpoint => ({
      name: names[index] as string,
      node,
      place: names[index],
      syslogPort: ports[index] as number,
      owner: { ...cluster.first.owner, api: cluster.api(node) },
    }),
  ) as Setup['endpoints']
  return { endpoints, ...(await createChannels(cluster.first)), cluster }
}

async function edge(run: RunContext): Promise<Setup> {
  const { endpoints, channels, spareChannels } = await core(run)
  const { field: _, ...replicated } = channels
  const syslogPort = await freePort()
  const options = {
    name: site,
    channels: [...Object.values(replicated), ...spareChannels],
    ...syslogEnv(syslogPort),
  }
  const { node, line } = run.cleanup.use(await startEdge(endpoints[0].node as TestNode, options))
  const owner = await run.retry(() => node.signIn(ownerName))
  return {
    endpoints: [...endpoints, { name: site, node, place: site, syslogPort, owner }],
    channels,
    spareChannels,
    link: line,
  }
}

/** Needs root, and a process with an empty network namespace. */
async function failover({ cleanup }: RunContext): Promise<Setup> {
  const cluster = cleanup.use(await FailoverCluster.create())
  const { server: node, owner } = cluster
  return {
    endpoints: [{ name: 'shared', node, place: undefined, syslogPort: labSyslogPort, owner }],
    ...(await createChannels(cluster)),
    failover: cluster,
  }
}

export const setups = { single, cluster, edge, failover }
export type SetupName = keyof typeof setups
