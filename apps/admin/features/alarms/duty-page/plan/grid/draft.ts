/** The plan that is being edited. */
import type { DutyPlan } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { type PlanRow, type Position, weekDays } from './layout.ts'

export interface Draft extends DutyPlan {
  /** Rows keep their cells beyond it, so that typing a new length loses nothing. */
  days: number
}

export const draftOf = (plan: DutyPlan): Draft => ({ ...plan, days: plan.rows[0]?.cells.length ?? weekDays })

const sized = (cells: readonly string[], days: number): string[] =>
  Array.from({ length: days }, (_, day) => cells[day] ?? '')

export const planOf = ({ startsOn, rows, days }: Draft): DutyPlan => ({
  startsOn,
  rows: rows.map((row) => ({ ...row, cells: sized(row.cells, days) })),
})

/** The new shift closes the day. */
export function withNewShift(draft: Draft): Draft {
  const [from = '00:00', to = '00:00'] = [draft.rows.at(-1)?.to, draft.rows[0]?.from]
  const row: PlanRow = { name: '', from, to, cells: [] }
  return { ...draft, rows: [...draft.rows, row] }
}

/**
 * Writes a block of cells, and lengthens the cycle if necessary.
 * @returns null if the block needs more shifts or days than there can be
 */
export function withCells(draft: Draft, { row, day }: Position, block: readonly string[][]): Draft | null {
  const days = block.reduce((most, cells) => Math.max(most, day + cells.length), draft.days)
  if (row + block.length > draft.rows.length || days > dutyLimits.cycleDays) return null
  const rows = draft.rows.map((shift, index) => {
    const written = block[index - row]?.map((text) => text.replaceAll(/\s*\n\s*/g, ' + '))
    if (written === undefined) return shift
    const cells = sized(shift.cells, Math.max(days, shift.cells.length))
    return { ...shift, cells: cells.toSpliced(day, written.length, ...written) }
  })
  return { ...draft, rows, days }
}
