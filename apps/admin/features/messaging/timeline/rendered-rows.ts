/** Chooses the timeline rows that are rendered: a screenful at first, then a margin around the viewport, a slice per frame. */

/** Rows kept rendered on each side of a resting viewport. */
export const marginRows = 50
/** The margins while scrolling, which are smaller because each change paints all rendered rows again. */
const scrollingRows = { ahead: 14, behind: 4 }
const sliceRows = 4

/** Inclusive sequences. `to` is infinite while the range includes new messages. */
export interface RowRange {
  from: number
  to: number
}

export interface Rows {
  /** The sequences of the loaded rows, ascending. */
  sequences: readonly number[]
  isAtHead: boolean
  /** The estimated number of rows that fill the viewport. */
  screenful: number
}

/** The index of the first row at or after `seq`, or of the last row. */
export function rowIndex({ sequences }: Rows, seq: number): number {
  const index = sequences.findIndex((each) => each >= seq)
  return index === -1 ? sequences.length - 1 : index
}

function rangeOf({ sequences, isAtHead }: Rows, first: number, last: number): RowRange {
  const end = sequences.length - 1
  return {
    from: sequences[Math.max(0, first)] ?? 0,
    to: (last >= end && isAtHead ? undefined : sequences[Math.min(end, last)]) ?? Number.POSITIVE_INFINITY,
  }
}

export function rangeAround(rows: Rows, seq: number): RowRange {
  const index = rowIndex(rows, seq)
  return rangeOf(rows, index - rows.screenful, index + rows.screenful)
}

/**
 * Moves a range 1 step towards the margins. At rest, a side that the viewport has nearly reached grows by a screenful.
 * While scrolling, the range stays until a whole slice is missing ahead, so that most frames change nothing.
 */
export function nextRange(
  rows: Rows,
  range: RowRange,
  visible: RowRange,
  direction?: 'up' | 'down',
): RowRange {
  const [top, bottom] = [rowIndex(rows, visible.from), rowIndex(rows, visible.to)]
  const [above, below] = [top - rowIndex(rows, range.from), rowIndex(rows, range.to) - bottom]
  if (direction && (direction === 'up' ? above : below) > scrollingRows.ahead - sliceRows) return range
  const stepped = (margin: number, side: typeof direction) => {
    if (direction === side) return scrollingRows.ahead
    if (direction) return Math.max(scrollingRows.behind, margin - 2 * sliceRows)
    return Math.min(marginRows, margin + (margin < 2 ? rows.screenful : sliceRows))
  }
  const next = rangeOf(rows, top - stepped(above, 'up'), bottom + stepped(below, 'down'))
  return next.from === range.from && next.to === range.to ? range : next
}
