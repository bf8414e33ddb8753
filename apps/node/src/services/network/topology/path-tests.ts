import { withTexts } from '@holdfast/api/contract/text-fields'
import { type NodeKind, needs, type PortName } from '@holdfast/api/contract/topology'
import { lanAddresses } from '../../../platform/addresses.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { type Door, tryPort } from '../../../platform/try-port.ts'
import type { NodeRecord } from '../../../state/directory.ts'
import { ownNetworks } from './networks.ts'
import { mostAddresses, type Report } from './reports.ts'

/** How often the ways are tried without being asked: each costs a slow line some KB. */
const everyMs = 600_000
const retryMs = 15_000

/** A port that a node has to reach. */
export interface Way {
  to: string
  port: PortName
  host: string
  number: number
}

export type Addressed = Pick<NodeRecord, 'id' | 'address' | 'httpsPort'> &
  Partial<Pick<NodeRecord, 'peerPort' | 'raftPort'>>

/** The ways of a node of one kind to the members, as far as their addresses are known. */
export function waysToMembers(from: NodeKind, members: Iterable<Addressed>): Way[] {
  const wanted = needs.filter((need) => need.from === from && need.to === 'member')
  return [...members].flatMap(({ id, address, httpsPort, peerPort = null, raftPort = null }) =>
    wanted.flatMap(({ port }) => {
      const number = { https: httpsPort, peer: peerPort, raft: raftPort }[port]
      return address === null || number === null ? [] : [{ to: id, port, host: address, number }]
    }),
  )
}

export interface PathTestsOptions {
  ways: () => Way[]
  /** How a way is tried; null: it is in use now, and open. */
  door: (way: Way) => Omit<Door, 'host' | 'port'> | null
  /** Messages and changes that wait here for the link to the core. */
  waiting: () => number
  tell: (report: Report) => void
  clock: Clock
}

/** Tries the ways of this node at the start, now and then, and when somebody asks. */
export class PathTests {
  readonly #o: PathTestsOptions
  readonly job = new Job({
    name: 'path-tests',
    everyMs,
    runsAtStart: true,
    run: () => this.#test(this.#round),
  })
  #round = 0
  #startedAt = 0
  /** The newest; null: none was made yet. */
  latest: Report | null = null

  constructor(options: PathTestsOptions) {
    this.#o = options
  }

  /** @param round the question that is answered */
  test(round = this.#round): Promise<void> {
    this.#round = Math.max(this.#round, round)
    return this.job.runNow()
  }

  /** A node that was still starting during the last test must not count as blocked until the next scheduled one. */
  async retryFailed(isOnline: (nodeId: string) => boolean): Promise<void> {
    if (this.#o.clock.monotonic() - this.#startedAt < retryMs) return
    if (this.latest?.paths.some(({ to, problem }) => problem !== null && isOnline(to))) await this.test()
  }

  async #test(round: number): Promise<void> {
    const { ways, door, waiting, tell, clock } = this.#o
    this.#startedAt = clock.monotonic()
    const paths = await Promise.all(
      ways().map(async (way) => {
        const how = door(way)
        const found =
          how === null
            ? { problem: null, delayMs: null }
            : await tryPort({ host: way.host, port: way.number, ...how })
        return { ...way, ...withTexts({ problem: found.problem }), delayMs: found.delayMs }
      }),
    )
    this.latest = {
      round,
      at: clock.now(),
      paths,
      networks: ownNetworks(),
      addresses: lanAddresses().slice(0, mostAddresses),
      waiting: waiting(),
    }
    tell(this.latest)
  }
}
