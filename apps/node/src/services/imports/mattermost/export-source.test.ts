import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer, text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { ZipFile } from 'yazl'
import type { ExportBuilder } from '../../../../test/import/export-builder.ts'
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
