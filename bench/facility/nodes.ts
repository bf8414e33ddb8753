import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { BackupStatus } from '@holdfast/api/contract/backups'
import type { ClusterView } from '@holdfast/api/contract/cluster'
import { newRecoveryKey } from '../../apps/node/src/services/operations/backup/recovery-key.ts'
import { freePorts } from '../../apps/node/test/free-ports.ts'
import { holdfast, keepQuiet } from '../../apps/node/test/node-process.ts'
import { BenchError } from '../lib/bench-error.ts'
import { ServerProcess } from '../lib/child.ts'
import { adminName, command, type HoldfastData } from '../lib/holdfast.ts'
import { loopback } from '../lib/network.ts'
import { outDirectory } from '../lib/report.ts'
import { TrpcClient } from '../lib/trpc.ts'
import { until } from './until.ts'

/** For steps whose time grows with the history. */
const timeoutMs = 3_600_000

export class FacilityNode {
  readonly name: string
  readonly directory: string
  readonly port: number
  readonly env: Record<string, string>
  /** The owner's session. */
  token = ''
  #server: ServerProcess | undefined

  constructor(name: string, directory: string, [port, peer, etcd, raft]: number[]) {
    this.name = name
    this.directory = directory
    this.port = port!
    this.env = {
      HOLDFAST_PORT: String(port),
      HOLDFAST_PEER_PORT: String(peer),
      HOLDFAST_ETCD_PORT: String(etcd),
      HOLDFAST_RAFT_PORT: String(raft),
    }
  }

  get pid(): number {
    return this.#server!.pid
  }

  async start(): Promise<void> {
    keepQuiet(this.directory)
    mkdirSync(outDirectory, { recursive: true })
    this.#server = new ServerProcess({
      command,
      args: ['serve', '--data', this.directory, '--cluster-address', loopback],
      logFile: join(outDirectory, `facility-${this.name}.log`),
      env: { ...process.env, ...this.env },
    })
    await this.#waitUntil((api) => api.isReady())
  }

  async stop(): Promise<void> {
    await this.#server?.stop()
  }

  /** Calls the API as the owner. */
  async call<Result>(work: (api: TrpcClient) => Promise<Result>): Promise<Result> {
    using api = new TrpcClient(this.port)
    api.use(this.token)
    return await work(api)
  }

  waitForIndex(): Promise<void> {
    return this.#waitUntil(
      async (api) => (await api.query<{ searchLag: number }>('overview.status')).searchLag === 0,
    )
  }

  waitForVoters(count: number): Promise<void> {
    return this.#waitUntil(async (api) => {
      const { mode, writable, leader, voters, members } = await api.query<ClusterView>('cluster.status')
      const isOnline = members.every(({ state }) => state === 'online')
      return mode === 'cluster' && writable && leader !== null && voters === count && isOnline
    })
  }

  #waitUntil(probe: (api: TrpcClient) => Promise<boolean>): Promise<void> {
    return this.#server!.waitUntil(() => this.call(probe), { timeoutMs, pollMs: 500 })
  }
}

/** A single node on loopback, or a cluster that is grown from it by the commands that an operator uses. */
export class FacilityCluster implements AsyncDisposable {
  readonly nodes: FacilityNode[] = []
  readonly #data: HoldfastData
  readonly #size: number
  readonly #keyFile: string

  constructor(data: HoldfastData, size: number) {
    this.#data = data
    this.#size = size
    this.#keyFile = `${data.directory}.backup-key`
  }

  async start(): Promise<void> {
    const first = new FacilityNode('node1', this.#data.directory, await freePorts(4))
    this.nodes.push(first)
    await first.start()
    await this.#signIn()
    await first.waitForIndex()
    const isCluster = this.#size > 1
    if (isCluster) await this.#formCluster(first)
    // The restart keeps the preparation out of the peak memory.
    await this[Symbol.asyncDispose]()
    // Indexing the history takes longer than storing it, so the other nodes get a copy of the index.
    for (const { directory } of this.nodes.slice(1))
      for (const file of ['search.db', 'search.db-wal', 'search.db-shm']) {
        rmSync(join(directory, file), { force: true })
        if (existsSync(join(first.directory, file)))
          copyFileSync(join(first.directory, file), join(directory, file))
      }
    await Promise.all(this.nodes.map((node) => node.start()))
    await this.#signIn()
    for (const node of this.nodes) {
      if (isCluster) await node.waitForVoters(this.#size)
      await node.waitForIndex()
    }
    const { secret, ...key } = await newRecoveryKey()
    writeFileSync(this.#keyFile, secret, { mode: 0o600 })
    await first.call((api) => api.mutate('backups.setKey', { version: 1, ...key }))
  }

  /** Creates a backup on the first node, and waits for its end. */
  async backUp(): Promise<void> {
    await this.nodes[0]!.call(async (api) => {
      await api.mutate('backups.create', undefined)
      await until(async () => {
        const { running, failure } = await api.query<BackupStatus>('backups.status')
        if (failure !== null) throw new BenchError(`the backup failed: ${failure.message}`)
        return running !== null && 'the backup is still running'
      }, timeoutMs)
    })
  }

  /** Decrypts the newest backup and runs a trial restore. */
  async verifyBackup(): Promise<void> {
    const path = await this.nodes[0]!.call(async (api) => {
      const { folder } = await api.query<BackupStatus>('backups.status')
      const { files } = await api.query<{ files: { file: string }[] }>('backups.list')
      if (files[0] === undefined) throw new BenchError('the node lists no backup')
      return join(folder, files[0].file)
    })
    await run(['backup', 'verify', path, '--key-file', this.#keyFile, '--no-record'])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop()))
  }

  /** Changes of the cluster need a recent sign-in. */
  async #signIn(): Promise<void> {
    const token = await this.nodes[0]!.call((api) => api.login(adminName, this.#data.adminPassword))
    for (const node of this.nodes) node.token = token
  }

  async #formCluster(first: FacilityNode): Promise<void> {
    await this.#signIn()
    await first.call((api) => api.mutate('cluster.create', { address: loopback }))
    await first.waitForVoters(1)
    while (this.nodes.length < this.#size) await this.#join(first)
  }

  async #join(first: FacilityNode): Promise<void> {
    const name = `node${this.nodes.length + 1}`
    const node = new FacilityNode(name, join(dirname(first.directory), name), await freePorts(4))
    this.nodes.push(node)
    await this.#signIn()
    const { code } = await first.call((api) => api.mutate<{ code: string }>('cluster.invite', {}))
    const codeFile = `${node.directory}.code`
    writeFileSync(codeFile, code, { mode: 0o600 })
    const place = ['--data', node.directory, '--node', name, '--address', loopback]
    await run(['cluster', 'join', '--code-file', codeFile, ...place], node.env)
    await node.start()
    await first.waitForVoters(this.nodes.length)
  }
}

async function run(args: string[], env: Record<string, string> = {}): Promise<void> {
  const { code, stdout, stderr } = await holdfast(args, { env })
  if (code !== 0) throw new BenchError(`holdfast ${args[0]} ${args[1]} failed: ${stdout}${stderr}`)
}
