/** Excel workbooks (.xlsx, ECMA-376). Loaded on demand. */
import { strFromU8, type Unzipped, unzipSync, zipSync } from 'fflate'
import readXlsxFile from 'read-excel-file/universal'
import { limits } from '../../contract/limits.ts'
import { sizeText } from '../../contract/size-text.ts'
import { appendRow, type Row, type Table, UnreadableFileError } from './table.ts'

export interface Sheet extends Table {
  name: string
}

const maxUnpackedBytes = 64 * 1024 * 1024
/** Rows × columns of all sheets. The library allocates the empty cells too. */
const maxCells = 5_000_000
/** Rows with content in all sheets, including those beside the list. The library's parser recurses, and overflows its stack on many more. */
const maxFilledRows = 250_000
const tooManyRows = `The workbook has too many rows: a list may have ${limits.importRows}, and all sheets together ${maxFilledRows}. Copy the list into a new workbook, or split it.`
/** Excel keeps 15 digits of a number. */
const exactInteger = /^\d{1,15}(?=(\.0+)?$)/

/** @throws UnreadableFileError */
export async function readWorkbook(bytes: Uint8Array): Promise<Sheet[]> {
  try {
    const parts = unpack(bytes)
    if (parts['xl/workbook.xml'] === undefined)
      throw new UnreadableFileError(
        parts['content.xml'] === undefined
          ? 'The file is a ZIP archive or document, but not an .xlsx workbook. Unpack it, or save it as .xlsx or "CSV UTF-8".'
          : 'The file is an OpenDocument file (.ods). Save it as .xlsx or "CSV UTF-8".',
      )
    const texts = Object.values(parts).map((part) => strFromU8(part))
    const extents = texts.map(extentOf)
    if (extents.reduce((sum, { filledRows }) => sum + filledRows, 0) > maxFilledRows)
      throw new UnreadableFileError(tooManyRows)
    if (extents.reduce((sum, { cells }) => sum + cells, 0) > maxCells)
      throw new UnreadableFileError(
        `The sheets of the workbook span more than ${maxCells} cells. Copy the list into a new workbook, or save it as "CSV UTF-8".`,
      )
    const hasPadding = texts.some((xml) => /formatCode="0{2,}"/.test(xml))
    // Repacked without compression: the library has no size limit, and would inflate in a worker that the UI's CSP forbids.
    const sheets = await readXlsxFile(zipSync(parts, { level: 0 }), { parseNumber: (digits) => ({ digits }) })
    return sheets.map(({ sheet: name, data }) => {
      const sheet: Sheet = { name, rows: [] }
      data.every((values, index) => appendRow(sheet, rowOf(index + 1, values, hasPadding)))
      return sheet
    })
  } catch (cause) {
    if (cause instanceof UnreadableFileError) throw cause
    throw new UnreadableFileError(
      'The workbook is damaged or incomplete. Open it in a spreadsheet program and save it again, as .xlsx or "CSV UTF-8".',
      { cause },
    )
  }
}

/** The XML parts. fflate allocates no more for a part than its declared size. */
function unpack(bytes: Uint8Array): Unzipped {
  let total = 0
  return unzipSync(bytes, {
    filter: ({ name, size, originalSize }) => {
      if (!/\.xml(\.rels)?$/.test(name)) return false
      total += Math.max(size, originalSize)
      if (total <= maxUnpackedBytes) return true
      throw new UnreadableFileError(
        `The workbook unpacks to more than ${sizeText(maxUnpackedBytes)}. Copy the list into a new workbook, or save it as "CSV UTF-8".`,
      )
    },
  })
}

/** `cells` is the area from A1 to the last cell with content, plus the empty rows below it. */
function extentOf(xml: string): { cells: number; filledRows: number } {
  let [allRows, rows, columns, filledRows] = [0, 0, 0, 0]
  for (const [tag, element] of xml.matchAll(/<(?:\w{1,20}:)?(row|c)\s[^<>]*>/g)) {
    const [, letters = '', digits = '0'] = /\sr=["']([A-Z]*)(\d+)/.exec(tag) ?? []
    allRows = Math.max(allRows, Number(digits))
    if (element === 'row' || tag.endsWith('/>')) continue
    if (Number(digits) > rows) filledRows += 1
    rows = Math.max(rows, Number(digits))
    columns = Math.max(
      columns,
      [...letters].reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0),
    )
  }
  return { cells: rows * columns + allRows, filledRows }
}

/** @param hasPadding a number format of the workbook adds leading zeros; the library does not tell to which cells */
function rowOf(line: number, values: readonly unknown[], hasPadding: boolean): Row {
  const formatted = new Map<number, string>()
  const cells = values.map((value, column) => {
    if (value instanceof Date) {
      formatted.set(column, 'a date')
      return value.toJSON()?.slice(0, 10) ?? 'date'
    }
    if (typeof value !== 'object' || value === null) return String(value ?? '')
    const { digits } = value as { digits: string }
    const integer = exactInteger.exec(digits)?.[0]
    if (integer === undefined) formatted.set(column, 'a number that may be rounded')
    else if (hasPadding) formatted.set(column, 'a number that may be displayed with leading zeros')
    return integer ?? digits
  })
  return formatted.size === 0 ? { line, cells } : { line, cells, formatted }
}
