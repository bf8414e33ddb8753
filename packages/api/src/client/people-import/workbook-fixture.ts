/** Writes minimal .xlsx workbooks for tests. */
import { strToU8, zipSync } from 'fflate'

/** `{ serial }` is a number displayed as a date. */
export type FixtureCell = string | number | boolean | null | { serial: number }

const escaped = (text: string) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')

function cellXml(value: FixtureCell, address: string): string {
  if (value === null) return ''
  if (typeof value === 'string')
    return `<c r="${address}" t="inlineStr"><is><t>${escaped(value)}</t></is></c>`
  if (typeof value === 'boolean') return `<c r="${address}" t="b"><v>${Number(value)}</v></c>`
  if (typeof value === 'number') return `<c r="${address}"><v>${value}</v></c>`
  return `<c r="${address}" s="1"><v>${value.serial}</v></c>`
}

function sheetXml(rows: readonly (readonly FixtureCell[])[]): string {
  const xml = rows.map((cells, at) => {
    const address = (column: number) => `${String.fromCharCode(65 + column)}${at + 1}`
    return `<row r="${at + 1}">${cells.map((value, column) => cellXml(value, address(column))).join('')}</row>`
  })
  return `<worksheet><sheetData>${xml.join('')}</sheetData></worksheet>`
}

/** @param more XML parts to add or replace, by path */
export function workbook(
  sheets: Record<string, readonly (readonly FixtureCell[])[]>,
  more: Record<string, string> = {},
): Uint8Array {
  const names = Object.keys(sheets)
  const types = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships'
  const list = names.map((name, at) => `<sheet name="${escaped(name)}" sheetId="${at + 1}" r:id="s${at}"/>`)
  const links = names.map(
    (_, at) => `<Relationship Id="s${at}" Type="${types}/worksheet" Target="worksheets/sheet${at + 1}.xml"/>`,
  )
  const parts = {
    'xl/workbook.xml': `<workbook xmlns:r="${types}"><sheets>${list.join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${links.join('')}<Relationship Id="t" Type="${types}/styles" Target="styles.xml"/></Relationships>`,
    'xl/styles.xml': '<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs></styleSheet>',
    ...Object.fromEntries(
      Object.values(sheets).map((rows, at) => [`xl/worksheets/sheet${at + 1}.xml`, sheetXml(rows)]),
    ),
    ...more,
  }
  return zipSync(Object.fromEntries(Object.entries(parts).map(([path, xml]) => [path, strToU8(xml)])))
}
