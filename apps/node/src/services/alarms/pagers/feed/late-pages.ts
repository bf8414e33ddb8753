/**
 * At an edge node a page can arrive after one with a later time: channels are replicated one by one, and an outage delays the core's
 * messages while the site's own ring at once. A cursor that was issued before such a page arrived must therefore be rewound.
 */
import type { NodeValues } from '../../../../data/node-values.ts'

const key = 'pagers.late'
/** Beyond this, the 2 oldest ranges are merged, which repeats more pages but loses none. */
const maxRanges = 16

/** A page from the time `from` arrived when cursors up to `until` had been issued. */
type Range = { from: number; until: number }

export class LatePages {
  readonly #values: Pick<NodeValues, 'read' | 'note'>
  #ranges: Range[]
  #newest: number

  /** @param now bounds the cursors of earlier runs */
  constructor(values: Pick<NodeValues, 'read' | 'note'>, now: number) {
    this.#values = values
    this.#ranges = (values.read(key)?.value as Range[] | undefined) ?? []
    this.#newest = now
  }

  issued(cursorTime: number): void {
    this.#newest = Math.max(this.#newest, cursorTime)
  }

  arrived(at: number): void {
    if (at >= this.#newest) return void this.issued(at)
    const last = this.#ranges.at(-1)
    if (last?.until === this.#newest && last.from <= at) return
    if (last?.until === this.#newest) last.from = at
    else this.#ranges.push({ from: at, until: this.#newest })
    const [first, second, ...rest] = this.#ranges
    if (first && second && this.#ranges.length > maxRanges)
      this.#ranges = [
        { from: Math.min(first.from, second.from), until: Math.max(first.until, second.until) },
        ...rest,
      ]
    this.#values.note(key, this.#ranges)
  }

  /** The time from which a cursor has to catch up. */
  rewind(cursorTime: number): number {
    return Math.min(
      cursorTime,
      ...this.#ranges.filter(({ until }) => cursorTime <= until).map(({ from }) => from),
    )
  }
}
