/**
 * Reads a list of people:
 *
 * 1. Split the CSV text, or the chosen worksheet, into rows.
 * 2. Find the header, and skip the rows that are not people.
 * 3. Map columns to fields, by the user's choice or else by title.
 * 4. Validate each row.
 *
 * An invalid value refuses its row. A doubt about the structure rejects the file, because it may affect any row.
 */
import {
  decodeHex,
  isActive,
  isMarkedDisabled,
  type StatusColumn,
  statusColumns,
} from './people-import/accounts.ts'
import { type ColumnChoice, type Field, mapColumns, readHeader } from './people-import/columns.ts'
import { readCsv } from './people-import/csv.ts'
import { groupHeadings, layOut, misplacedPerson, swallowsRows } from './people-import/layout.ts'
import { type PersonRow, personOf, type RowFormat, sheetIdOf } from './people-import/person-row.ts'
import type { PeopleSource } from './people-import/source.ts'
import {
  cellOf,
  excerpt,
  filledCells,
  type Problem,
  type Row,
  type RowReport,
  type Table,
} from './people-import/table.ts'
import { findHeader, headerSearchRows, kindOf } from './people-import/titles.ts'

export { passwordSheet } from './people-import/password-sheet.ts'
export type { PersonRow }

export interface ReadOptions {
  columns?: ColumnChoice | undefined
  /** 0: the file has no header. */
  headerLine?: number | undefined
  /** Name of the worksheet. */
  sheet?: string | undefined
}

export interface PeopleFile {
  /** Empty when the file is rejected. */
  people: PersonRow[]
  /** Invalid rows, or the problems of a rejected file. */
  refused: Problem[]
  /** The file is malformed or ambiguous. */
  isRejected: boolean
  /** Rows that are not active people. */
  skipped: RowReport[]
  /** The header, or the likeliest row when none was recognised. Line 0: there is none. */
  header: Row
  /** The rows that could be chosen as the header. */
  firstRows: Row[]
  /** The column of each field, from 0. */
  columns: Partial<Record<Field, number>>
  /** Titles of unused columns. */
  ignored: string[]
  /** The worksheet that was read. */
  sheet?: string
  /** The file is a password sheet of an earlier import. */
  isSheet?: true
}

/** A rejected file reports at most this many problems. */
const maxProblems = 20

/** People without a password get a generated one. @param source a CSV text, or the result of `openPeopleSource` */
export function readPeopleFile(source: string | PeopleSource, options: ReadOptions = {}): PeopleFile {
  const chosen = Object.values(options.columns ?? {}).filter((title) => !/^#\d+$/.test(title))
  if (typeof source === 'string' || 'text' in source)
    return readTable(readCsv(typeof source === 'string' ? source : source.text, chosen), options, chosen)

  const filled = source.sheets.filter(({ rows }) => rows.length > 0)
  const lists = filled.filter(({ rows }) => findHeader(rows, chosen) !== undefined)
  const candidates =
    options.sheet === undefined
      ? lists.length > 0
        ? lists
        : filled
      : source.sheets.filter(({ name }) => name.toLowerCase() === options.sheet?.toLowerCase())
  const [sheet] = candidates
  if (sheet !== undefined && candidates.length === 1)
    return { ...readTable(sheet, options, chosen), sheet: sheet.name }
  if (filled.length === 0) return readTable({ rows: [] }, options, chosen)
  const names = (sheet === undefined ? filled : candidates).map(({ name }) => excerpt(name)).join(', ')
  const fault =
    sheet === undefined ? `no sheet ${excerpt(options.sheet ?? '')}` : 'several sheets that could be the list'
  return reject(emptyFile([]), [
    { line: 1, why: `the workbook has ${fault}; choose one of ${names}`, option: 'sheet' },
  ])
}

const emptyFile = (rows: readonly Row[]): PeopleFile => ({
  people: [],
  refused: [],
  isRejected: false,
  skipped: [],
  header: { line: 0, cells: [] },
  firstRows: rows.slice(0, headerSearchRows),
  columns: {},
  ignored: [],
})

const byLine = (a: RowReport, b: RowReport): number => a.line - b.line

const reject = (file: PeopleFile, problems: Problem[]): PeopleFile => ({
  ...file,
  people: [],
  skipped: [],
  isRejected: true,
  refused: problems.sort(byLine).slice(0, maxProblems),
})

function readTable(table: Table, options: ReadOptions, chosen: readonly string[]): PeopleFile {
  const file = emptyFile(table.rows)
  if (table.problem !== undefined) return reject(file, [table.problem])
  const [first] = file.firstRows
  if (first === undefined) return reject(file, [{ line: 1, why: 'the file is empty' }])
  const { headerLine, columns: choice = {} } = options
  const widest = file.firstRows.reduce((best, row) => (filledCells(row) > filledCells(best) ? row : best))
  const titles =
    headerLine === undefined
      ? findHeader(table.rows, chosen)
      : headerLine === 0
        ? { line: 0, cells: widest.cells.map(() => '') }
        : table.rows.find(({ line }) => line === headerLine)
  file.header = titles ?? widest
  if (titles === undefined) {
    const why =
      headerLine === undefined
        ? 'no header with known column titles, such as name,displayName,role,password, was found'
        : `line ${headerLine} is empty, so it cannot be the header`
    return reject(file, [{ line: headerLine ?? widest.line, why, option: 'headerLine' }])
  }

  const header = readHeader(titles, choice)
  const { rows, notes, skipped, problems } = layOut(table, header)
  const mapping = mapColumns(header, rows, choice)
  const { columns } = mapping
  const { kinds, isOwnFormat } = header
  const dropsDomain = choice.name !== undefined || kinds[columns.name ?? -1] === 'principalName'
  const format: RowFormat = { ...mapping, kinds, isOwnFormat, dropsDomain }
  if (rows.some((row) => sheetIdOf(row, kinds) !== undefined)) file.isSheet = true
  const statuses = statusColumns(header, choice.status !== undefined)
  // Holdfast's own format maps no status column, so that an unclear cell refuses nobody. The user still sees that it counts.
  const status = statuses.find(({ kind }) => kind !== 'accountControl')?.column
  file.columns = { ...(status !== undefined && { status }), ...columns }
  file.skipped = skipped
  file.ignored = unusedTitles(header, format, statuses, file.isSheet === true)

  const headings = groupHeadings(rows, header, mapping)
  const listed = rows.filter((row) => !headings.has(row))
  // Where other login names have spaces too, a row with nothing but a name is a person.
  const areNotesPeople = listed.length === 0 || listed.some((row) => /\s/.test(cellOf(row, columns.name)))
  const people = areNotesPeople ? [...listed, ...notes].sort((a, b) => a.line - b.line) : listed
  const misplaced = headerLine === undefined ? misplacedPerson(table, header, mapping) : undefined
  const all = [
    ...mapping.problems.map((problem) => ({ ...problem, line: Math.max(problem.line, first.line) })),
    ...problems,
    ...(misplaced === undefined ? [] : [misplaced]),
    ...people.flatMap((row) => cellProblem(row, header, table, format) ?? []),
  ]
  if (all.length > 0) return reject(file, all)
  for (const { line, cells } of areNotesPeople ? headings : [...notes, ...headings])
    file.refused.push({ line, why: `${excerpt(cells.join(' '))} looks like a note, not a person` })
  readPeople(people, format, statuses, file)
  file.refused.sort(byLine)
  file.skipped.sort(byLine)
  return file
}

function unusedTitles(
  header: Row,
  { columns, fullName, kinds }: RowFormat,
  statuses: readonly StatusColumn[],
  isSheet: boolean,
): string[] {
  const used = [
    ...Object.values(columns),
    ...statuses.map(({ column }) => column),
    fullName,
    isSheet ? kinds.indexOf('id') : undefined,
  ]
  const filters = ['objectClass', 'objectCategory', 'objectType', 'groupType', 'builtIn']
  return header.cells
    .filter((_, column) => !used.includes(column) && !filters.includes(kinds[column] ?? ''))
    .map((title) => title.trim())
    .filter((title) => title !== '')
}

function cellProblem(row: Row, header: Row, { separator }: Table, format: RowFormat): Problem | undefined {
  const { line } = row
  const { name, displayName, firstName, lastName, password } = format.columns
  if (separator !== undefined && swallowsRows(row, header, separator, format))
    return {
      line,
      why: 'a quote (") in this line joins the following rows into one cell; remove the quote, or the line breaks of that cell',
    }
  if (/[\t\n]/.test(cellOf(row, name)))
    return { line, why: 'the login name has a tab or line break; check the separators and quotes' }
  for (const column of [name, displayName, firstName, lastName, password]) {
    const value = row.formatted?.get(column ?? -1)
    if (column !== undefined && value !== undefined)
      return { line, why: `column ${column + 1} has ${value}; format the cell as text and type it again` }
  }
  return undefined
}

function readPeople(
  rows: readonly Row[],
  format: RowFormat,
  statuses: readonly StatusColumn[],
  file: PeopleFile,
): void {
  const { name, status } = format.columns
  const hasStatus = rows.some((row) => cellOf(row, status) !== '')
  const statusKind = kindOf(cellOf(file.header, status))
  const lines = new Map<string, number>()
  for (const row of rows) {
    const { line } = row
    const state = cellOf(row, status)
    const isWanted = !isMarkedDisabled(row, statuses) && (!hasStatus || isActive(state, statusKind))
    if (isWanted === undefined) {
      file.refused.push({ line, why: `status: ${excerpt(state)} is neither yes nor no` })
      continue
    }
    if (!isWanted) {
      const label = decodeHex(cellOf(row, name ?? format.columns.lastName))
      file.skipped.push({ line, why: `${excerpt(label)} is a disabled account` })
      continue
    }
    const read = personOf(row, format)
    const earlier = 'person' in read ? lines.get(read.person.name) : undefined
    if (!('person' in read)) file.refused.push(read)
    else if (earlier !== undefined)
      file.refused.push({ line, why: `name: ${read.person.name} is already in line ${earlier}` })
    else {
      lines.set(read.person.name, line)
      file.people.push(read)
    }
  }
}
