/** A cluster of 3 with a shared address, whose clients run in this process, and the events that make them fail over. */
import { eventually, type Person } from '../harness.ts'
import { Fault, pauseProcesses } from './fault.ts'
import { Lab } from './lab.ts'
import { LabCluster } from './lab-cluster.ts'
import type { LabNode } from './lab-node.ts'
import { LabServer } from './lab-server.ts'
import { LabSharedAddress } from './shared-address.ts'

export const failoverEvents = ['power-loss', 'kill', 'freeze', 'partition', 'restart'] as const
export type FailoverEvent = (typeof failoverEvents)[number]
export const labSyslogPort = 5514

export class FailoverCluster implements AsyncDisposable {
  /** The source address of this process and its children. */
  clientAddress!: string
  /** At the shared address. */
  server!: LabServer
  owner!: Person
  #cluster!: LabCluster
  #shared!: LabSharedAddress
  readonly #cleanup = new AsyncDisposableStack()

  private constructor() {}

  /** Needs root, and a process that was started `inOwnNetwork`. */
  static async create(): Promise<FailoverCluster> {
    const created = new FailoverCluster()
    try {
      await created.#start()
      return created
    } catch (error) {
      await created[Symbol.asyncDispose]()
      throw error
    }
  }

  get nodes(): readonly LabNode[] {
    return this.#cluster.nodes
  }

  holder(): Promise<LabNode> {
    return this.#shared.holder()
  }

  leader(): Promise<LabNode> {
    return this.#cluster.leader()
  }

  /** The logs of the nodes and of keepalived, by name. */
  get logs(): Record<string, string> {
    const nodes = this.nodes.map(({ host, log }) => [host, log])
    return { ...Object.fromEntries(nodes), keepalived: this.#shared.logs }
  }

  /** Waits until all nodes take part again. */
  recovered(): Promise<void> {
    return this.#cluster.agreed()
  }

  /** Forces elections until the holder wins one, so that its failure needs both an election and a move. */
  async electHolder(): Promise<void> {
    await eventually('the election of the holder', async () => {
      const leader = await this.leader()
      if (leader === (await this.holder())) return true
      const paused = pauseProcesses([leader.etcdPid as number])
      await this.#cluster
        .until('another node leads', ({ members }) =>
          members.some((each) => each.leader && each.name !== leader.host),
        )
        .finally(() => paused.heal())
      await this.recovered()
      return false
    })
  }

  /** Resolves as soon as the event has begun. The node stays out of service until the fault is healed. */
  async apply(event: FailoverEvent, node: LabNode): Promise<Fault> {
    const { lab } = node
    switch (event) {
      case 'power-loss': {
        // The cable goes first, so that no reset and no last VRRP advertisement leaves the machine.
        const cable = await this.#shared.unplug(node)
        await node.kill()
        return new Fault(`${node.host} has no power`, async () => {
          // A machine boots without the address. Here keepalived runs on, and gives it up because the node has ended.
          await eventually('the release', async () => !(await this.#shared.holders()).includes(node))
          await cable.heal()
          await node.start()
        })
      }
      case 'kill':
        await node.kill()
        return new Fault(`${node.host} was killed`, () => node.start())
      case 'freeze':
        return pauseProcesses([node.pid])
      case 'partition':
        return lab.cut(
          node.host,
          lab.nodes.filter((host) => host !== node.host),
        )
      case 'restart': {
        const stopped = node.stop()
        // `heal` reports a failure.
        stopped.catch(() => {})
        return new Fault(`${node.host} was stopped`, () => stopped.then(() => node.start()))
      }
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanup.disposeAsync()
  }

  async #start(): Promise<void> {
    const lab = this.#cleanup.use(await Lab.create({ nodes: 3 }))
    this.clientAddress = await lab.plugInThisProcess()
    this.#cluster = await LabCluster.create(lab, { flags: ['--syslog-port', String(labSyslogPort)] })
    this.#shared = this.#cleanup.use(await LabSharedAddress.start(this.#cluster))
    this.server = this.#cleanup.use(new LabServer(this.#shared.url, (await this.holder()).ca))
    this.owner = await this.server.signIn(this.#cluster.admin.name)
  }
}
