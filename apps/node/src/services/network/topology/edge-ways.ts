import type { Part } from '../../../data/part.ts'
import type { LinkPeers } from '../../../log/link-peers.ts'
import { httpsUrl } from '../../../platform/addresses.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Job } from '../../../platform/jobs/job.ts'
import { type Addressed, PathTests, type Way, waysToMembers } from './path-tests.ts'
import { messageSchema, type TopologyMessage, topologyKind } from './reports.ts'

export interface EdgeWaysOptions {
  edgeId: string
  kind: 'edge' | 'relay'
  /** The link to the core. */
  line: {
    peers: Pick<LinkPeers, 'send' | 'on' | 'onStale'>
    state: { isLive: boolean; url: string; waiting: number }
  }
  /** The core nodes. */
  members: () => Addressed[]
  clock: Clock
  /** PEM of the authorities that the core's certificates are of. */
  authorities: () => string
}

/** At an edge node or relay: tries every core node, so that its people know before the one that it follows fails, and tells the core. */
export class EdgeWays implements Part {
  readonly name = 'ways'
  readonly committed = { node: () => this.membersChanged() }
  readonly jobs: readonly Job[]
  readonly #o: EdgeWaysOptions
  readonly #tests: PathTests

  constructor(options: EdgeWaysOptions) {
    this.#o = options
    const { line, clock, authorities } = options
    this.#tests = new PathTests({
      ways: () => this.#ways(),
      door: ({ host, number }) =>
        line.state.isLive && httpsUrl(host, number) === line.state.url
          ? null
          : { authorities: authorities() },
      waiting: () => line.state.waiting,
      tell: () => this.#tell(),
      clock,
    })
    this.jobs = [this.#tests.job]
  }

  start(): void {
    const { peers } = this.#o.line
    peers.on(topologyKind, (payload) => {
      const message = messageSchema.safeParse(payload).data
      if (message?.t === 'ask') void this.#tests.test(message.round)
    })
    peers.onStale(() => this.#tell())
  }

  membersChanged(): void {
    void this.#tests.test()
  }

  #tell(): void {
    const { edgeId, line } = this.#o
    const report = this.#tests.latest
    if (report !== null)
      line.peers.send(topologyKind, { t: 'report', of: edgeId, report } satisfies TopologyMessage)
  }

  #ways(): Way[] {
    const { kind, line } = this.#o
    const members = this.#o.members()
    const ways = waysToMembers(kind, members)
    const [alone] = members
    if (ways.length > 0 || alone === undefined || line.state.url === '') return ways
    // A single node does not say where it is.
    const { hostname, port } = new URL(line.state.url)
    return [
      { to: alone.id, port: 'https', host: hostname.replace(/^\[|\]$/g, ''), number: Number(port || 443) },
    ]
  }
}
