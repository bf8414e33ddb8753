/** A real node for the specs: a process of bin/holdfast on a free port with a data folder of its own. */
import { type ChildProcess, execFile } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { FirstFolders } from '../../node/test/first-folders.ts'
import { freePort, freePorts } from '../../node/test/free-ports.ts'
import { spawnApart } from '../../node/test/spawn-apart.ts'
import { keepLog } from './node-logs.ts'

const root = resolve(import.meta.dirname, '../../..')
export const holdfast = join(root, 'bin/holdfast')
/** Hang guards: a start takes about a second. */
const startTimeoutMs = 60_000
const stopTimeoutMs = 20_000

/** The owner of a node that is set up without a browser. */
export const owner = {
  name: 'warden',
  displayName: 'Wanda Warden',
  password: 'violet canyon ladder mosaic',
} as const
export const facility = 'North Harbour'
export const nodeName = 'server-room-1'

export interface TestNode extends AsyncDisposable {
  readonly url: string
  readonly port: number
  readonly dataDir: string
  /** As printed at the start; null once the node is set up. */
  readonly setupCode: string | null
  readonly caFingerprint: string
  /** As `init` printed them; empty for a node that is to be set up in the browser. */
  readonly recoveryCodes: string[]
  /** Stops the daemon and keeps its data. */
  stop(): Promise<void>
  /** Signals the node and its etcd. SIGSTOP leaves connections open and silent, as a power loss does. */
  signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void
  /** Starts it again, on the same port. */
  start(): Promise<void>
}

export interface TestNodeOptions {
  /** False: the set-up is left to the browser. */
  isSetUp?: boolean
  /** With ports of its own for the other nodes of a cluster, which all run on this machine. */
  inCluster?: boolean
  /** A data folder that there is already; it is left to the test that made it. */
  dataDir?: string
  /** Folder in the place of / for what belongs to the machine and not to the node. */
  machineRoot?: string
  /** Settings by their variables. */
  env?: Record<string, string>
}

/** Where the nodes of a test find each other. */
export const clusterAddress = '127.0.0.1'

/** Flags that keep nodes on one machine apart. */
async function clusterFlags(): Promise<string[]> {
  const [peer, raft, etcd] = await freePorts(3)
  return [
    ...['--cluster-address', clusterAddress, '--peer-port', `${peer}`],
    ...['--raft-port', `${raft}`, '--etcd-port', `${etcd}`],
  ]
}

/** Runs the command to its end. @throws Error with what it printed when it fails */
export async function runHoldfast(args: string[], env: Record<string, string> = {}): Promise<string> {
  const { stdout } = await promisify(execFile)(holdfast, args, { env: { ...process.env, ...env } })
  return stdout
}

const firstFolders = new FirstFolders(async (dataDir) => {
  const passwordFile = join(dirname(dataDir), 'password')
  await writeFile(passwordFile, owner.password, { mode: 0o600 })
  const made: { recoveryCodes: string[] } = JSON.parse(
    await runHoldfast([
      ...['init', '--data', dataDir, '--facility', facility, '--node', nodeName, '--json'],
      ...['--admin', owner.name, '--display-name', owner.displayName, '--admin-password-file', passwordFile],
    ]),
  )
  return made.recoveryCodes
})

interface Banner {
  url: string
  setupCode: string | null
  caFingerprint: string
}

/** Waits until the node has printed where it serves; fails with all it printed when it ends before. */
function readBanner(child: ChildProcess): Promise<Banner> {
  return new Promise((done, fail) => {
    let text = ''
    const timer = setTimeout(
      () => fail(new Error(`The node did not start in time:\n${text}`)),
      startTimeoutMs,
    )
    const look = (chunk: Buffer) => {
      text += chunk.toString()
      const url = text.match(/serves (https:\/\/\S+)/)?.[1]
      const caFingerprint = text.match(/CA fingerprint\s+([0-9A-F:]{95})/)?.[1]
      const isWhole = /CA fingerprint.*\n/.test(text)
      if (url === undefined || caFingerprint === undefined || !isWhole) return
      clearTimeout(timer)
      done({ url, caFingerprint, setupCode: text.match(/Set-up code\s+(\S+)/)?.[1] ?? null })
    }
    child.stdout?.on('data', look)
    child.stderr?.on('data', look)
    child.once('exit', (code) => {
      clearTimeout(timer)
      fail(new Error(`The node ended with ${code} before it served:\n${text}`))
    })
  })
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  await new Promise<void>((done) => {
    const timer = setTimeout(() => child.kill('SIGKILL'), stopTimeoutMs)
    child.once('exit', () => {
      clearTimeout(timer)
      done()
    })
    child.kill('SIGTERM')
    // A frozen node and its etcd must run to end.
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGCONT')
  })
}

/** A started node. */
export async function startNode({
  isSetUp = true,
  inCluster = false,
  machineRoot,
  env = {},
  dataDir: existing,
}: TestNodeOptions = {}): Promise<TestNode> {
  const flags = inCluster ? await clusterFlags() : []
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-e2e-'))
  const dataDir = existing ?? join(folder, 'data')
  const first = isSetUp && existing === undefined ? await firstFolders.fill(dataDir) : null

  let child: ChildProcess | null = null
  const port = await freePort()
  const start = async () => {
    child = spawnApart([holdfast, 'serve', '--data', dataDir, '--port', String(port), ...flags], {
      ...process.env,
      ...env,
      ...(machineRoot !== undefined && { HOLDFAST_MACHINE_ROOT: machineRoot }),
    })
    keepLog(`node at port ${port}`, child)
    return readBanner(child)
  }
  const stop = async () => {
    if (child !== null) await end(child)
    child = null
  }
  const banner = await start()
  return {
    ...banner,
    port,
    dataDir,
    recoveryCodes: first?.recoveryCodes ?? [],
    stop,
    signal: (signal) => {
      if (child?.pid !== undefined) process.kill(-child.pid, signal)
    },
    start: async () => {
      await start()
    },
    async [Symbol.asyncDispose]() {
      await stop()
      await rm(folder, { recursive: true, force: true })
      first?.release()
    },
  }
}
