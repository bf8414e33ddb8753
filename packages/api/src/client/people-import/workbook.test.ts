import { strToU8, zipSync } from 'fflate'
import { expect, test } from 'vitest'
import { limits } from '../../contract/limits.ts'
import { type ReadOptions, readPeopleFile } from '../people-file.ts'
import { openPeopleSource } from './source.ts'
import { workbook } from './workbook-fixture.ts'

const read = async (bytes: Uint8Array, options?: ReadOptions) =>
  readPeopleFile(await openPeopleSource(bytes), options)

test('a workbook is read with its row numbers, numbers and booleans', async () => {
  const rows = [
    ['Staff list'],
    [],
    [null, 'Username', 'Full name', 'Hired', 'Enabled'],
    [null, 1041, 'Xenia Böhm & Co', { serial: 46000 }, true],
    [null, 'old', 'Old Timer', 1.5, false],
  ]
  expect(await read(workbook({ Notes: [['Ask the office']], Staff: rows }))).toMatchObject({
    sheet: 'Staff',
    people: [{ line: 4, person: { name: '1041', displayName: 'Xenia Böhm & Co' } }],
    skipped: [{ line: 1 }, { line: 5 }],
    refused: [],
  })
})

test('of several lists in a workbook none is read until one is chosen', async () => {
  const bytes = workbook({ Day: [['name'], ['anna']], Night: [['name'], ['ben']] })
  for (const sheet of [undefined, 'Weekend'])
    expect(await read(bytes, { sheet })).toMatchObject({
      people: [],
      refused: [{ option: 'sheet', why: expect.stringContaining('"Day", "Night"') }],
    })
  expect((await read(bytes, { sheet: 'night' })).people).toMatchObject([{ person: { name: 'ben' } }])
})

const padded = {
  'xl/styles.xml': '<styleSheet><numFmts><numFmt numFmtId="164" formatCode="0000"/></numFmts></styleSheet>',
}

test.each([
  [{ serial: 46000 }, {}, 'a date'],
  [1.25, {}, 'rounded'],
  [1e16, {}, 'rounded'],
  [42, padded, 'leading zeros'],
])('the login name %j may be displayed otherwise, and rejects the file', async (cell, parts, cause) => {
  expect(await read(workbook({ Staff: [['name'], ['anna'], [cell]] }, parts))).toMatchObject({
    people: [],
    refused: [{ line: 3, why: expect.stringContaining(cause) }],
  })
})

/** The ZIP directory declares this size for the first part. */
function declaring(size: number): Uint8Array {
  const bytes = Buffer.from(zipSync({ 'xl/workbook.xml': new Uint8Array(100_000) }, { level: 0 }))
  bytes.writeUInt32LE(size, bytes.lastIndexOf('PK\x01\x02') + 24)
  return bytes
}

const sheetOf = (rows: string) =>
  workbook({ A: [] }, { 'xl/worksheets/sheet1.xml': `<worksheet><sheetData>${rows}</sheetData></worksheet>` })

test.each([
  ['.xls', () => Uint8Array.of(0xd0, 0xcf, 0x11, 0xe0, 0xa1, 0xb1)],
  ['.ods', () => zipSync({ 'content.xml': strToU8('<a/>') })],
  ['ZIP archive', () => zipSync({ 'people.csv': strToU8('name') })],
  ['damaged', () => workbook({ A: [['name']] }).subarray(0, 200)],
  ['PDF', () => strToU8('%PDF-1.7')],
  ['HTML', () => strToU8('<html><table>')],
  ['neither', () => strToU8('a binary\0file of some length')],
  ['larger than 16 MB', () => new Uint8Array(limits.importFileBytes + 1)],
  ['unpacks to more than 64 MB', () => declaring(65 * 1024 * 1024)],
  ['a list may have 50000', () => workbook({ A: Array(250_001).fill([1]) })],
  ['span more than', () => sheetOf('<row r="1048576"><c r="XFD1048576"><v>1</v></c></row>')],
  ['span more than', () => sheetOf('<row r="4000000000"/>')],
])('a file is refused with the cause: %s', async (cause, bytes) => {
  await expect(openPeopleSource(bytes())).rejects.toMatchObject({
    name: 'UnreadableFileError',
    message: expect.stringContaining(cause),
  })
})
