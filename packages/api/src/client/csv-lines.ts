import Papa from 'papaparse'
import { formulaSigns } from './formula.ts'

export type CsvValue = string | number | boolean | null

/** Papa Parse's own pattern misses multi-line text. Spreadsheets may drop the space before a formula. */
const formula = new RegExp(`^(?:[\\t\\r]|\\s*${formulaSigns})`)

/** CSV records (RFC 4180), each ending in CRLF. Text that a spreadsheet would evaluate gets a leading apostrophe. */
export const csvLines = (rows: CsvValue[][]): string =>
  rows.length === 0 ? '' : `${Papa.unparse(rows, { escapeFormulae: formula })}\r\n`
