import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeText } from './text-file.ts'

const text = 'name;displayName\r\nrene;René Müller\r\n'
const utf16 = (value: string, little: boolean) => {
  const bytes = Buffer.from(value, 'utf16le')
  return little ? bytes : bytes.swap16()
}

test('a text comes out as it was saved, with and without a mark of its encoding', () => {
  const files: [Buffer, string][] = [
    [Buffer.from(text), 'utf-8'],
    [Buffer.from(`\ufeff${text}`), 'utf-8'],
    [utf16(`\ufeff${text}`, true), 'utf-16le'],
    [utf16(`\ufeff${text}`, false), 'utf-16be'],
    [utf16(text, true), 'utf-16le'],
    [utf16(text, false), 'utf-16be'],
    [Buffer.from(text, 'latin1'), 'windows-1252'],
  ]
  for (const [bytes, encoding] of files) expect(decodeText(bytes)).toEqual({ text, encoding })
})

test('of the beginning of a text the last letter is left out where it is cut', () => {
  const whole = Buffer.from('10 €')
  expect(decodeText(whole.subarray(0, -1), { isBeginning: true })).toEqual({ text: '10 ', encoding: 'utf-8' })
  const wide = utf16('\ufeffa 😀', true)
  expect(decodeText(wide.subarray(0, -2), { isBeginning: true })).toEqual({
    text: 'a ',
    encoding: 'utf-16le',
  })
})

test('any text in UTF-8 is itself, and any bytes are some text', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: 'grapheme' }).filter((value) => !/[\0\ufeff]/.test(value)),
      (value) => {
        expect(decodeText(Buffer.from(value))).toEqual({ text: value, encoding: 'utf-8' })
      },
    ),
  )
  await fc.assert(fc.property(fc.uint8Array(), (bytes) => void decodeText(bytes)))
})
