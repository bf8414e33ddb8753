import type { ReactNode } from 'react'
import css from './report.module.css'

interface ReportTableProps<Row> {
  title: string
  /** Of the first column, which has the rows' labels. */
  heading: string
  columns: [name: string, value: (row: Row) => string][]
  rows: (Row & { id: string; label: ReactNode })[]
}

export function ReportTable<Row>({ title, heading, columns, rows }: ReportTableProps<Row>) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll a wide table
    <section className={css.table} aria-label={title} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {[heading, ...columns.map(([name]) => name)].map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.id}>
              <th scope="row">
                <bdi>{row.label}</bdi>
              </th>
              {columns.map(([name, value]) => (
                <td key={name}>{value(row)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}
