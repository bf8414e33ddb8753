/** An edge node and its link to the core, for tests. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { LineSettings } from '@holdfast/api/contract/edges'
import { expect, onTestFinished } from 'vitest'
import { decodeEdgeCode, encodeEdgeCode } from '../src/cluster/join/join-code.ts'
import { CutLine } from './cut-line.ts'
import { eventually, type NodeOptions, ownerName, type Person, startNode, type TestNode } from './harness.ts'
import { holdfast } from './node-process.ts'
import type { RawClient } from './raw-client.ts'

export interface TestEdge extends AsyncDisposable {
  node: TestNode
  line: CutLine
  id: string
  name: string
}

export interface EdgeOptions extends Pick<NodeOptions, 'env' | 'flags' | 'program'> {
  name?: string
  channels?: string[] | null
  groups?: string[] | null
  isRelay?: boolean
  /** An existing folder, which is not removed; by default a temporary one. */
  dataDir?: string
}

/** Invites an edge node at home, has it join over a line that can be cut, and starts it. */
export async function startEdge(
  coreNode: TestNode,
  {
    name = 'pier',
    channels = null,
    groups = null,
    isRelay = false,
    env = {},
    flags = [],
    ...options
  }: EdgeOptions = {},
): Promise<TestEdge> {
  const line = await CutLine.open(() => coreNode.port)
  const dataDir = options.dataDir ?? mkdtempSync(join(tmpdir(), 'holdfast-edge-'))
  const { id, code } = await coreNode.owner.api.edges.invite.mutate({ name, channels, groups, isRelay })
  const known = { ...decodeEdgeCode(code), members: [{ address: '127.0.0.1', httpsPort: line.port }] }
  const running = options.program && { program: options.program }
  const joined = await holdfast(
    ['edge', 'join', encodeEdgeCode(known), '--data', dataDir, '--node', name, '--json'],
    running,
  )
  if (joined.code !== 0) throw new Error(`the edge node could not join: ${joined.stderr}`)
  const node = await startNode({ dataDir, env, flags, setUp: false, ...running })
  return {
    ...{ node, line, id, name },
    [Symbol.asyncDispose]: async () => {
      await node[Symbol.asyncDispose]()
      await line[Symbol.asyncDispose]()
      if (options.dataDir === undefined) rmSync(dataDir, { recursive: true, force: true })
    },
  }
}

let addedEdges = 0

/** An edge node for 1 test on a shared core. It has a name of its own, and is removed from the facility when the test ends. */
export async function addEdge(core: TestNode, options: Omit<EdgeOptions, 'name'> = {}): Promise<TestEdge> {
  addedEdges += 1
  const edge = await startEdge(core, { ...options, name: `site${addedEdges}` })
  onTestFinished(async () => {
    await edge[Symbol.asyncDispose]()
    const { list, remove } = core.owner.api.edges
    if ((await list.query()).some(({ id }) => id === edge.id)) await remove.mutate({ id: edge.id })
  })
  return edge
}

const isLinkUp = ({ log }: TestNode): boolean =>
  log.lastIndexOf('replicating from the core') > log.lastIndexOf('the link to the core is down')

export async function linkIsUp({ node }: TestEdge): Promise<void> {
  await eventually('the link is up', async () => isLinkUp(node))
}

/** Starts an outage, and waits until the edge node has noticed it. After `line.repair()` it reconnects without a backoff. */
export async function cutLink(edge: TestEdge): Promise<void> {
  await linkIsUp(edge)
  edge.line.hold()
  await eventually('the link is down', async () => !isLinkUp(edge.node))
}

/** Sets the link's hourly quotas until the test ends. They count the traffic of earlier tests too. */
export async function limitLink(
  core: TestNode,
  { id }: TestEdge,
  hourlyKb: Partial<LineSettings['hourlyKb']>,
): Promise<void> {
  const { line } = core.owner.api.edges
  await line.mutate({ id, line: { hourlyKb } })
  onTestFinished(() => line.mutate({ id, line: {} }))
}

/** A connection in a new session, for which the person signs in at the site. */
export async function connectAtSite({ node }: TestEdge, { name }: Pick<Person, 'name'>): Promise<RawClient> {
  return node.connect(await node.signIn(name))
}

/** All texts of a channel in their order, each behind its sequence. */
export async function bodiesAt(node: TestNode, person: Person, channel: string): Promise<string[]> {
  const client = await node.connect(person)
  const bodies: string[] = []
  for (let after = 0; ;) {
    const { entries, more } = await client.history(channel, { after, limit: 200 })
    bodies.push(...entries.filter(({ kind }) => kind === 'text').map(({ seq, body }) => `${seq} ${body}`))
    if (!more) return bodies
    after = entries.at(-1)?.seq ?? after
  }
}

/** What holds after every fault: both sides have the same in the same order, and the audit log verifies when asked at either. */
export async function expectMerged(coreNode: TestNode, edge: TestEdge, channel: string): Promise<void> {
  const { node } = edge
  await linkIsUp(edge)
  const there = await eventually('the owner signs in at the site', () =>
    node.signIn(ownerName).catch(() => null),
  )
  const stored = await bodiesAt(coreNode, there, channel)
  await eventually(
    'the edge has the same',
    async () => String(await bodiesAt(node, there, channel)) === String(stored),
  )
  for (const api of [coreNode.api(there.token), there.api])
    expect(await api.audit.verify.mutate()).toMatchObject({ ok: true })
}

/** Runs `holdfast courier` at a node with this file, and gives what it printed. */
export const courierWith =
  (file: string) =>
  async (verb: 'export' | 'import', { dataDir, port }: TestNode) => {
    const done = await holdfast(['courier', verb, file, '--data', dataDir, '--port', String(port), '--json'])
    expect(done).toMatchObject({ code: 0 })
    return JSON.parse(done.stdout) as unknown
  }
