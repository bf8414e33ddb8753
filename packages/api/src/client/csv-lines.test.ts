import * as fc from 'fast-check'
import Papa from 'papaparse'
import { expect, test } from 'vitest'
import { csvLines } from './csv-lines.ts'

test.each([
  ['=2+3', `"'=2+3"`],
  ['pump;=2+3;ok', "pump;'=2+3;ok"],
  ['pump\t @SUM(A1)', "pump\t' @SUM(A1)"],
  ['pump;"=2+3"', `"pump;'""=2+3""` + '"'],
  ['pump\n＝2+3', `"pump\n'＝2+3"`],
  ['a; b = c, -5', '"a; b = c, -5"'],
  [-5, '-5'],
])('%j is written as %j', (value, field) => {
  expect(csvLines([[1, value]])).toBe(`1,${field}\r\n`)
})

test('no cell is a formula, whichever separator a spreadsheet uses, and only apostrophes are added', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a=+-@;,\t\r\n "') })
  await fc.assert(
    fc.property(text, text, (first, second) => {
      const csv = csvLines([[first, second]])
      const [fields = []] = Papa.parse<string[]>(csv, { delimiter: ',', newline: '\r\n' }).data
      expect(fields.map((field) => field.replaceAll("'", ''))).toEqual([first, second])
      for (const cell of [...fields, ...csv.split(/[;\t\r\n]/).slice(1)])
        expect(cell).not.toMatch(/^ *[=+\-@]/)
    }),
    { numRuns: 1000 },
  )
})
