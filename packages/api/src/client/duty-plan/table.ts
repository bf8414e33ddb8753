/**
 * A duty plan as a table, in CSV or tab-separated text: 1 row per shift with its hours, and 1 column per day. A table with 1 row per
 * day is read too. The node resolves the names in the cells.
 */

import Papa from 'papaparse'
import { addDays, type Hours, readHours } from '../../contract/date-text.ts'
import type { DutyPlan } from '../../contract/duty.ts'
import { dutyLimits } from '../../contract/duty-limits.ts'
import { csvLines } from '../csv-lines.ts'
import { type Header, readHeader, weekdayOf } from './days.ts'
import { hoursInCells } from './hours.ts'

export const maxTableLength = 512 * 1024
const separators = ['\t', ';', ',', '|']
/** The hours are in the first columns, and the table may have a title and margins. */
const labelColumns = 4
const marginCells = 50
const weekDays = 7

export interface TableProblem {
  /** As in a spreadsheet, such as `D2`. Null: the whole table. */
  cell: string | null
  message: string
}

export interface PlanTable {
  plan: DutyPlan
  /** The header does not say when the cycle begins, so the user must choose `plan.startsOn`. */
  lacksStart: boolean
  cellOf(row: number, day: number): string
}

/** The text of a table's cells, and the position of the hours in its rows. */
interface Sheet {
  rows: string[][]
  cellOf(row: number, column: number): string
  hoursColumn: number
  firstDayColumn: number
}

export const writePlanTable = ({ startsOn, rows }: DutyPlan): string =>
  csvLines([
    [
      'Shift',
      'From',
      'To',
      ...Array.from({ length: rows[0]?.cells.length ?? weekDays }, (_, day) => addDays(startsOn, day)),
    ],
    ...rows.map(({ name, from, to, cells }) => [name, from, to, ...cells]),
  ])

/** The cells of a text. Null: a quote is not closed. */
export function splitTable(text: string, separator: string): string[][] | null {
  const lines = text.replaceAll(/\r\n?/g, '\n').replace(/\n$/, '')
  const { data, errors } = Papa.parse<string[]>(lines, { delimiter: separator, newline: '\n' })
  // The exported table guards a formula with an apostrophe, and a space hides quotes from the parser.
  const plain = (cell: string) =>
    cell
      .trim()
      .replace(/^"([^"]*)"$/, '$1')
      .replace(/^'/, '')
  return errors.length > 0 ? null : data.map((cells) => cells.map(plain))
}

/** @param options.startsOn replaces the header's first date */
export function readPlanTable(
  source: string,
  options: { today: string; startsOn?: string | undefined },
): PlanTable | { problems: TableProblem[] } {
  const fail = (message: string) => ({ problems: [{ cell: null, message }] })
  if (source.length > maxTableLength) return fail('The table is larger than 512 KB.')
  const text = source
    .replace(/^\uFEFF+/, '')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: Windows may append Ctrl-Z
    .replace(/\x1a\s*$/, '')
    .replace(/^"?sep=."?(?=\s)/i, '')
  const splits = separators.map((separator) => splitTable(text, separator))
  const shiftCount = (sheet: Sheet) => sheet.rows.filter((row) => hoursOf(row, sheet)).length
  const [sheet] = splits
    .flatMap((rows) => (rows ? sheetsOf(rows) : []))
    .sort((a, b) => shiftCount(b) - shiftCount(a))
  if (sheet !== undefined) return readSheet(sheet, options)
  return fail(
    text.split('"').length % 2 === 0
      ? 'A quote (") opens a cell, but does not close it.'
      : 'The table has no shift. Begin each row with the hours of a shift, such as 06:00-14:00, and follow them with 1 cell per day.',
  )
}

const columnName = (index: number): string =>
  (index < 26 ? '' : columnName(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + (index % 26))

const filled = (cells: readonly string[]): string[] =>
  cells.slice(0, cells.findLastIndex((cell) => cell !== '') + 1)

/** The table as it is and transposed, wherever its first columns hold hours. */
function sheetsOf(rows: string[][]): Sheet[] {
  const address = (row: number, column: number) => `${columnName(column)}${row + 1}`
  const width = rows.reduce((most, row) => Math.max(most, filled(row).length), 0)
  const height = rows.findLastIndex((row) => filled(row).length > 0) + 1
  const fits = width <= dutyLimits.shifts + marginCells && height <= dutyLimits.cycleDays + marginCells
  const columns = Array.from({ length: fits ? width : 0 }, (_, column) =>
    rows.slice(0, height).map((row) => row[column] ?? ''),
  )
  const layouts = (all: string[][], cellOf: Sheet['cellOf'], searched: number) =>
    Array.from({ length: searched }, (_, hoursColumn) =>
      [1, 2].map((cells) => ({ rows: all, cellOf, hoursColumn, firstDayColumn: hoursColumn + cells })),
    )
      .flat()
      // Of equal layouts the last wins, because a name such as "8-16" can precede the hours.
      .reverse()
      .filter((sheet) => all.some((row) => hoursOf(row, sheet) && filled(row).length > sheet.firstDayColumn))
  return [
    ...layouts(rows, address, labelColumns),
    ...layouts(columns, (row, column) => address(column, row), 2 * labelColumns),
  ]
}

function hoursOf(
  row: readonly string[],
  { hoursColumn, firstDayColumn }: Sheet,
): (Hours & { label?: string }) | null {
  const [first = '', second = ''] = row.slice(hoursColumn, firstDayColumn)
  if (first.length > 2 * dutyLimits.nameLength) return null
  return firstDayColumn - hoursColumn === 1 ? readHours(first) : hoursInCells(first, second)
}

function readSheet(
  sheet: Sheet,
  options: { today: string; startsOn?: string | undefined },
): PlanTable | { problems: TableProblem[] } {
  const { rows, cellOf, hoursColumn, firstDayColumn } = sheet
  const tooLong = {
    problems: [{ cell: null, message: `A cycle can have at most ${dutyLimits.cycleDays} days.` }],
  }
  // An empty column, such as one between 2 weeks, is no day of a table with a header.
  const used = new Set(
    rows.flatMap((row) => [...row.keys()].filter((at) => at >= firstDayColumn && row[at] !== '')),
  )
  if (used.size > dutyLimits.cycleDays) return tooLong
  let columns = [...used].sort((a, b) => a - b)
  const daysOf = (row: readonly string[]) =>
    row.length > firstDayColumn ? filled(columns.map((at) => row[at] ?? '')) : []
  const firstShift = rows.findIndex((row) => hoursOf(row, sheet) && daysOf(row).length > 0)
  const headers = rows
    .slice(0, Math.min(firstShift, marginCells))
    .map((row) => (hoursOf(row, sheet) ? null : readHeader(daysOf(row), options.today)))
  // A table may have both dates and weekdays.
  const headerRow =
    (['dates', 'weekdays', 'numbers'] as const)
      .map((kind) => headers.findLastIndex((each) => each?.kind === kind))
      .find((index) => index >= 0) ?? -1
  const header = headers[headerRow] ?? null
  const titled = header
    ? daysOf(rows[headerRow] ?? []).length
    : rows.reduce((most, row) => Math.max(most, row.length - firstDayColumn), 0)
  // Monday to Friday is a week with 2 empty days.
  const days = header?.kind === 'weekdays' ? Math.ceil(titled / weekDays) * weekDays : titled
  const problems: TableProblem[] = []
  const report = (row: number, column: number, message: string) =>
    problems.push({ cell: cellOf(row, column), message })
  if (days > dutyLimits.cycleDays) return tooLong
  if (header === null) columns = Array.from({ length: days }, (_, day) => firstDayColumn + day)
  const shifts = [...rows.entries()].flatMap(([index, row]) => {
    const [hours, cells] = [hoursOf(row, sheet), daysOf(row)]
    if (index <= headerRow || headers[index] || (hours === null && cells.length === 0)) return []
    if (hours === null) {
      if (header === null && index < firstShift)
        report(index, firstDayColumn, 'Title the days with consecutive dates, weekdays or numbers.')
      else report(index, hoursColumn, 'Enter the hours of this shift, such as 06:00-14:00.')
      return []
    }
    if (cells.length > titled)
      report(index, columns[cells.length - 1] ?? 0, 'This cell has no day in the header.')
    const name = [...row.slice(0, hoursColumn), hours.label ?? '']
      .join(' ')
      .replaceAll(/[\s\p{Cc}]+/gu, ' ')
      .trim()
    if (name.length > dutyLimits.nameLength)
      report(index, 0, `The name of a shift can have at most ${dutyLimits.nameLength} characters.`)
    const padded = Array.from({ length: days }, (_, day) => (cells[day] ?? '').replaceAll(/\s*\n\s*/g, ' + '))
    return [{ index, row: { name, from: hours.from, to: hours.to, cells: padded } }]
  })
  if (shifts.length > dutyLimits.shifts)
    problems.push({ cell: null, message: `A plan can have at most ${dutyLimits.shifts} shifts.` })
  const { startsOn, lacksStart } = startOf(header, days, options)
  if (header?.kind === 'weekdays' && weekdayOf(startsOn) !== header.first)
    report(headerRow, firstDayColumn, `The start date ${startsOn} is not on this weekday.`)
  if (problems.length > 0) return { problems }
  return {
    plan: { startsOn, rows: shifts.map(({ row }) => row) },
    lacksStart,
    cellOf: (row, day) => cellOf(shifts[row]?.index ?? 0, columns[day] ?? 0),
  }
}

function startOf(
  header: Header | null,
  days: number,
  { today, startsOn }: { today: string; startsOn?: string | undefined },
): { startsOn: string; lacksStart: boolean } {
  if (startsOn !== undefined) return { startsOn, lacksStart: false }
  if (header?.kind === 'dates') {
    const distance = (date: string) => Math.abs(Date.parse(date) - Date.parse(today))
    const [nearest = today, ...others] = header.starts.toSorted((a, b) => distance(a) - distance(b))
    // Dates without a year differ only in it, and the nearest is meant.
    return { startsOn: nearest, lacksStart: others.some((date) => date.slice(5) !== nearest.slice(5)) }
  }
  // It begins before today, so that it includes the shift of last night.
  const back = header?.kind === 'weekdays' ? ((weekdayOf(today) - header.first + 6) % weekDays) + 1 : 1
  const isSameEveryPass = days === (header?.kind === 'weekdays' ? weekDays : 1)
  return { startsOn: addDays(today, -back), lacksStart: !isSameEveryPass }
}
