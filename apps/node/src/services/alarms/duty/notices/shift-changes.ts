import { clip, shiftsOf, subtract } from '../history/spans.ts'
import type { Period } from '../schedule.ts'
import type { ShiftChange } from './notice-text.ts'

/** A take through the next shift ends a few seconds after the handover, which changes nobody's shift. */
const shortestMs = 60_000

/** By person, the future duty that they have gained or lost. A change that applies now is left to the handover notice. */
export function shiftChanges(
  before: readonly Period[],
  after: readonly Period[],
  now: number,
): Map<string, ShiftChange[]> {
  const range = { from: now, until: Math.min(before.at(-1)?.until ?? now, after.at(-1)?.until ?? now) }
  const found = new Map<string, ShiftChange[]>()
  for (const id of new Set([...before, ...after].flatMap(({ people }) => people))) {
    const [had, has] = [clip(shiftsOf(before, id), range), clip(shiftsOf(after, id), range)]
    const changes = [
      ...subtract(has, had).map((each) => ({ ...each, isAdded: true })),
      ...subtract(had, has).map((each) => ({ ...each, isAdded: false })),
    ]
      .filter(({ from, until }) => from > now && until - from >= shortestMs)
      .map((each) => ({ ...each, until: each.until === range.until ? null : each.until }))
      .sort((a, b) => a.from - b.from)
    if (changes.length > 0) found.set(id, changes)
  }
  return found
}
