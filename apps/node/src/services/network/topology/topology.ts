/**
 * How the facility's nodes see each other.
 *
 * 1. Each node tries its ways by itself (`path-tests.ts`), and tells what it found: members tell each other, an edge node tells the
 *    member that it follows, which tells the others.
 * 2. Every member keeps the newest report of each node, and makes the view of them.
 * 3. When somebody asks for a test, the question goes the same ways, and the answer waits until those that are there have told.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import type { Caller } from '@holdfast/api/contract/calls'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { textOf, withTexts } from '@holdfast/api/contract/text-fields'
import {
  needs,
  nodeKinds,
  type PathView,
  type PortName,
  type TopologyApi,
  type TopologyArrange,
  type TopologyNode,
  type TopologyPicture,
  type TopologySetPicture,
  type TopologyView,
} from '@holdfast/api/contract/topology'
import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { PeerMaterial } from '../../../peer/peer-tls.ts'
import { isWildcard, lanAddresses } from '../../../platform/addresses.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { version } from '../../../platform/version.ts'
import { callerActor } from '../../../state/commands.ts'
import type { NodeRecord } from '../../../state/directory.ts'
import { drawingOf } from '../../../state/topology-settings.ts'
import { nftablesOf, passagesOf, type Reached } from './passages.ts'
import { PathTests, type Way, waysToMembers } from './path-tests.ts'
import { isPicture } from './picture.ts'
import { type Line, messageSchema, type Report, type TopologyMessage, topologyKind } from './reports.ts'

/** How often the members tell each other how the lines of their edge nodes are. */
const linesMs = 5_000
/** A test waits so long for nodes that do not answer; each port may take five seconds. */
const patienceMs = 8_000
const lookMs = 50

/** The line to an edge node that follows this node, or did. */
export interface EdgeTie {
  /** Null: it is cut. */
  tell: ((payload: TopologyMessage) => void) | null
  delayMs: () => number | null
  /** Entries that the edge node does not have yet. */
  lacks: () => number
}

export interface TopologyOptions {
  view: Authority
  standing: Standing
  edges: () => EdgeView[]
  httpsPort: () => number
  config: { host: string }
  /** Of a member of a cluster: what it shows to the others, and whether one of them is there. */
  cluster: { material: () => PeerMaterial; isThere: (nodeId: string) => boolean } | null
}

export class Topology implements Part, TopologyApi {
  readonly name = 'topology'
  readonly api = { topology: this }
  readonly committed = { edge: () => this.#forgetRemoved(), node: () => void this.#tests.test() }
  readonly #o: TopologyOptions
  readonly #tests: PathTests
  /** By the id of the node or edge node. */
  readonly #reports = new Map<string, Report>()
  readonly #ties = new Map<string, EdgeTie>()
  /** Lines that other members have told of. */
  readonly #lines = new Map<string, Line>()
  /** Who did not answer a test, and has not told since: a line whose cable was pulled counts as open for a while. */
  readonly #silent = new Set<string>()
  readonly jobs: readonly Job[]
  #testing: Promise<void> | null = null

  constructor(options: TopologyOptions) {
    this.#o = options
    const { view } = options
    const own = view.folder.identity.nodeId
    this.#tests = new PathTests({
      ways: () =>
        waysToMembers(
          'member',
          [...view.directory.nodes.values()].filter(({ id }) => id !== own),
        ),
      door: (way) => this.#door(way),
      waiting: () => 0,
      tell: (report) => this.#told(own, report),
      clock: view.clock,
    })
    this.jobs = [
      this.#tests.job,
      new Job({
        name: 'link-reports',
        everyMs: linesMs,
        run: () => {
          this.#tellLines()
          void this.#tests.retryFailed((id) => options.cluster?.isThere(id) === true)
        },
      }),
    ]
  }

  start(): void {
    const { peers } = this.#o.standing
    peers?.on(topologyKind, (payload) => this.#heard(payload))
    peers?.onStale((nodeId) => this.#tellAll(nodeId))
  }

  /** An edge node follows this node. */
  follow(edgeId: string, tie: EdgeTie): void {
    this.#ties.set(edgeId, tie)
  }

  /** Its line is cut; what it lacks from now on is known all the same. */
  unfollow(edgeId: string): void {
    const tie = this.#ties.get(edgeId)
    if (tie !== undefined) this.#ties.set(edgeId, { ...tie, tell: null, delayMs: () => null })
  }

  /** An edge node tells of its ways. */
  heard(edgeId: string, payload: unknown): void {
    const message = messageSchema.safeParse(payload).data
    if (message?.t === 'report') this.#told(edgeId, message.report)
  }

  get(): TopologyView {
    const members = [...this.#o.view.directory.nodes.values()].map((node) => this.#member(node))
    const edges = this.#o.edges().flatMap((edge) => (edge.state === 'invited' ? [] : [this.#edge(edge)]))
    const nodes = [...members, ...edges].toSorted(
      (a, b) => nodeKinds.indexOf(a.kind) - nodeKinds.indexOf(b.kind) || a.name.localeCompare(b.name),
    )
    const passages = passagesOf(nodes.map((node) => this.#reached(node)))
    const drawing = drawingOf(this.#o.view.directory)
    return { nodes, paths: this.#paths(nodes), passages, nftables: nftablesOf(passages), drawing }
  }

  async test(): Promise<TopologyView> {
    this.#testing ??= this.#testAll().finally(() => {
      this.#testing = null
    })
    await this.#testing
    return this.get()
  }

  async arrange(value: TopologyArrange, caller: Caller): Promise<void> {
    await this.#o.view.proposer.propose('topology.arrange', callerActor(caller), value)
  }

  picture({ version }: { version: number }): TopologyPicture | null {
    const { settings } = this.#o.view.directory
    return settings.version('topologyPicture') === version ? settings.get('topologyPicture') : null
  }

  async setPicture(value: TopologySetPicture, caller: Caller): Promise<void> {
    if (value.picture !== null && !isPicture(value.picture))
      throw new HoldfastError('bad-request', 'The image does not match its declared file type.')
    await this.#o.view.proposer.propose('topology.setPicture', callerActor(caller), value)
  }

  async #testAll(): Promise<void> {
    const { clock } = this.#o.view
    const [round, until] = [clock.now(), clock.monotonic() + patienceMs]
    this.#o.standing.peers?.send(topologyKind, { t: 'ask', round } satisfies TopologyMessage)
    this.#ask(round)
    const asked = this.get().nodes.flatMap(({ id, state }) => (state === 'online' ? [id] : []))
    const isAwaited = (id: string) => (this.#reports.get(id)?.round ?? 0) < round
    while (asked.some(isAwaited) && clock.monotonic() < until) await sleep(lookMs)
    for (const id of asked.filter(isAwaited)) this.#silent.add(id)
  }

  #ask(round: number): void {
    void this.#tests.test(round)
    for (const { tell } of this.#ties.values()) tell?.({ t: 'ask', round })
  }

  /** This node, or an edge node that follows it, has something new: the others hear of it. */
  #told(of: string, report: Report): void {
    this.#keep(of, report)
    this.#o.standing.peers?.send(topologyKind, { t: 'report', of, report } satisfies TopologyMessage)
  }

  #keep(of: string, report: Report): void {
    this.#reports.set(of, report)
    this.#silent.delete(of)
  }

  #heard(payload: unknown): void {
    const message = messageSchema.safeParse(payload).data
    if (message?.t === 'ask') this.#ask(message.round)
    else if (message?.t === 'report') this.#keep(message.of, message.report)
    else for (const line of message?.lines ?? []) this.#lines.set(line.edge, line)
  }

  #tellAll(nodeId: string): void {
    const { peers } = this.#o.standing
    for (const id of [this.#o.view.folder.identity.nodeId, ...this.#ties.keys()]) {
      const report = this.#reports.get(id)
      if (report !== undefined)
        peers?.sendTo(nodeId, topologyKind, { t: 'report', of: id, report } satisfies TopologyMessage)
    }
  }

  #tellLines(): void {
    const { peers } = this.#o.standing
    if (peers === null || this.#ties.size === 0) return
    const lines = [...this.#ties.keys()].flatMap((edge) => this.#ownLine(edge) ?? [])
    peers.send(topologyKind, { t: 'lines', lines } satisfies TopologyMessage)
  }

  /** Null: it follows another node now, or none that this one knows. */
  #ownLine(edge: string): Line | null {
    const tie = this.#ties.get(edge)
    const { node = null } = this.#o.view.directory.edges.get(edge) ?? {}
    const isElsewhere = node !== null && node !== this.#o.view.folder.identity.nodeId
    return tie === undefined || isElsewhere ? null : { edge, delayMs: tie.delayMs(), lacks: tie.lacks() }
  }

  #forgetRemoved(): void {
    const { edges, nodes } = this.#o.view.directory
    for (const known of [this.#reports, this.#ties, this.#lines, this.#silent])
      for (const id of known.keys()) if (!edges.has(id) && !nodes.has(id)) known.delete(id)
  }

  #door({ to, port }: Way) {
    const { folder, directory } = this.#o.view
    const material = this.#o.cluster?.material()
    if (port === 'https' || material === undefined)
      return {
        authorities: folder.trust.authority.certificate + (directory.settings.get('ca')?.certificate ?? ''),
      }
    const { authority: authorities, certificate, key } = material
    return { authorities, own: { certificate, key }, name: to }
  }

  #member(node: NodeRecord): TopologyNode {
    const { view, standing, cluster } = this.#o
    const isOwn = node.id === view.folder.identity.nodeId
    const report = this.#reports.get(node.id)
    return {
      id: node.id,
      name: node.name,
      kind: 'member',
      state: isOwn || cluster?.isThere(node.id) !== false ? 'online' : 'unreachable',
      since: null,
      isLeader: standing.leader() === node.id,
      address: node.address ?? this.#addressAlone(),
      networks: report?.networks ?? [],
      follows: null,
      delayMs: null,
      waiting: { atHome: null, there: null },
      version: isOwn ? version : node.version,
      testedAt: report?.at ?? null,
    }
  }

  /** A single node that was never asked where it is: where an edge node has found it, or its first address. */
  #addressAlone(): string {
    const [found] = [...this.#reports.values()].flatMap(({ paths }) => paths)
    const { host } = this.#o.config
    return found?.host ?? (isWildcard(host) ? (lanAddresses()[0] ?? '') : host)
  }

  #edge({ id, name, isRelay, state, since, remote, version: runs }: EdgeView): TopologyNode {
    const report = this.#reports.get(id)
    const line = this.#ownLine(id) ?? this.#lines.get(id)
    const isOpen = state === 'connected'
    return {
      id,
      name,
      since,
      version: runs,
      kind: isRelay ? 'relay' : 'edge',
      state: isOpen ? 'online' : 'cut',
      isLeader: false,
      address: remote,
      networks: report?.networks ?? [],
      follows: isOpen ? (this.#o.view.directory.edges.get(id)?.node ?? null) : null,
      delayMs: isOpen ? shownMs(line?.delayMs) : null,
      waiting: { atHome: line?.lacks ?? null, there: report?.waiting ?? null },
      testedAt: report?.at ?? null,
    }
  }

  #reached({ id, name, kind, address }: TopologyNode): Reached {
    const { addresses = [], paths = [] } = this.#reports.get(id) ?? {}
    const hosts = new Map(paths.map(({ to, host }) => [to, host]))
    return { id, name, kind, address, addresses, hosts, ports: this.#portsOf(id) }
  }

  #portsOf(id: string) {
    const { httpsPort = null, peerPort = null, raftPort = null } = this.#o.view.directory.nodes.get(id) ?? {}
    return { https: httpsPort ?? this.#o.httpsPort(), peer: peerPort, raft: raftPort }
  }

  /** Every way that is needed, found open or not. */
  #paths(nodes: readonly TopologyNode[]): PathView[] {
    return nodes.flatMap((from) =>
      nodes
        .filter((to) => to !== from)
        .flatMap((to) =>
          needs
            .filter((need) => need.from === from.kind && need.to === to.kind)
            .map(({ port }) => this.#path(from, to, port)),
        ),
    )
  }

  #path(from: TopologyNode, to: TopologyNode, port: PortName): PathView {
    const found = this.#reports.get(from.id)?.paths.find((each) => each.to === to.id && each.port === port)
    const number = found?.number ?? this.#portsOf(to.id)[port] ?? 0
    const path = { from: from.id, to: to.id, port, number, delayMs: null }
    if (from.state !== 'online' || this.#silent.has(from.id)) {
      const problem = msg`no heartbeat from ${from.name}: it is not running, its link is down, or a firewall drops its traffic`
      return { ...path, state: 'unknown', ...withTexts({ problem }) }
    }
    // The line that is open now proves more than what was tried before.
    if (from.follows === to.id) return { ...path, state: 'open', problem: null, delayMs: from.delayMs }
    if (found === undefined)
      return { ...path, state: 'unknown', ...withTexts({ problem: msg`${from.name} has not reported yet` }) }
    const problem = textOf(found, 'problem')
    return {
      ...path,
      state: problem === null ? 'open' : 'closed',
      ...withTexts({ problem }),
      delayMs: shownMs(found.delayMs),
    }
  }
}

/** What is behind the first decimal was the processor and not the line. */
const shownMs = (ms: number | null = null): number | null => (ms === null ? null : Math.round(ms * 10) / 10)
