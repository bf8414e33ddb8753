/** Compares the set-up of a run with the committed budget. Unlike times, these counts are the same on every machine. */
import type { Counts } from '../../apps/node/test/queue/counts.ts'
import type { FileCost } from './queue.ts'

const subjects = { daemons: 'daemon starts', commands: 'command processes', contexts: 'browser contexts' }
const kinds = Object.keys(subjects) as (keyof Counts)[]
const namedFiles = 5

const totalOf = (costs: readonly FileCost[], kind: keyof Counts): number =>
  costs.reduce((sum, cost) => sum + cost[kind], 0)

/** One line of the closing table for each count. */
export const countLines = (costs: readonly FileCost[], budget?: Counts): [string, string][] =>
  kinds.map((kind) => [subjects[kind], `${totalOf(costs, kind)}${budget ? ` (budget ${budget[kind]})` : ''}`])

/** One failure for each count above the budget. */
export function overruns(costs: readonly FileCost[], budget: Counts): string[] {
  return kinds
    .filter((kind) => totalOf(costs, kind) > budget[kind])
    .map((kind) => {
      const largest = costs.filter((cost) => cost[kind] > 0).toSorted((a, b) => b[kind] - a[kind])
      return [
        `budget: ${totalOf(costs, kind)} ${subjects[kind]} exceed the ${budget[kind]} in scripts/tests/budget.json.`,
        'Share the set-up (docs/internals/testing.md, "Shared set-up"). test-results/costs.tsv lists every file; the largest are:',
        ...largest.slice(0, namedFiles).map((cost) => `${cost[kind]} in ${cost.file}`),
      ].join('\n    ')
    })
}
