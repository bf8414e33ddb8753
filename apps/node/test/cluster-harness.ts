/** Clusters of real nodes on loopback: `await using cluster = await startCluster(3)`. Most tests share one: see shared-cluster.ts. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import type { ClusterView } from '@holdfast/api/contract/cluster'
import { freePorts } from './free-ports.ts'
import { eventually, type NodeOptions, startNode, type TestNode } from './harness.ts'
import { holdfast } from './node-process.ts'
import { settledThrough } from './settled.ts'

const address = '127.0.0.1'

export interface Ports {
  https: number
  peer: number
  etcd: number
  raft: number
}

export async function newPorts(): Promise<Ports> {
  const [https = 0, peer = 0, etcd = 0, raft = 0] = await freePorts(4)
  return { https, peer, etcd, raft }
}

export const portFlags = (ports: Ports): string[] => [
  '--peer-port',
  String(ports.peer),
  '--etcd-port',
  String(ports.etcd),
  '--raft-port',
  String(ports.raft),
  '--cluster-address',
  address,
]

const isLed = ({ writable, leader }: ClusterView): boolean => writable && leader !== null

const memberAt = ({ members }: ClusterView, { port }: TestNode) =>
  members.find(({ url }) => url?.endsWith(`:${port}`))

/** The name of a node that `startCluster` or `join` has started. */
export const nameOf = ({ dataDir }: TestNode): string => basename(dataDir)

export class TestNodes implements AsyncDisposable {
  readonly nodes: TestNode[]
  /** The token of the owner: good at every node, also when the one that made it has left. */
  readonly ownerToken: string
  private readonly apis = new Map<TestNode, Api>()
  private readonly ports = new Map<TestNode, Ports>()
  private readonly folder: string
  private readonly node: PerNode

  constructor(folder: string, nodes: [TestNode], node: PerNode = () => ({})) {
    this.folder = folder
    this.node = node
    this.nodes = nodes
    this.ownerToken = nodes[0].owner.token
  }

  get first(): TestNode {
    return this.nodes[0] as TestNode
  }

  /** The owner's procedures at a node, over one connection, as tests that wait for something ask often. */
  api(node: TestNode): Api {
    const api = this.apis.get(node) ?? node.api(this.ownerToken)
    this.apis.set(node, api)
    return api
  }

  view(node: TestNode): Promise<ClusterView> {
    return this.api(node).cluster.status.query()
  }

  /** Waits until each of these nodes accepts writes, and lists exactly these as its online voters. */
  async whole(nodes: readonly TestNode[] = this.nodes): Promise<void> {
    const isWhole = (view: ClusterView) =>
      isLed(view) &&
      view.voters === nodes.length &&
      view.members.length === nodes.length &&
      view.members.every((member) => member.state === 'online')
    await this.allSay('every node is an online voter', isWhole, nodes)
  }

  /** Waits for `whole`, and then for the barrier in settled.ts. */
  async settled(nodes: readonly TestNode[] = this.nodes): Promise<void> {
    await this.whole(nodes)
    await settledThrough(this.api(nodes[0] as TestNode), nodes)
  }

  /** The leader, followed by the other nodes. All nodes must be running. */
  async leaderFirst(): Promise<TestNode[]> {
    const leader = await eventually('a leader', async () => {
      const view = await this.view(this.first).catch(() => null)
      return view && this.nodes.find((node) => memberAt(view, node)?.leader)
    })
    return [leader, ...this.others(leader)]
  }

  /** Ends a node that is no longer a member, and removes it from `nodes`. */
  async forget(node: TestNode): Promise<void> {
    this.nodes.splice(this.nodes.indexOf(node), 1)
    await node[Symbol.asyncDispose]()
  }

  /** Waits until each of these nodes says so: one knows what another does only a moment later. */
  async allSay(
    what: string,
    isSo: (view: ClusterView) => boolean,
    nodes: readonly TestNode[] = this.nodes,
  ): Promise<void> {
    await eventually(what, async () => {
      // One after the other: asking them all each time costs half as much again as the idle cluster.
      for (const node of nodes) {
        const view = await this.view(node).catch(() => null)
        if (view === null || !isSo(view)) return false
      }
      return true
    })
  }

  /** After a removal, with three voters or more: until then one etcd after the other restarts, and the leader changes. */
  async keysReplaced(): Promise<void> {
    await this.whole()
    await this.allSay('the keys are replaced', (view) => view.acceptFormerKeys.length === 0 && isLed(view))
  }

  /** Waits until the others write without a node that has ended; it may have led them. */
  async writesWithout(gone: TestNode): Promise<void> {
    const isSo = (view: ClusterView) => isLed(view) && memberAt(view, gone)?.leader === false
    await this.allSay('the others write', isSo, this.others(gone))
  }

  /** Waits until all others write, and miss a node that has ended. @returns its id */
  async missed(gone: TestNode): Promise<string> {
    const others = this.others(gone)
    const isMissed = (view: ClusterView) =>
      memberAt(view, gone)?.state === 'unreachable' && view.reachableVoters === others.length
    await this.allSay('the loss is noticed', isMissed, others)
    await this.writesWithout(gone)
    return memberAt(await this.view(others[0] as TestNode), gone)?.nodeId ?? ''
  }

  private others(node: TestNode): TestNode[] {
    return this.nodes.filter((each) => each !== node)
  }

  /** Turns the first node into a cluster, and adds nodes up to this size. */
  async form(size: number): Promise<void> {
    await this.api(this.first).cluster.create.mutate({ address })
    await this.allSay('the first node is a cluster', (view) => view.mode === 'cluster' && view.writable)
    for (let n = 2; n <= size; n += 1) await this.join(`node${n}`)
    // Not `settled`, whose procedures an earlier release may lack.
    await this.whole()
    await this.allSay('no node lags', ({ members }) => members.every(({ lag }) => lag === 0))
  }

  /** Adds a node that was never set up, by an invitation. */
  async join(name: string): Promise<TestNode> {
    const dataDir = join(this.folder, name)
    const ports = await newPorts()
    await this.admit(name, dataDir, ports)
    const node = await startNode({
      ...{ setUp: false, dataDir, port: ports.https, flags: portFlags(ports) },
      ...this.node(name),
    })
    this.ports.set(node, ports)
    this.nodes.push(node)
    return node
  }

  /** Has a stopped node join with the folder that it has, after the cluster continued without it. */
  async joinAgain(node: TestNode, ports = this.ports.get(node)): Promise<void> {
    if (ports === undefined) throw new Error('the node has not joined before')
    await this.admit(nameOf(node), node.dataDir, ports)
    await node.startAgain()
  }

  private async admit(name: string, dataDir: string, ports: Ports): Promise<void> {
    await this.allSay('there is a leader', isLed, [this.first])
    const { code } = await this.api(this.first).cluster.invite.mutate({})
    const codeFile = join(this.folder, `${name}-code`)
    writeFileSync(codeFile, code, { mode: 0o600 })
    const program = this.node(name).setUpProgram
    const joined = await holdfast(
      ['cluster', 'join', '--code-file', codeFile, '--data', dataDir, '--node', name, '--address', address],
      {
        ...(program && { program }),
        env: {
          HOLDFAST_PORT: String(ports.https),
          HOLDFAST_PEER_PORT: String(ports.peer),
          HOLDFAST_RAFT_PORT: String(ports.raft),
        },
      },
    )
    if (joined.code !== 0)
      throw new Error(`holdfast cluster join ended with ${joined.code}: ${joined.stderr}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of this.nodes) await node[Symbol.asyncDispose]()
    rmSync(this.folder, { recursive: true, force: true })
  }
}

/** What a node of this name runs, and with which variables. */
export type PerNode = (name: string) => Pick<NodeOptions, 'env' | 'program' | 'setUpProgram'>

/** A single node that has become a cluster, and others that joined it. */
export async function startCluster(size: number, perNode: PerNode = () => ({})): Promise<TestNodes> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-cluster-'))
  const ports = await newPorts()
  const first = await startNode({
    dataDir: join(folder, 'node1'),
    port: ports.https,
    flags: portFlags(ports),
    ...perNode('node1'),
  })
  const cluster = new TestNodes(folder, [first], perNode)
  try {
    await cluster.form(size)
    return cluster
  } catch (error) {
    await cluster[Symbol.asyncDispose]()
    throw error
  }
}
