import { inEnglish } from '@holdfast/api/contract/node-text'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Decoder } from './decoder.ts'

const latin1 = Buffer.from('Tür', 'latin1')
const japanese = Buffer.from('\x1b$B%]%s%W\x1b(B3')

function read(bytes: Buffer, setting?: string, charset?: string) {
  const decoder = new Decoder(setting)
  return { text: decoder.text(bytes, charset), notes: decoder.remarks.notes?.map(inEnglish) }
}

test.each<[Buffer, setting: string | undefined, charset: string | undefined, string]>([
  [Buffer.from('Tür'), undefined, undefined, 'Tür'],
  [latin1, 'windows-1252', undefined, 'Tür'],
  [latin1, 'windows-1251', 'ISO-8859-1', 'Tür'],
  [latin1, 'windows-1252', 'us-ascii', 'Tür'],
  [latin1, 'windows-1252', 'unknown-8bit', 'Tür'],
  [Buffer.from('\ufeffTür'), 'windows-1252', 'latin1', 'Tür'],
  [Buffer.from('\ufeffTür', 'utf16le').swap16(), undefined, 'utf-16', 'Tür'],
  [japanese, 'iso-2022-jp', undefined, 'ポンプ3'],
])(
  'a byte order mark, the charset and the setting count in this order (%#)',
  (bytes, setting, charset, text) => {
    expect(read(bytes, setting, charset)).toEqual({ text, notes: undefined })
  },
)

test.each<[Buffer, setting?: string | undefined, charset?: string]>([
  [latin1],
  [latin1, undefined, 'utf-8'],
  [japanese],
  [Buffer.from('Door', 'utf16le')],
  [Buffer.from('Tür'), 'windows-1252'],
  [Buffer.from('Süd'), undefined, 'gb2312'],
])('text in another encoding gets a note that names the setting (%#)', (bytes, setting, charset) => {
  expect(read(bytes, setting, charset).notes).toEqual([expect.stringContaining('encoding setting')])
})

test('a stray byte damages only itself', async () => {
  const words = fc.string({ unit: 'grapheme' }).filter((text) => !/[\0\ufeff]/.test(text))
  await fc.assert(
    fc.property(words, fc.integer({ min: 0x80, max: 0xff }), words, (before, byte, after) => {
      const bytes = Buffer.concat([Buffer.from(before), Buffer.of(byte), Buffer.from(after)])
      expect(read(bytes).text).toBe(`${before}\ufffd${after}`)
    }),
  )
})
