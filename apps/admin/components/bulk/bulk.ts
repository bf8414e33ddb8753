import type { ReactNode } from 'react'
import type { LoadPage } from '../tables/all-rows.ts'

export interface BulkAction<Row> {
  key: string
  /** The verb on the buttons: "Suspend". */
  title: string
  /** The dialog's title: "Suspend 3 people?" */
  question: (count: number) => string
  /** The consequences, and any fields that the action needs. */
  body?: ReactNode
  /** Facts about each affected row that must be checked before confirming. */
  details?: (rows: Row[]) => ReactNode
  /** False while a field in `body` is incomplete. */
  isReady?: boolean
  isDanger?: boolean
  /** The reason to skip a row, or null if the action applies to it. */
  skip?: (row: Row) => string | null
  run: (row: Row) => Promise<unknown>
  /** An all-or-nothing call for up to `size` rows. If it is refused, `run` finds the rows that caused it. */
  batch?: { size: number; run: (rows: readonly Row[]) => Promise<unknown> }
}

/** The `bulk` property of `DataTable`. A table without actions has no checkboxes. */
export interface Bulk<Row> {
  actions: BulkAction<Row>[]
  /** Names a row in the confirmation and the results. */
  nameOf: (row: Row) => string
  /** The current filters, without paging. Changing them clears the selection. */
  filters?: unknown
  /** Enables "Select all" in a table with several pages. */
  loadPage?: LoadPage<Row>
  /** Called once after a run, to refresh the queries. */
  onDone: () => unknown
}
