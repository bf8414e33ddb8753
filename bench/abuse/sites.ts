// What the attacked node is: a single one, a member of a cluster, or an edge node. Each grows from a single node's data, as an operator grows it.
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import type { ClusterView } from '@holdfast/api/contract/cluster'
import { freePorts } from '../../apps/node/test/free-ports.ts'
import type { ServerProcess } from '../lib/child.ts'
import { adminName, command, type HoldfastData, serveHoldfast } from '../lib/holdfast.ts'
import { loopback } from '../lib/network.ts'
import { TrpcClient } from '../lib/trpc.ts'

export interface Served {
  server: ServerProcess
  port: number
}

/** A node that is not running yet. */
interface Place {
  directory: string
  port: number
  env: NodeJS.ProcessEnv
}

/** The nodes of one measurement; they stop with it. */
export class Site implements AsyncDisposable {
  readonly #data: HoldfastData
  readonly #program: readonly [string, ...string[]]
  readonly #running = new AsyncDisposableStack()

  /** @param program what runs each node, and its first arguments */
  constructor(data: HoldfastData, program: readonly [string, ...string[]]) {
    this.#data = data
    this.#program = program
  }

  async node(): Promise<Served> {
    return await this.#serve(await this.#place(''))
  }

  /** The first of three voters. */
  async cluster(): Promise<Served> {
    const first = await this.node()
    const owner = await this.#owner(first)
    const hasVoters = (count: number) =>
      first.server.waitUntil(async () => {
        const { mode, writable, voters, members } = await owner.query<ClusterView>('cluster.status')
        const isWhole = voters === count && members.every(({ state }) => state === 'online')
        return mode === 'cluster' && writable && isWhole
      })
    await owner.mutate('cluster.create', { address: loopback })
    await hasVoters(1)
    for (const count of [2, 3]) {
      await this.#join('cluster', `voter-${count}`, await owner.mutate('cluster.invite', {}))
      await hasVoters(count)
    }
    return first
  }

  /** An edge node of a single one. */
  async edge(): Promise<Served> {
    const owner = await this.#owner(await this.node())
    return await this.#join('edge', 'edge', await owner.mutate('edges.invite', { name: 'edge' }))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#running.disposeAsync()
  }

  async #owner({ port }: Served): Promise<TrpcClient> {
    const client = this.#running.use(new TrpcClient(port))
    client.use(await client.login(adminName, this.#data.adminPassword))
    return client
  }

  async #place(suffix: string): Promise<Place> {
    const [port = 0, peer, etcd, raft] = await freePorts(4)
    const env = {
      ...process.env,
      HOLDFAST_PORT: String(port),
      HOLDFAST_PEER_PORT: String(peer),
      HOLDFAST_ETCD_PORT: String(etcd),
      HOLDFAST_RAFT_PORT: String(raft),
    }
    return { directory: `${this.#data.directory}${suffix}`, port, env }
  }

  async #join(kind: 'cluster' | 'edge', name: string, { code }: { code: string }): Promise<Served> {
    const place = await this.#place(`-${name}`)
    const codeFile = `${place.directory}.code`
    writeFileSync(codeFile, code, { mode: 0o600 })
    const words = ['--code-file', codeFile, '--data', place.directory, '--node', name, '--address', loopback]
    await promisify(execFile)(command, [kind, 'join', ...words], { env: place.env })
    return await this.#serve(place)
  }

  async #serve({ directory, port, env }: Place): Promise<Served> {
    const options = { logFile: `${directory}.log`, program: this.#program, port, env }
    const served = await serveHoldfast({ ...this.#data, directory }, options)
    this.#running.use(served.server)
    return served
  }
}

export const siteKinds = ['node', 'cluster', 'edge'] as const
export type SiteKind = (typeof siteKinds)[number]
