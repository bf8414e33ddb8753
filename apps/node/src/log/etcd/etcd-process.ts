import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { raftUrl } from '../../platform/addresses.ts'
import { backoffMs } from '../../platform/jobs/backoff.ts'
import type { Logger } from '../../platform/logger.ts'
import { ErrorOutput } from './error-output.ts'

/** etcd's own bounds. */
const etcdBounds = {
  databaseBytes: 2 * 1024 ** 3,
  requestBytes: 1_572_864,
  /**
   * Time between commits of the database, during which changes gather. Nothing depends on it: what is not in the database yet
   * is in etcd's write-ahead log.
   */
  commitMs: 500,
  /** Changes after which it commits at once. */
  commitChanges: 100_000,
  /** Raft entries between snapshots; all of them are in memory, which is why batches are small. */
  snapshotEntries: 1000,
  /** Older ones that stay in memory for a member that was away for a moment; one that lacks more takes a snapshot. */
  catchUpEntries: 1000,
  /** Go frees memory sooner as it comes near to this; the database's mapped file is not in it (Go runtime, GOMEMLIMIT). */
  memory: '288MiB',
} as const

/** A restart waits so long, doubled with each that fails soon, ms. */
const restartBackoff = { firstMs: 200, maxMs: 10_000 }
/** One that ran for so long did not fail soon. */
const settledMs = 30_000
/** How long it may take to hand on what it has and end. */
const stopMs = 5000
const lineCharacters = 2000
const noMember = 'its-log-is-gone'

/** etcd's write-ahead log, in the folder that it has for itself. */
export const walFolder = (folder: string): string => join(folder, 'data', 'member', 'wal')

/** Ends soon after a start, one after the other, by which it fails for good. */
const failsAfter = 3

/** An etcd that ends again and again. */
export interface EtcdTrouble {
  /** In a row. */
  ends: number
  /** Its last words. */
  text: string
}

export interface EtcdProcessOptions {
  binary: string
  /** Folder that it has for itself. */
  folder: string
  /** Node id; the member's name. */
  name: string
  /** URL at which the other members reach it, such as https://10.0.0.1:7446. */
  peerUrl: string
  /** The IP addresses on which it listens for the other members; read at each start. */
  listenAddresses: () => readonly string[]
  raftPort: number
  clientPort: number
  /** First start: NAME=URL,NAME=URL. */
  initialCluster: string
  initialState: 'new' | 'existing'
  clusterToken: string
  /** Makes this member the only one, at each start until it leads. */
  forceNew: boolean
  heartbeatMs: number
  electionMs: number
  /** File with certificate and key. */
  keyFile: string
  /** Certificates of the authorities that it accepts, PEM; read at each start. */
  authorities: () => string
  logger: Logger
  onExit: (problem: string) => void
}

/** Runs etcd as a child that ends with this process however it ends, and starts it again when it ends by itself. */
export class EtcdProcess {
  private readonly o: EtcdProcessOptions
  private child: ChildProcess | null = null
  private stopping = false
  private restarts = 0
  private restarter: NodeJS.Timeout | null = null
  private forceNew: boolean
  private readonly words = new ErrorOutput()
  private exit: string | null = null
  private ends = 0
  /** This program ended it, and says so by itself. */
  private isAsked = false
  private startedAt = 0
  private hadLog = false
  /** What it accepts since its last start, PEM. */
  accepts = ''

  constructor(options: EtcdProcessOptions) {
    this.o = options
    this.forceNew = options.forceNew
  }

  get pid(): number | null {
    return this.child?.pid ?? null
  }

  /** Bytes of memory that it holds; 0 while it does not run. */
  get rssBytes(): number {
    if (this.pid === null) return 0
    try {
      const kib = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${this.pid}/status`, 'utf8'))?.[1]
      return Number(kib ?? 0) * 1024
    } catch {
      return 0
    }
  }

  /** Null while it goes on well, or has only been restarted. */
  get trouble(): EtcdTrouble | null {
    const isWell = this.child !== null && performance.now() - this.startedAt > settledMs
    return isWell || this.exit === null || this.ends < failsAfter
      ? null
      : { ends: this.ends, text: this.exit }
  }

  start(): void {
    const { folder, binary } = this.o
    mkdirSync(join(folder, 'data'), { recursive: true, mode: 0o700 })
    // etcd takes each block of the file for a certificate, so the one with the authority's key will not do.
    this.accepts = this.o.authorities()
    writeFileSync(this.authorityFile, this.accepts, { mode: 0o600 })
    this.startedAt = performance.now()
    this.hadLog ||= existsSync(walFolder(folder))
    // setpriv has the kernel end etcd when this process dies, also by kill -9.
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', binary, ...this.flags()], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { PATH: process.env.PATH ?? '', GOMEMLIMIT: etcdBounds.memory },
    })
    this.child = child
    this.words.forget()
    if (child.pid !== undefined) writeFileSync(join(folder, 'etcd.pid'), `${child.pid}\n`, { mode: 0o600 })
    if (child.stderr) createInterface({ input: child.stderr }).on('line', (line) => this.logged(line))
    let ended = false
    const end = (why: string) => {
      if (ended) return
      ended = true
      this.child = null
      rmSync(join(folder, 'etcd.pid'), { force: true })
      if (!this.stopping) this.again(why, performance.now() - this.startedAt)
    }
    child.on('error', (error) => end(`etcd cannot be started: ${error.message}`))
    child.on('exit', (code, signal) => end(`etcd exited (${signal ?? `code ${code}`})${this.words.text}`))
  }

  /** Lets etcd run for at most this long, without a restart: a member that is being removed still has to vote on its removal. */
  async letEnd(withinMs: number): Promise<void> {
    this.stopping = true
    const { child } = this
    if (child !== null && withinMs > 0)
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, withinMs)
        child.once('exit', () => {
          clearTimeout(timer)
          resolve()
        })
      })
    await this.stop()
  }

  /** It leads: being the only member is behind it, and the next start is an ordinary one. */
  led(): void {
    this.forceNew = false
  }

  /** Ends it at once, connections and all; it starts again by itself. */
  startAgain(why: string): void {
    if (this.child === null || this.stopping) return
    this.o.logger.warn({ why }, 'restarting etcd because its peer connections are stalled')
    this.isAsked = true
    this.child.kill('SIGKILL')
  }

  /** Has it end in order, and resolves when it has; it starts again by itself. */
  async restart(): Promise<void> {
    if (this.child === null || this.stopping) return
    this.isAsked = true
    this.restarts = 0
    await this.end(this.child)
  }

  async stop(): Promise<void> {
    this.stopping = true
    if (this.restarter) clearTimeout(this.restarter)
    if (this.child !== null) await this.end(this.child)
  }

  private async end(child: ChildProcess): Promise<void> {
    await new Promise<void>((resolve) => {
      const killer = setTimeout(() => child.kill('SIGKILL'), stopMs)
      child.once('exit', () => {
        clearTimeout(killer)
        resolve()
      })
      child.kill('SIGTERM')
    })
  }

  private again(why: string, ranMs: number): void {
    if (ranMs > settledMs) {
      this.restarts = 0
      this.ends = 0
    }
    this.restarts += 1
    const restartMs = backoffMs(restartBackoff, this.restarts)
    if (!this.isAsked) {
      this.exit = why
      this.ends += 1
      this.o.logger.warn({ restartMs }, why)
    }
    this.isAsked = false
    this.o.onExit(why)
    this.restarter = setTimeout(() => this.start(), restartMs)
  }

  private get authorityFile(): string {
    return join(this.o.folder, 'authority.pem')
  }

  private flags(): string[] {
    const { o } = this
    const clientUrl = `https://127.0.0.1:${o.clientPort}`
    const peerUrls = o.listenAddresses().map((address) => raftUrl(address, o.raftPort))
    const keys = (prefix: string) => [
      `--${prefix}cert-file=${o.keyFile}`,
      `--${prefix}key-file=${o.keyFile}`,
      `--${prefix}trusted-ca-file=${this.authorityFile}`,
    ]
    return [
      `--name=${o.name}`,
      `--data-dir=${join(o.folder, 'data')}`,
      `--listen-peer-urls=${peerUrls.join()}`,
      `--initial-advertise-peer-urls=${o.peerUrl}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      // etcd reads this only when it begins a log. Once there was one, another must not take its place: without itself in the
      // list it refuses.
      `--initial-cluster=${this.hadLog ? `${noMember}=${o.peerUrl}` : o.initialCluster}`,
      `--initial-cluster-state=${o.initialState}`,
      `--initial-cluster-token=${o.clusterToken}`,
      ...keys(''),
      '--client-cert-auth',
      ...keys('peer-'),
      '--peer-client-cert-auth',
      // The authority between nodes issues nothing else, and a member's address may change.
      '--experimental-peer-skip-client-san-verification',
      '--pre-vote=true',
      `--heartbeat-interval=${o.heartbeatMs}`,
      `--election-timeout=${o.electionMs}`,
      `--snapshot-count=${etcdBounds.snapshotEntries}`,
      `--experimental-snapshot-catchup-entries=${etcdBounds.catchUpEntries}`,
      `--max-request-bytes=${etcdBounds.requestBytes}`,
      `--quota-backend-bytes=${etcdBounds.databaseBytes}`,
      `--backend-batch-interval=${etcdBounds.commitMs}ms`,
      `--backend-batch-limit=${etcdBounds.commitChanges}`,
      '--auto-compaction-retention=0',
      '--backend-bbolt-freelist-type=map',
      '--logger=zap',
      '--log-outputs=stderr',
      '--log-level=warn',
      ...(this.forceNew ? ['--force-new-cluster'] : []),
    ]
  }

  private logged(line: string): void {
    this.words.hear(line.slice(0, lineCharacters))
    this.o.logger.debug({ etcd: line.slice(0, lineCharacters) }, 'etcd output')
  }
}
