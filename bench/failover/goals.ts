import type { FailoverEvent } from '../../apps/node/test/lab/failover-cluster.ts'
import type { Goal } from '../lib/goals.ts'

export const clientNames = ['sdk', 'browser-own', 'browser-shared', 'pager'] as const
export type ClientName = (typeof clientNames)[number]

/** Times count from the event; after `restart`, a client's time counts from its disconnection. Null: not within the timeout. */
export interface Round {
  event: FailoverEvent
  wasLeader: boolean
  movedMs: number | null
  writableMs: number | null
  storedMs: number | null
  /** `firstMs` is the arrival of the first alarm. `missed` counts the alarms that never arrived. */
  clients: Partial<Record<ClientName, { firstMs: number | null; missed: number }>>
  /** The connections and requests of the browsers and the pager, for diagnosis. */
  trace?: string[]
}

export const seconds = (ms: number): string => (ms === Infinity ? 'timeout' : `${(ms / 1000).toFixed(1)} s`)

/** A timeout counts as the longest time. Of 2 middle values, the median is the higher. */
export function spread(times: readonly (number | null)[]): { median: number; max: number } {
  const sorted = times.map((ms) => ms ?? Infinity).sort((a, b) => a - b)
  return { median: sorted[Math.floor(sorted.length / 2)] ?? Number.NaN, max: sorted.at(-1) ?? Number.NaN }
}

/** Each goal applies to the worst round. */
export function judge(rounds: readonly Round[]): Goal[] {
  const within = (subject: string, limitMs: number, times: (number | null)[]): Goal => {
    const goal = `${subject} ≤ ${limitMs / 1000} s`
    if (times.length === 0) return { goal, value: 'not measured', reached: null }
    const { max } = spread(times)
    return { goal, value: seconds(max), reached: max <= limitMs }
  }
  const arrivals = (name: ClientName, event?: FailoverEvent) =>
    rounds
      .filter((round) => event === undefined || round.event === event)
      .flatMap(({ clients }) => clients[name] ?? [])
      .map(({ firstMs }) => firstMs)
  const missed = rounds
    .flatMap(({ clients }) => Object.values(clients))
    .reduce((sum, client) => sum + client.missed, 0)
  return [
    within(
      'shared address at a writable node',
      3000,
      rounds.map(({ writableMs }) => writableMs),
    ),
    within("browser at a node's own address", 5000, arrivals('browser-own')),
    within('browser at the shared address', 5000, arrivals('browser-shared')),
    within('pager after a planned restart', 5000, arrivals('pager', 'restart')),
    within('pager after a power loss', 90_000, arrivals('pager', 'power-loss')),
    { goal: 'no client misses an alarm', value: `${missed} missed`, reached: missed === 0 },
  ]
}
