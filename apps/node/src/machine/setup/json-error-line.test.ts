import { expect, test } from 'vitest'
import { parseSetupFile } from './setup-file.ts'

test.each([
  ['{\n"facility": "a",\n"password": "secret",\n}\n', 3],
  ['{\r\n"a": [1.5, true, "\\u00e4"],\r\n// secret\r\n"b": 1}', 3],
  ['# secret\n{}', 1],
  ['{\n"a": null,\n"password": secret\n}', 3],
  ['{\n"a": 1\n"b": 2\n}', 3],
  ['{\n"a": 1\n', 2],
])('the error in %j names line %i, and quotes nothing', (text, line) => {
  const parse = () => parseSetupFile(Buffer.from(text), 'a test')
  expect(parse).toThrow(`is not valid JSON at line ${line} `)
  expect(parse).not.toThrow('secret')
})
