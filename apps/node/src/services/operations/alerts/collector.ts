import {
  alertCodeSchema,
  alertKey,
  alertLevels,
  alertLimits,
  isFacilityAlert,
  severity,
} from '@holdfast/api/contract/alerts'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Alert } from '@holdfast/api/contract/overview'
import * as z from 'zod'
import type { Clock } from '../../../platform/clock.ts'
import { wording } from '../../../platform/texts.ts'
import { within } from '../../../platform/within.ts'
import { withinLimits } from './alert-texts.ts'

export const collectorLimits = {
  /** A node may be away for this long, as during a restart, before that is an alert. */
  graceMs: 30_000,
  /** Age at which the alerts of a cluster member or relay are fetched again. */
  memberMaxAgeMs: 5000,
  /** The same for an edge node, whose link may be narrow or metered. It announces changes in between. */
  edgeMaxAgeMs: 5 * 60_000,
  /** An edge node that gave no answer is asked again after this time. */
  edgeRetryMs: 45_000,
  /** A caller waits this long for other nodes. Later answers serve the next caller. */
  waitMs: 2000,
  alertsPerNode: 300,
  /** Edge nodes are less trusted, and their alerts end up in mail and channels. */
  alertsPerEdge: 20,
} as const

/** Alerts that are derived here, and that no node reports about itself. */
export const absenceCodes: ReadonlySet<string> = new Set(['node-unreachable', 'site-disconnected'])

export const reported = z.array(
  z
    .object({
      level: z.enum(alertLevels),
      code: alertCodeSchema,
      message: z.string(),
      text: z.unknown().optional(),
      since: z.number().min(0).max(8e15),
      postedFor: z.array(z.string().max(100)).max(alertLimits.rules).exactOptional(),
      hasEnded: z.literal(true).exactOptional(),
    })
    .transform(withinLimits),
)

/** `postedFor`: the rules, by `ruleKey`, for which an edge node has posted the alert itself. */
export type ReportedAlert = Omit<OpenAlert, 'node'> & { postedFor?: string[] }

export const disconnectedText = (site: string): NodeText =>
  msg`The site ${site} is disconnected. Its messages are queued until the link is up again.`

const overflowCode = 'alert-overflow'

/** The `max` most severe alerts, and `alert-overflow` for the rest. Within a level, alerts with a suffix are omitted first. */
export function limitAlerts(alerts: ReportedAlert[], max: number): ReportedAlert[] {
  const rank = ({ code }: Alert) => (code === overflowCode ? 2 : Number(code.includes(':')))
  const sorted = alerts.toSorted((a, b) => severity(b.level) - severity(a.level) || rank(a) - rank(b))
  const level = sorted[max]?.level
  if (level === undefined) return sorted
  const message = msg`The node has more than ${max} open alerts, and reports only the most severe. Read the others on its own Overview page.`
  // A notification's ID contains this time, so it must differ when the overflow recurs.
  const since = alerts.reduce((latest, alert) => Math.max(latest, alert.since), 0)
  return [...sorted.slice(0, max), { level, code: overflowCode, ...wording(message), since }]
}

/** `hasEnded`: an edge node reports it only because the core may have missed it. */
export type OpenAlert = Alert & { node: string; hasEnded?: true }

export interface Collected {
  ownNode: string
  alerts: OpenAlert[]
  /** Connected nodes that gave no answer. */
  unknownNodes: string[]
  /** Nodes that are not connected, including those within the grace time. */
  absentNodes: string[]
  /** Nodes that have omitted alerts. */
  overflowingNodes?: string[]
  /** Codes that may be raised at the end of a grace time. */
  pendingCodes?: string[]
  /** `postedFor` of the entries of `alerts` that have it. */
  postedFor?: ReadonlyMap<OpenAlert, string[]>
}

/** Whether an alert that is missing from the list may still be open, because its node cannot be asked or has omitted it. */
export const isUndecided = (
  { node, code }: OpenAlert,
  { absentNodes, unknownNodes, overflowingNodes = [], pendingCodes = [] }: Collected,
): boolean =>
  !isFacilityAlert(code) &&
  (pendingCodes.includes(code) ||
    absentNodes.includes(node) ||
    (!absenceCodes.has(code) && [...unknownNodes, ...overflowingNodes].includes(node)))

export interface CollectorOptions {
  clock: Pick<Clock, 'now' | 'monotonic'>
  own: () => { name: string; alerts: Alert[] }
  /** Removes the names of erased people, which a stored or delayed alert may contain. */
  scrub: <Named extends Alert>(alert: Named) => Named
  /** The other cluster members. */
  members: () => { id: string; name: string; isReachable: boolean }[]
  edges: () => Pick<EdgeView, 'id' | 'name' | 'state' | 'since' | 'isRelay' | 'isGateway'>[]
  fetch: (nodeId: string) => Promise<ReportedAlert[]>
}

interface Source {
  id: string
  name: string
  maxAgeMs: number
  maxAlerts: number
}

interface Fetched {
  askedAt: number
  /** The node has announced a change since it was asked. */
  isStale?: boolean
  alerts: ReportedAlert[] | null
  pending: Promise<void> | null
}

/**
 * Gathers the open alerts of all nodes. Alerts about absent nodes are derived here and never enter a node's own list, so they
 * cannot affect its readiness, updates or exit codes.
 */
export class AlertCollector {
  readonly #o: CollectorOptions
  readonly #fetched = new Map<string, Fetched>()
  /** When this node first saw each node absent, in monotonic and in wall-clock time. */
  #absent = new Map<string, { noticedAt: number; since: number }>()

  constructor(options: CollectorOptions) {
    this.#o = options
  }

  /** Asks the connected nodes whose last answer is too old. Never rejects. */
  async refresh({ onlyAnnounced = false } = {}): Promise<void> {
    const sources = this.#sources().filter(({ id }) => !onlyAnnounced || this.#fetched.get(id)?.isStale)
    await within(collectorLimits.waitMs, Promise.all(sources.map((source) => this.#ask(source))))
  }

  /** Has an edge node asked again as soon as a member would be. */
  invalidate(nodeId: string): void {
    this.#entryOf(nodeId).isStale = true
  }

  /** The alerts as last fetched. Sends nothing. */
  current(): Collected {
    const own = this.#o.own()
    const { absentNodes, alerts } = this.#absences()
    alerts.push(...own.alerts.map((alert) => this.#o.scrub({ ...alert, node: own.name })))
    const sources = this.#sources()
    const connected = new Set(sources.map(({ id }) => id))
    for (const id of this.#fetched.keys()) if (!connected.has(id)) this.#fetched.delete(id)
    const unknownNodes: string[] = []
    const postedFor = new Map<OpenAlert, string[]>()
    const keys = new Set(alerts.map(alertKey))
    for (const { id, name } of sources) {
      const answer = this.#fetched.get(id)?.alerts ?? null
      if (answer === null) unknownNodes.push(name)
      for (const { postedFor: rules, ...fields } of answer ?? []) {
        const alert = this.#o.scrub({ ...fields, node: name })
        // After an election, the former leader's last answer repeats the new leader's alerts.
        if (keys.has(alertKey(alert))) continue
        keys.add(alertKey(alert))
        alerts.push(alert)
        if (rules !== undefined) postedFor.set(alert, rules)
      }
    }
    alerts.sort((a, b) => severity(b.level) - severity(a.level) || a.since - b.since)
    const overflowingNodes = alerts.flatMap(({ code, node }) => (code === overflowCode ? node : []))
    return { ownNode: own.name, alerts, unknownNodes, absentNodes, overflowingNodes, postedFor }
  }

  #sources(): Source[] {
    const { memberMaxAgeMs, edgeMaxAgeMs, alertsPerNode, alertsPerEdge } = collectorLimits
    const members = this.#o.members().filter(({ isReachable }) => isReachable)
    const edges = this.#o.edges().filter(({ state }) => state === 'connected')
    return [
      ...members.map(({ id, name }) => ({ id, name, maxAgeMs: memberMaxAgeMs, maxAlerts: alertsPerNode })),
      ...edges.map(({ id, name, isRelay }) => ({
        id,
        name,
        maxAgeMs: isRelay ? memberMaxAgeMs : edgeMaxAgeMs,
        maxAlerts: alertsPerEdge,
      })),
    ]
  }

  #absences(): Pick<Collected, 'alerts' | 'absentNodes'> {
    const { clock } = this.#o
    const before = this.#absent
    this.#absent = new Map()
    const alerts: OpenAlert[] = []
    const absentNodes: string[] = []
    const note = (
      node: { id: string; name: string; since?: number | null },
      { code, message }: { code: string; message: NodeText },
    ) => {
      const absence = before.get(node.id) ?? { noticedAt: clock.monotonic(), since: clock.now() }
      this.#absent.set(node.id, absence)
      absentNodes.push(node.name)
      // Counting from this node's own observation gives the sites time to reconnect after the core was down.
      if (clock.monotonic() - absence.noticedAt >= collectorLimits.graceMs)
        alerts.push({
          code,
          ...wording(message),
          level: 'alert',
          since: node.since ?? absence.since,
          node: node.name,
        })
    }
    for (const member of this.#o.members()) {
      const message = msg`The cluster node ${member.name} is unreachable. Check its power and network. Equipment alarms that it received last may be waiting on its disk.`
      if (!member.isReachable) note(member, { code: 'node-unreachable', message })
    }
    for (const edge of this.#o.edges()) {
      const message = edge.isRelay
        ? msg`The relay ${edge.name} is disconnected. Check its power and its link.`
        : disconnectedText(edge.name)
      // Gateways come and go with the load.
      if (edge.state === 'cut' && !edge.isGateway) note(edge, { code: 'site-disconnected', message })
    }
    return { alerts, absentNodes }
  }

  #entryOf(id: string): Fetched {
    const entry = this.#fetched.get(id) ?? { askedAt: Number.NEGATIVE_INFINITY, alerts: null, pending: null }
    this.#fetched.set(id, entry)
    return entry
  }

  #ask({ id, maxAgeMs, maxAlerts }: Source): Promise<void> | null {
    const { clock, fetch } = this.#o
    const entry = this.#entryOf(id)
    const ageMs = clock.monotonic() - entry.askedAt
    // A silent node delays only the first callers.
    if (entry.pending !== null) return ageMs < collectorLimits.waitMs ? entry.pending : null
    const isDue =
      ageMs >= maxAgeMs ||
      (entry.isStale && ageMs >= collectorLimits.memberMaxAgeMs) ||
      (entry.alerts === null && ageMs >= collectorLimits.edgeRetryMs)
    if (!isDue) return null
    entry.isStale = false
    entry.askedAt = clock.monotonic()
    entry.pending = fetch(id)
      .then((answer) => limitAlerts(answer, maxAlerts))
      .catch(() => null)
      .then((alerts) => {
        entry.alerts = alerts
        entry.pending = null
      })
    return entry.pending
  }
}
