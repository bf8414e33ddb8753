import type { AlarmFigures } from '@holdfast/api/contract/alarm-report-view'
import { priorities } from '@holdfast/api/contract/names'

/** Accumulates the figures of a set of alarms. */
export class AlarmTally {
  alarms = 0
  repeats = 0
  #escalated = 0
  #acknowledged = 0
  readonly #byPriority = priorities.map(() => 0)
  readonly #ackTimesMs: number[] = []

  add(
    priority: number,
    repeats: number,
    ackMs: number | null,
    isEscalated: boolean,
    wasSilenced: boolean,
  ): void {
    this.alarms += 1
    this.#byPriority[priority] = (this.#byPriority[priority] ?? 0) + 1
    this.repeats += repeats
    if (ackMs !== null) this.#acknowledged += 1
    if (isEscalated) this.#escalated += 1
    // The alarm and its acknowledgement may have the times of different clocks.
    if (ackMs !== null && !wasSilenced) this.#ackTimesMs.push(Math.max(0, ackMs))
  }

  figures(): AlarmFigures {
    const sorted = new Float64Array(this.#ackTimesMs).sort()
    const shareOf = (count: number) => (this.alarms === 0 ? null : count / this.alarms)
    const [normal, high, urgent] = this.#byPriority.map((alarms) => ({ alarms, share: shareOf(alarms) }))
    return {
      alarms: this.alarms,
      repeats: this.repeats,
      acknowledged: this.#acknowledged,
      escalated: this.#escalated,
      escalatedShare: shareOf(this.#escalated),
      ackMedianMs: quantile(sorted, 0.5),
      ackP90Ms: quantile(sorted, 0.9),
      priorities: { urgent: urgent!, high: high!, normal: normal! },
    }
  }
}

/** Interpolates linearly between the closest ranks, as spreadsheets do. */
function quantile(sorted: Float64Array, fraction: number): number | null {
  const rank = (sorted.length - 1) * fraction
  const [lower, upper] = [sorted[Math.floor(rank)], sorted[Math.ceil(rank)]]
  return lower === undefined || upper === undefined ? null : Math.round(lower + (upper - lower) * (rank % 1))
}
