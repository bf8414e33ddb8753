/** A shared address for a cluster in the lab. The root helper and keepalived are real; this file stands in for systemd. */
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { type FSWatcher, mkdirSync, symlinkSync, watch } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { appliancePaths } from '../../src/machine/paths.ts'
import { configureSharedAddress } from '../../src/machine/shared-address/configure.ts'
import { addressFiles } from '../../src/machine/shared-address/files.ts'
import type { RunTool } from '../../src/machine/tools.ts'
import { sharedAddressLabel } from '../../src/platform/addresses.ts'
import { requireTools } from '../../src/services/network/discovery/lan-fixture.ts'
import { Fault } from './fault.ts'
import { hub } from './lab.ts'
import type { LabCluster } from './lab-cluster.ts'
import type { LabNode } from './lab-node.ts'

const guardMs = 120_000

/** The units holdfast-shared-address.path and holdfast-keepalived.service of 1 node. */
class Units implements AsyncDisposable {
  log = ''
  readonly #node: LabNode
  readonly #watcher: FSWatcher
  #keepalived: ChildProcess | null = null
  #configured: Promise<void> = Promise.resolve()

  constructor(node: LabNode) {
    this.#node = node
    const paths = appliancePaths(node.machineRoot)
    mkdirSync(dirname(paths.keepalivedProgram), { recursive: true })
    symlinkSync('/usr/sbin/keepalived', paths.keepalivedProgram)
    mkdirSync(dirname(paths.arpingProgram), { recursive: true })
    symlinkSync('/usr/bin/arping', paths.arpingProgram)
    const run: RunTool = (program, args) =>
      program === 'systemctl' ? this.#systemctl(args[0]) : node.lab.run(node.host, [program, ...args])
    this.#watcher = watch(paths.sharedAddress, (_event, name) => {
      if (name === 'request.json')
        this.#configured = this.#configured.then(() => configureSharedAddress(paths, run))
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#watcher.close()
    await this.#configured
    await this.#systemctl('stop')
  }

  async #systemctl(verb: string | undefined): Promise<string> {
    const running = this.#keepalived
    if (verb === 'stop') {
      if (running?.kill('SIGTERM')) await once(running, 'exit')
    } else if (running === null) this.#start()
    else if (verb === 'reload-or-restart') running.kill('SIGHUP')
    return ''
  }

  #start(): void {
    const { lab, host, machineRoot } = this.#node
    const paths = appliancePaths(machineRoot)
    const child = lab.spawn(
      host,
      [
        ...['setpriv', '--pdeathsig', 'TERM', 'nice', '-n', '-10'],
        ...['keepalived', '--dont-fork', '--vrrp', '--log-console', '--no-syslog'],
        ...['--use-file', addressFiles(paths).config, '--pid', join(paths.keepalived, 'main.pid')],
        ...['--vrrp_pid', join(paths.keepalived, 'vrrp.pid')],
      ],
      // Its own session gives it its own share of the CPU, as its own machine would.
      { stdio: ['ignore', 'ignore', 'pipe'], detached: true },
    )
    child.stderr?.on('data', (chunk) => {
      this.log += chunk
    })
    child.once('exit', () => {
      this.#keepalived = null
    })
    this.#keepalived = child
  }
}

export class LabSharedAddress implements AsyncDisposable {
  readonly address: string
  readonly url: string
  readonly #cluster: LabCluster
  readonly #units: Map<LabNode, Units>

  /** Installs keepalived on the nodes, without setting the address. Dispose of it before the lab. */
  constructor(cluster: LabCluster) {
    requireTools({ keepalived: 'keepalived', arping: 'iputils-arping' })
    this.#cluster = cluster
    this.address = cluster.lab.address(hub).replace(/\d+$/, '50')
    this.url = `https://${this.address}:7443`
    this.#units = new Map(cluster.nodes.map((node) => [node, new Units(node)]))
  }

  /** Sets the address, and resolves when a node holds it and all nodes can take over. */
  static async start(cluster: LabCluster): Promise<LabSharedAddress> {
    const shared = new LabSharedAddress(cluster)
    try {
      await shared.set()
      return shared
    } catch (error) {
      await shared[Symbol.asyncDispose]()
      throw new Error(`${(error as Error).message}\n${shared.logs}`, { cause: error })
    }
  }

  set(): Promise<string> {
    return this.#cluster.command('cluster', 'shared-address', 'set', `${this.address}/24`)
  }

  /** The nodes whose interface has the address. A node that is cut off from the others has it too. */
  async holders(): Promise<LabNode[]> {
    const { lab, nodes } = this.#cluster
    const shown = await Promise.all(
      nodes.map(({ host }) => lab.run(host, ['ip', '-4', 'address', 'show', 'label', sharedAddressLabel])),
    )
    return nodes.filter((_node, i) => shown[i]?.includes(this.address))
  }

  /** Waits until exactly 1 node has the address, ignoring `except`. */
  async holder(except?: LabNode): Promise<LabNode> {
    for (const deadline = AbortSignal.timeout(guardMs); !deadline.aborted; await sleep(100)) {
      const [holder, ...others] = (await this.holders()).filter((node) => node !== except)
      if (holder !== undefined && others.length === 0) return holder
    }
    throw new Error(`The shared address has no single holder.\n${this.logs}`)
  }

  /** Detaches the node's switch port, as a power loss does: every packet vanishes, ARP too, and nothing is reset. */
  async unplug({ host }: LabNode): Promise<Fault> {
    const { lab } = this.#cluster
    const port = ['ip', 'link', 'set', `port${lab.nodes.indexOf(host) + 1}`]
    await lab.run(hub, [...port, 'nomaster'])
    return new Fault(
      `${host} is unplugged`,
      async () => void (await lab.run(hub, [...port, 'master', 'br0'])),
    )
  }

  get logs(): string {
    return [...this.#units]
      .map(([{ host }, { log }]) => `keepalived of ${host}:\n${log.slice(-4000)}`)
      .join('\n')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const units of this.#units.values()) await units[Symbol.asyncDispose]()
  }
}
