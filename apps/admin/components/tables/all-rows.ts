import { limits } from '@holdfast/api/contract/limits'

/** Loads one page of a list, with the table's current filters. */
export type LoadPage<Row> = (page: { offset: number; limit: number }) => Promise<{
  rows: Row[]
  total: number
}>

/** Loads every page. A row that moves to the next page meanwhile is returned once. */
export async function allRows<Row>(loadPage: LoadPage<Row>, rowKey: (row: Row) => string): Promise<Row[]> {
  const found = new Map<string, Row>()
  for (let offset = 0; ;) {
    const { rows, total } = await loadPage({ offset, limit: limits.listRows })
    for (const row of rows) found.set(rowKey(row), row)
    offset += rows.length
    if (rows.length === 0 || offset >= total) return [...found.values()]
  }
}
