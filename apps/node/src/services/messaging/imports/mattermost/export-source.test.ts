import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer, text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { ZipFile } from 'yazl'
import type { ExportBuilder } from '../../../../../test/import/export-builder.ts'
import { plant, read, scratchFolder } from './staging-fixture.ts'

const attaching = (...paths: string[]) =>
  plant().post('ops', 'ann', '', { attachments: paths.map((path) => ({ path })) })

const zipOf = async (builder: ExportBuilder, options = {}) =>
  readFileSync(await builder.writeZip(join(scratchFolder(), 'export.zip'), options))

function archiveOf(files: Record<string, string>, modes: Record<string, number> = {}): Promise<Buffer> {
  const zip = new ZipFile()
  for (const [name, content] of Object.entries(files))
    zip.addBuffer(Buffer.from(content), name, { mode: modes[name] ?? 0o100644 })
  zip.end()
  return buffer(zip.outputStream)
}

const replacing = (zip: Buffer, from: string, to: string) =>
  Buffer.from(zip.toString('latin1').replaceAll(from, to), 'latin1')

test.each([{}, { zip64: true }, { compress: false }, { folder: 'my export/' }, { folder: 'data/' }])(
  'attachments are read from an archive with %o',
  async (options) => {
    const builder = attaching('2021/Maß ü.txt')
      .file('2021/Maß ü.txt'.normalize('NFD'), 'hello')
      .file('other.jsonl', '{}')
    const { staged, messages, notes } = await read(await zipOf(builder, options))
    expect(messages).toMatchObject([{ text: 'Maß ü.txt', attachments: [{ name: 'Maß ü.txt', bytes: 5 }] }])
    expect(await text(await staged.openAttachment(messages[0]?.attachments[0]?.id ?? 0))).toBe('hello')
    expect(staged.totals).toMatchObject({ attachments: 1, attachmentBytes: 5 })
    expect(notes).toEqual([])
  },
)

test('the JSONL file may have any name, and attachments may lie beside it', async () => {
  const files = {
    'bulk.json': attaching('files/a.jsonl').jsonl(),
    'files/a.jsonl': 'a',
    '__MACOSX/._bulk.json': 'x',
  }
  expect((await read(await archiveOf(files))).messages[0]?.attachments).toHaveLength(1)
})

test('AppleDouble files are not taken for the export, but can be attachments', async () => {
  const files = { 'bulk.jsonl': attaching('._a').jsonl(), '._bulk.jsonl': 'x', 'data/._a': 'a' }
  expect((await read(await archiveOf(files))).messages[0]?.attachments).toHaveLength(1)
})

/** An archive without the UTF-8 flag. Each character of a name stands for 1 byte. */
async function legacyArchiveOf(files: Record<string, string>): Promise<Buffer> {
  const names = Object.keys(files)
  const placeholder = (name: string) => String(names.indexOf(name)).padEnd(name.length, '~')
  let zip = await archiveOf(Object.fromEntries(names.map((name) => [placeholder(name), files[name] ?? ''])))
  for (const name of names) {
    // In the central directory, the flags are 38 bytes before the name.
    zip.writeUInt16LE(0, zip.lastIndexOf(placeholder(name)) - 38)
    zip = replacing(zip, placeholder(name), name)
  }
  return zip
}

test.each<[number, Record<string, string>]>([
  [850, { Løft: '4c9b6674', Låft: '4c866674' }],
  [852, { Łódź: '9da264ab', Żółć: 'bda28886' }],
  [857, { Çığ: '808da7', Şiş: '9e699f' }],
  [737, { Πλάνο: '8fa2e1a4a6', Χάρτη: '95e1a8ab9e' }],
  [866, { План: '8faba0ad', Цеха: '96a5e5a0' }],
  [1252, { Œil: '8c696c', Tür: '54fc72' }],
  [932, { 予定表: '975c92e8955c', 髙橋: 'fbfc8bb4' }],
  [936, { 图: 'cdbc', 计划: 'bcc6bbae' }],
  [949, { 계획: 'b0e8c8b9', 도면: 'b5b5b8e9' }],
  [950, { 計畫: 'ad70b565', 功能: 'a55cafe0' }],
])('names in code page %i find their own files', async (_, encoded) => {
  const names = Object.keys(encoded)
  for (const folder of ['', 'S\x9bk/']) {
    const files = {
      [`${folder}import.jsonl`]: attaching(...[...names, 'Læft'].map((name) => `${name}.txt`)).jsonl(),
    }
    for (const [name, hex] of Object.entries(encoded))
      files[`${folder}data/${Buffer.from(hex, 'hex').toString('latin1')}.txt`] = name
    const { staged, messages, notes } = await read(await legacyArchiveOf(files))
    const contents = (messages[0]?.attachments ?? []).map(async ({ id }) =>
      text(await staged.openAttachment(id)),
    )
    expect(await Promise.all(contents)).toEqual(names)
    expect(notes).toEqual([['missing-attachment', 6, 'attachment Læft.txt']])
  }
})

test('a message is kept when its attachments are missing or empty', async () => {
  const builder = attaching('gone.txt', 'empty.txt').file('empty.txt', '')
  const { messages, notes } = await read(await zipOf(builder))
  expect(messages).toMatchObject([{ text: 'gone.txt, empty.txt', attachments: [] }])
  expect(notes).toEqual([
    ['missing-attachment', 6, 'attachment gone.txt'],
    ['empty-attachment', 6, 'attachment empty.txt'],
  ])
  expect((await read(builder)).codes).toEqual(['no-archive', 'no-archive'])
})

test('no path reaches a file outside the archive, a link or the export itself', async () => {
  const outside = ['../export', 'a/../../b', '..\\b', import.meta.filename, 'C:\\b', '../import.jsonl']
  const files = {
    'import.jsonl': attaching(...outside, 'import.jsonl', 'link').jsonl(),
    'data/link': '../export',
    'xx/xx/b': 'b',
  }
  const zip = await archiveOf(files, { 'data/link': 0o120777 })
  const { staged, notes, codes } = await read(replacing(zip, 'xx/xx/b', '../../b'))
  expect(staged.totals).toMatchObject({ messages: 1, attachments: 0 })
  expect(notes[0]).toEqual(['unsafe-path', null, 'archive entry ../../b'])
  expect(codes.slice(1)).toEqual([
    ...outside.map(() => 'unsafe-path'),
    'missing-attachment',
    'missing-attachment',
  ])
})

test('attachments beyond the limit of a message go into a further message', async () => {
  const paths = Array.from({ length: 21 }, (_, index) => `${index}.txt`)
  const builder = attaching(...paths)
  for (const path of paths) builder.file(path, path)
  const { messages } = await read(await zipOf(builder))
  expect(messages.map(({ attachments }) => attachments.length)).toEqual([20, 1])
})

test('a damaged attachment fails its stream, and damaged JSONL the whole export', async () => {
  const zip = await zipOf(attaching('a.txt').file('a.txt', 'hello'), { compress: false })
  const { staged, messages } = await read(replacing(zip, 'hello', 'jello'))
  await expect(text(await staged.openAttachment(messages[0]?.attachments[0]?.id ?? 0))).rejects.toThrow(
    'checksum',
  )
  await expect(read(replacing(zip, 'bob', 'rob'))).rejects.toThrow('truncated or damaged')
})

test('an attachment that inflates beyond its declared size fails its stream', async () => {
  const zip = await zipOf(attaching('a.txt').file('a.txt', 'a'.repeat(1e6)))
  zip.writeUInt32LE(10, zip.lastIndexOf('PK\x01\x02') + 24)
  const { staged, messages } = await read(zip)
  await expect(text(await staged.openAttachment(messages[0]?.attachments[0]?.id ?? 0))).rejects.toThrow(
    'longer',
  )
})

test('an encrypted archive is refused', async () => {
  const zip = await zipOf(plant())
  const flags = zip.lastIndexOf('PK\x01\x02') + 8
  zip.writeUInt16LE(zip.readUInt16LE(flags) | 1, flags)
  await expect(read(zip)).rejects.toThrow('encrypted')
})

test.each([
  [{ 'users.json': '[]', 'channels.json': '[]', 'general/2021-03-01.json': '[]' }, 'mmetl transform slack'],
  [{ 'a.txt': 'a' }, 'no JSONL file'],
  [{ 'a.jsonl': '', 'b.jsonl': '' }, 'several JSONL files'],
])('an archive with %o is refused', async (files, message) => {
  await expect(read(await archiveOf(files))).rejects.toMatchObject({
    code: 'bad-request',
    message: expect.stringContaining(message),
  })
})
