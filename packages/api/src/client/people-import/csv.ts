/** CSV (RFC 4180) with any usual separator and any mix of line ends. */
import Papa from 'papaparse'
import { appendRow, filledCells, type Table, tooManyColumns } from './table.ts'
import { findHeader, headerScore, headerSearchRows } from './titles.ts'

/** `mayNameStaff` in contract/policy.ts must split at each of these. */
const separators = [',', ';', '\t', '|']
const sampleLength = 256 * 1024
/** Empty lines included. A spreadsheet has 1,048,576 rows, and may save them all. */
const maxLines = 1_100_000

/** @param chosen titles that the user has named */
export function readCsv(source: string, chosen: readonly string[] = []): Table {
  const text = source
    .replace(/^\uFEFF+/, '')
    .replaceAll(/\r\n?/g, '\n')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: `copy a+b` on Windows appends Ctrl-Z
    .replace(/\x1a\n?$/, '')
    // PowerShell's type line. Such lines are emptied, not removed, so that line numbers stay right.
    .replace(/^#TYPE .*/, '')
  const declared = /^"?sep=(.)"?[,;\t ]*(?=\n|$)/i.exec(text)
  if (declared) return parse(text.slice(declared[0].length), declared[1]!)
  return parse(text, separatorOf(text.slice(0, sampleLength), chosen))
}

/** The separator that yields the most known titles, or else the most cells. */
function separatorOf(sample: string, chosen: readonly string[]): string {
  const trials = separators.map((separator) => {
    const { rows, problem } = parse(sample, separator, headerSearchRows)
    const header = findHeader(rows, chosen)
    // A row above the column limit is not among `rows`, but shows the separator.
    if (header === undefined && problem?.why === tooManyColumns)
      return { separator, score: 0, width: sampleLength }
    return header === undefined
      ? { separator, score: 0, width: rows.reduce((sum, row) => sum + filledCells(row), 0) }
      : { separator, score: headerScore(header, chosen), width: header.cells.length }
  })
  const [best, second] = trials.sort((a, b) => b.score - a.score || b.width - a.width)
  // In `Name, Vorname;Abteilung` the comma is text.
  const isTie =
    second!.score === best!.score && second!.width === best!.width && best!.score > 0 && best!.width > 1
  return (isTie ? second : best)!.separator
}

function parse(text: string, separator: string, maxRows = Number.POSITIVE_INFINITY): Table {
  const table: Table = { rows: [], separator }
  let line = 1
  Papa.parse<string[]>(text, {
    delimiter: separator,
    newline: '\n',
    step: ({ data, errors }, parser) => {
      const cells = data.map(unquotePadded)
      if (errors.length > 0 || cells.some(isSplitQuote)) table.problem = { line, why: strayQuote }
      else if (line > maxLines) table.problem = { line, why: `the file has more than ${maxLines} lines` }
      if (table.problem || !appendRow(table, { line, cells }) || table.rows.length >= maxRows) parser.abort()
      line += data.reduce((lines, cell) => lines + (cell.includes('\n') ? cell.split('\n').length - 1 : 0), 1)
    },
  })
  return table
}

const strayQuote =
  'a quote (") opens a cell but does not close it at its end; remove the quote, or quote the whole cell and double the quotes inside'

/** In `anna, "Anna Berg"` the space hides the quotes from the parser. */
const unquotePadded = (cell: string): string => /^ +"([^"]*)" *$/.exec(cell)?.[1] ?? cell

/** The first half of `anna, "Berg, Anna"`. */
const isSplitQuote = (cell: string): boolean => /^ +"[^"]*$/.test(cell)
