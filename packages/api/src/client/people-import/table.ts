/** The cells of a CSV text or a worksheet, before they have a meaning. */
import { limits } from '../../contract/limits.ts'

export interface Row {
  /** In the file, from 1. */
  line: number
  cells: string[]
  /** Workbook cells whose stored value may differ from the displayed one, by column: "a date". */
  formatted?: Map<number, string>
}

export interface Table {
  /** Rows that have a value. */
  rows: Row[]
  /** Of a CSV text. */
  separator?: string
  /** The syntax error or limit that ended the rows. */
  problem?: Problem
}

/** The reason why a row is not imported. */
export interface RowReport {
  line: number
  why: string
}

/** A fault that rejects the whole file. */
export interface Problem extends RowReport {
  /** The option that resolves it; without one the file must be corrected. */
  option?: 'columns' | 'headerLine' | 'sheet'
  /** The field whose guessed column needs confirmation. */
  field?: 'role'
}

/** The file is too large, damaged, or of an unsupported format. */
export class UnreadableFileError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'UnreadableFileError'
  }
}

const maxColumns = 1_000
export const tooManyColumns = `the row has more than ${maxColumns} columns`
const excerptLength = 40

/** Appends a row unless it is empty. @returns false when it exceeds a limit, which `table.problem` then names */
export function appendRow(table: Table, row: Row): boolean {
  const width = row.cells.findLastIndex((cell) => cell.trim() !== '') + 1
  if (width === 0) return true
  if (width > maxColumns) table.problem = { line: row.line, why: tooManyColumns }
  else if (table.rows.length >= limits.importRows)
    table.problem = { line: row.line, why: `the list has more than ${limits.importRows} rows; split it` }
  else table.rows.push({ ...row, cells: row.cells.slice(0, maxColumns) })
  return table.problem === undefined
}

/** The trimmed cell; empty for a missing column. */
export const cellOf = (row: Row, column: number | undefined): string => row.cells[column ?? -1]?.trim() ?? ''

export const filledCells = (row: Row): number => row.cells.filter((cell) => cell.trim() !== '').length

/** A value for a message: quoted, on one line, and shortened. */
export function excerpt(value: string): string {
  const text = value.slice(0, excerptLength).replaceAll(/\s+/g, ' ').trim()
  return `"${text}${value.length > excerptLength ? '…' : ''}"`
}
