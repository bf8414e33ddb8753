/** An edge node and its line to home, for tests. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { decodeEdgeCode, encodeEdgeCode } from '../src/cluster/join/join-code.ts'
import { CutLine } from './cut-line.ts'
import { eventually, type NodeOptions, ownerName, type Person, startNode, type TestNode } from './harness.ts'
import { holdfast } from './node-process.ts'

export interface TestEdge extends AsyncDisposable {
  node: TestNode
  line: CutLine
  id: string
}

interface EdgeOptions extends Pick<NodeOptions, 'env' | 'flags' | 'program'> {
  name?: string
  channels?: string[] | null
  groups?: string[] | null
  isRelay?: boolean
  /** An existing folder, which is not removed; by default a temporary one. */
  dataDir?: string
}

/** Invites an edge node at home, has it join over a line that can be cut, and starts it. */
export async function startEdge(
  home: TestNode,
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
  const line = await CutLine.open(() => home.port)
  const dataDir = options.dataDir ?? mkdtempSync(join(tmpdir(), 'holdfast-edge-'))
  const { id, code } = await home.owner.api.edges.invite.mutate({ name, channels, groups, isRelay })
  const known = { ...decodeEdgeCode(code), members: [{ address: '127.0.0.1', httpsPort: line.port }] }
  const running = options.program && { program: options.program }
  const joined = await holdfast(
    ['edge', 'join', encodeEdgeCode(known), '--data', dataDir, '--node', name, '--json'],
    running,
  )
  if (joined.code !== 0) throw new Error(`the edge node could not join: ${joined.stderr}`)
  const node = await startNode({ dataDir, env, flags, setUp: false, ...running })
  return {
    ...{ node, line, id },
    [Symbol.asyncDispose]: async () => {
      await node[Symbol.asyncDispose]()
      await line[Symbol.asyncDispose]()
      if (options.dataDir === undefined) rmSync(dataDir, { recursive: true, force: true })
    },
  }
}

/** All texts of a channel in their order, each behind its sequence. */
export async function bodiesAt(node: TestNode, person: Person, channel: string): Promise<string[]> {
  const client = await node.connect(person)
  const bodies: string[] = []
  for (let after = 0; ; ) {
    const { entries, more } = await client.history(channel, { after, limit: 200 })
    bodies.push(...entries.filter(({ kind }) => kind === 'text').map(({ seq, body }) => `${seq} ${body}`))
    if (!more) return bodies
    after = entries.at(-1)?.seq ?? after
  }
}

/** What holds after every fault: both sides have the same in the same order, and the audit log verifies when asked at either. */
export async function expectMerged(home: TestNode, { node }: TestEdge, channel: string): Promise<void> {
  await eventually(
    'the line is back',
    async () =>
      node.log.lastIndexOf('replicating from the core') >
      node.log.lastIndexOf('the link to the core is down'),
  )
  const there = await eventually('the owner signs in at the site', () =>
    node.signIn(ownerName).catch(() => null),
  )
  const stored = await bodiesAt(home, there, channel)
  await eventually(
    'the edge has the same',
    async () => String(await bodiesAt(node, there, channel)) === String(stored),
  )
  for (const api of [home.api(there.token), there.api])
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
