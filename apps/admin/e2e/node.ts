/** The nodes of apps/node/test/harness.ts, with the names and addresses that the browser tests use. */
import { newPorts, portFlags } from '../../node/test/cluster-harness.ts'
import { startNode as startDaemon } from '../../node/test/harness.ts'
import { type Founding, holdfast as runCommand } from '../../node/test/node-process.ts'

export { command as holdfast } from '../../node/test/node-process.ts'

/** The owner of a node that is set up without a browser. */
export const owner = {
  name: 'warden',
  displayName: 'Wanda Warden',
  password: 'violet canyon ladder mosaic',
} as const
export const facility = 'North Harbour'
export const nodeName = 'server-room-1'

const founding: Founding = {
  facility,
  nodeName,
  admin: owner.name,
  displayName: owner.displayName,
  password: owner.password,
}

export interface TestNode extends AsyncDisposable {
  readonly url: string
  readonly port: number
  readonly dataDir: string
  /** As printed at the start; null once the node is set up. */
  readonly setupCode: string | null
  readonly caFingerprint: string
  /** As `init` printed them; empty for a node that is to be set up in the browser. */
  readonly recoveryCodes: readonly string[]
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

/** Runs the command to its end. @throws Error with what it printed when it fails */
export async function runHoldfast(args: string[], env: Record<string, string> = {}): Promise<string> {
  const { code, stdout, stderr } = await runCommand(args, { env })
  if (code !== 0) throw new Error(`holdfast ${args[0]} ended with ${code}:\n${stderr}`)
  return stdout
}

export async function startNode(options: TestNodeOptions = {}): Promise<TestNode> {
  const { isSetUp = true, inCluster = false, machineRoot, env, dataDir } = options
  const node = await startDaemon({
    founding,
    setUp: isSetUp && dataDir === undefined,
    signInOwner: false,
    flags: inCluster ? portFlags(await newPorts()) : [],
    env: { ...env, ...(machineRoot !== undefined && { HOLDFAST_MACHINE_ROOT: machineRoot }) },
    ...(dataDir !== undefined && { dataDir }),
  })
  const signal = (name: NodeJS.Signals) => {
    if (!node.hasEnded) process.kill(-node.pid, name)
  }
  return {
    url: `https://localhost:${node.port}`,
    port: node.port,
    dataDir: node.dataDir,
    setupCode: node.setupCode,
    caFingerprint: node.caFingerprint,
    recoveryCodes: node.recoveryCodes,
    signal,
    async stop() {
      // A frozen node and its etcd must run to end.
      signal('SIGCONT')
      await node.kill('SIGTERM')
    },
    start: () => node.startAgain(),
    async [Symbol.asyncDispose]() {
      signal('SIGKILL')
      await node[Symbol.asyncDispose]()
    },
  }
}
