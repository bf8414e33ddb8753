/** Separates the people of a table from its other rows, and finds rows whose cells are out of place. */
import { otherObject } from './accounts.ts'
import { type Header, looksLikeLogin, type Mapping } from './columns.ts'
import { cellOf, excerpt, filledCells, type Problem, type Row, type RowReport, type Table } from './table.ts'
import { headerScore, keyOf, kindOf } from './titles.ts'

export interface Layout {
  /** Those that may be people. */
  rows: Row[]
  /** Rows that look like a remark rather than a person. */
  notes: Row[]
  skipped: RowReport[]
  problems: Problem[]
}

const total = /^(totals?|grandtotal|sum|count|summe|gesamt|gesamtsumme|insgesamt|anzahl)\d*$/
const wordsOf = (row: Row): number => row.cells.join(' ').trim().split(/\s+/).length
const textOf = (row: Row): string =>
  row.cells
    .map((cell) => cell.trim())
    .join('\t')
    .trimEnd()

export function layOut(table: Table, header: Header): Layout {
  const layout: Layout = { rows: [], notes: [], skipped: [], problems: [] }
  const { kinds, isOwnFormat } = header
  const titles = textOf(header)
  const isWide = filledCells(header) > 1
  const place = (row: Row, index: number): unknown => {
    const { line } = row
    const skip = (why: string) => layout.skipped.push({ line, why })
    if (line === header.line) return
    if (line < header.line) return skip('above the header')
    if (textOf(row) === titles) return skip('repeats the header')
    if (isSecondHeader(row))
      return layout.problems.push({
        line,
        why: `this is a second header, with different columns from line ${header.line}; import each list from a separate file`,
      })
    const surplus = table.separator === undefined ? undefined : surplusCells(row, header)
    if (surplus !== undefined) return layout.problems.push({ line, why: surplus })
    const other = otherObject(row, kinds)
    if (other !== undefined) return skip(`${labelOf(row, kinds)}${other}`)
    const followsGap = line > (table.rows[index - 1]?.line ?? 0) + 1
    const [first = '', ...rest] = row.cells.filter((cell) => cell.trim() !== '')
    const isLast = index === table.rows.length - 1 && layout.rows.length > 0
    const isSum = isLast && total.test(keyOf(first)) && rest.every((cell) => /^[\d\s.,]+$/.test(cell))
    if (isSum && (rest.length > 0 || (!isOwnFormat && first !== keyOf(first)))) return skip('a total')
    const isNote = !isOwnFormat && isWide && rest.length === 0 && wordsOf(row) > (followsGap ? 1 : 2)
    return (isNote ? layout.notes : layout.rows).push(row)
  }
  table.rows.forEach(place)
  return layout
}

/** Only the first cells are compared, because this runs for every row. */
function isSecondHeader({ line, cells }: Row): boolean {
  const start = { line, cells: cells.slice(0, 6) }
  const score = headerScore(start)
  return score > 1 && score * 2 > filledCells(start)
}

function labelOf(row: Row, kinds: readonly (string | undefined)[]): string {
  const label = ['samAccountName', 'login', 'name', 'distinguishedName']
    .map((kind) => cellOf(row, kinds.indexOf(kind)))
    .find((cell) => cell !== '')
  return label === undefined ? '' : `${excerpt(label)} is `
}

/** An unquoted separator, as in `iberg,Berg, Ida`, shifts all later cells. Empty cells at the end of a row are harmless. */
function surplusCells(row: Row, header: Row): string | undefined {
  const width = header.cells.length
  if (row.cells.length <= width) return undefined
  const isPadded = (cell: string) => /^ +\S/.test(cell)
  const isShifted =
    row.cells.slice(1).filter(isPadded).length === 1 && !header.cells.some(isPadded) && width > 2
  if (!isShifted && row.cells.slice(width).every((cell) => cell.trim() === '')) return undefined
  return `the row has ${row.cells.length} cells, but the header has ${width}; put quotes around a value that contains the separator`
}

/** Rows such as `Cranes,,` that head a group of people: a lone capitalised word, where all complete rows have login names in lower case. */
export function groupHeadings(rows: readonly Row[], header: Row, { columns }: Mapping): Set<Row> {
  const complete = rows.filter((row) => filledCells(row) > 1)
  const hasLogin = (row: Row) => looksLikeLogin(cellOf(row, columns.name))
  // In Holdfast's own format, a name alone is a person.
  const isOwnFormat = kindOf(cellOf(header, columns.name)) === 'name'
  if (isOwnFormat || complete.length === 0 || !complete.every(hasLogin)) return new Set()
  return new Set(rows.filter((row) => !hasLogin(row)))
}

/** A person above the header, as after sorting a sheet together with its header. */
export function misplacedPerson(table: Table, header: Row, { columns }: Mapping): Problem | undefined {
  const row = table.rows.find(
    (each) =>
      each.line < header.line &&
      filledCells(each) >= Math.min(2, filledCells(header)) &&
      /^\p{Ll}[\p{Ll}\d._-]*$/u.test(cellOf(each, columns.name)),
  )
  if (row === undefined) return undefined
  const why = `${excerpt(cellOf(row, columns.name))} looks like a person, but is above the header in line ${header.line}; move the header up`
  return { line: row.line, why, option: 'headerLine' }
}

/** Two stray quotes, such as ditto marks, are valid CSV: the rows between them become one cell. */
export function swallowsRows(row: Row, header: Row, separator: string, { columns }: Mapping): boolean {
  if (!row.cells.some((cell) => cell.includes('\n'))) return false
  const [first = [], ...later] = row.cells
    .map((cell) => (cell.includes('\n') ? cell : cell.replaceAll(separator, '')))
    .join(separator)
    .split('\n')
    .map((line) => line.split(separator))
  const width = header.cells.length
  const isPerson = (cells: string[]) =>
    cells.length === width &&
    /^[^\s]+$/.test(cells[columns.name ?? 0] ?? '') &&
    // Prose has a space after each comma.
    !cells.slice(1).every((cell) => cell.startsWith(' '))
  return first.length >= width && later.some(isPerson)
}
