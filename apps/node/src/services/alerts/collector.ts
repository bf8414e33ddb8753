import type { EdgeView } from '@holdfast/api/contract/edges'
import type { Alert } from '@holdfast/api/contract/overview'
import * as z from 'zod'
import type { Clock } from '../../platform/clock.ts'

export const collectorLimits = {
  /** A node may be away for this long, as during a restart, before that is an alert. */
  graceMs: 60_000,
  /** Age at which a cluster member's alerts are fetched again. */
  memberMaxAgeMs: 5000,
  /** The same for an edge node, whose link may be narrow or metered. */
  edgeMaxAgeMs: 5 * 60_000,
  /** A caller waits this long for other nodes. Later answers serve the next caller. */
  waitMs: 2000,
  alertsPerNode: 500,
  /** Edge nodes are less trusted, and their alerts end up in mail and channels. */
  alertsPerEdge: 20,
  messageChars: 500,
} as const

const reported = z.array(
  z.object({
    level: z.enum(['info', 'warning', 'alert']),
    code: z.string().regex(/^[^\s\p{C}]{1,120}$/u),
    message: z.string().transform((text) => text.slice(0, collectorLimits.messageChars)),
    since: z.number().min(0).max(8e15),
  }),
)

export type OpenAlert = Alert & { node: string }

export interface Collected {
  alerts: OpenAlert[]
  /** Connected nodes that gave no answer. */
  unknownNodes: string[]
  /** Nodes that are not connected, including those within the grace time. */
  absentNodes: string[]
}

export interface CollectorOptions {
  clock: Pick<Clock, 'now' | 'monotonic'>
  own: () => { name: string; alerts: Alert[] }
  /** The other cluster members. */
  members: () => { id: string; name: string; isReachable: boolean }[]
  edges: () => Pick<EdgeView, 'id' | 'name' | 'state' | 'since' | 'isRelay' | 'isGateway'>[]
  fetch: (nodeId: string) => Promise<unknown>
}

interface Fetched {
  at: number
  alerts: Alert[] | null
  pending: Promise<void> | null
}

const rank = { alert: 0, warning: 1, info: 2 }

/**
 * Gathers the open alerts of all nodes on demand. Alerts about absent nodes are derived here and never enter a node's own list,
 * so they cannot affect its readiness, updates or exit codes.
 */
export class AlertCollector {
  readonly #o: CollectorOptions
  readonly #fetched = new Map<string, Fetched>()
  readonly #unreachableSince = new Map<string, number>()
  readonly #startedAt: number

  constructor(options: CollectorOptions) {
    this.#o = options
    this.#startedAt = options.clock.monotonic()
  }

  /** Notes since when each member is unreachable. Sends nothing. */
  watchMembers(): void {
    const away = this.#o.members().filter(({ isReachable }) => !isReachable)
    for (const id of this.#unreachableSince.keys())
      if (!away.some((member) => member.id === id)) this.#unreachableSince.delete(id)
    for (const { id } of away)
      if (!this.#unreachableSince.has(id)) this.#unreachableSince.set(id, this.#o.clock.now())
  }

  async collect(): Promise<Collected> {
    const { graceMs, memberMaxAgeMs, edgeMaxAgeMs, alertsPerNode, alertsPerEdge } = collectorLimits
    this.watchMembers()
    const members = this.#o.members()
    const edges = this.#o.edges()
    const asked = [
      ...members
        .filter(({ isReachable }) => isReachable)
        .map((node) => ({ ...node, maxAgeMs: memberMaxAgeMs, max: alertsPerNode })),
      ...edges
        .filter(({ state, isRelay }) => state === 'connected' && !isRelay)
        .map((node) => ({ ...node, maxAgeMs: edgeMaxAgeMs, max: alertsPerEdge })),
    ]
    for (const id of this.#fetched.keys()) if (!asked.some((node) => node.id === id)) this.#fetched.delete(id)
    await within(collectorLimits.waitMs, Promise.all(asked.map((node) => this.#refresh(node))))

    const own = this.#o.own()
    const alerts: OpenAlert[] = own.alerts.map((alert) => ({ ...alert, node: own.name }))
    const unknownNodes: string[] = []
    for (const { id, name } of asked) {
      const answer = this.#fetched.get(id)?.alerts ?? null
      if (answer === null) unknownNodes.push(name)
      else alerts.push(...answer.map((alert) => ({ ...alert, node: name })))
    }

    const now = this.#o.clock.now()
    const absentNodes: string[] = []
    const absent = (node: string, since: number, code: string, message: string) => {
      absentNodes.push(node)
      if (now - since >= graceMs) alerts.push({ level: 'alert', code, message, since, node })
    }
    for (const { id, name } of members) {
      const since = this.#unreachableSince.get(id)
      if (since !== undefined)
        absent(
          name,
          since,
          'node-unreachable',
          `The cluster node ${name} is unreachable. Check its power and network.`,
        )
    }
    for (const { name, state, since, isGateway, isRelay } of edges) {
      // Gateways come and go with the load.
      if (state !== 'cut' || isGateway) continue
      const message = isRelay
        ? `The relay ${name} is disconnected. Check its power and its link.`
        : `The site ${name} is disconnected. Its messages are queued until the link is up again.`
      absent(name, since ?? now - (this.#o.clock.monotonic() - this.#startedAt), 'site-disconnected', message)
    }
    alerts.sort((a, b) => rank[a.level] - rank[b.level] || a.since - b.since)
    return { alerts, unknownNodes, absentNodes }
  }

  /** Resolves at once while a request is under way, so that a silent node delays only 1 caller. */
  #refresh({ id, maxAgeMs, max }: { id: string; maxAgeMs: number; max: number }): Promise<void> | null {
    const { clock, fetch } = this.#o
    const entry = this.#fetched.get(id) ?? { at: Number.NEGATIVE_INFINITY, alerts: null, pending: null }
    this.#fetched.set(id, entry)
    const ageMs = clock.monotonic() - entry.at
    if (entry.pending !== null) return ageMs < collectorLimits.waitMs ? entry.pending : null
    if (ageMs < maxAgeMs) return null
    entry.at = clock.monotonic()
    entry.pending = fetch(id)
      .then((answer) => reported.parse(answer).slice(0, max))
      .catch(() => null)
      .then((alerts) => {
        entry.alerts = alerts
        entry.pending = null
      })
    return entry.pending
  }
}

async function within(timeoutMs: number, work: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined
  await Promise.race([work, new Promise((resolve) => (timer = setTimeout(resolve, timeoutMs)))])
  clearTimeout(timer)
}
