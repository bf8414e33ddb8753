import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { limits } from '@holdfast/api/contract/limits'
import { clientIdSchema, displayNameSchema, lineSchema, nameSchema } from '@holdfast/api/contract/names'
import { bodySchema } from '@holdfast/api/contract/operations'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../../test/effort.ts'
import { exportStartsAt } from '../../../../../test/import/export-builder.ts'
import { type JsonLine, JsonLines } from './json-lines.ts'
import { splitText } from './message-text.ts'
import { uniqueNames, validName } from './source-names.ts'
import { plant, read, scratchFolder } from './staging-fixture.ts'

const runs = { numRuns: cases(100, 20) }
const anyText = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.string({ unit: fc.constantFrom(...'aİ_ -.\0\n\u0301\u202e😀', '\ud800'), maxLength: 150, size: 'max' }),
)
const user = fc.constantFrom('ann', 'bob', 'left')
/** Few values, so that times collide. */
const time = fc.integer({ min: exportStartsAt, max: exportStartsAt + 5 })
const few = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 3 })
const reactions = few(fc.record({ user, emoji_name: fc.constantFrom('+1', 'eyes'), create_at: time }))
const message = { user, create_at: time, reactions, is_pinned: fc.boolean() }
const thread = fc.record({ ...message, replies: few(fc.record(message)) })

test('posts in any order come out once each, in time order and after their targets', async () => {
  await fc.assert(
    fc.property(fc.array(thread), async (threads) => {
      const builder = plant()
      const expected: string[] = []
      for (const [index, post] of threads.entries()) {
        const replies = post.replies.map((reply, number) => ({ ...reply, message: `${index}/${number}` }))
        builder.post('ops', post.user, `${index}`, { ...post, replies })
        expected.push(`${index}`, ...replies.map((reply) => reply.message))
      }
      const { staged, entries, texts } = await read(builder)
      expect(texts.toSorted()).toEqual(expected.toSorted())
      expect(entries.map(({ at }) => at)).toEqual(entries.map(({ at }) => at).toSorted())
      expect(staged.totals.entries).toBe(entries.length)
      const seen = new Map<string, string>()
      for (const [index, entry] of entries.entries()) {
        const { position, key, author, target } = entry
        const text = entry.kind === 'message' ? entry.text : ''
        expect([position, seen.has(`${author} ${key}`)]).toEqual([index + 1, false])
        const targetText = target && seen.get(`${target.author} ${target.key}`)
        if (entry.kind === 'message') expect(targetText).toBe(text.includes('/') ? text.split('/')[0] : null)
        else expect(targetText).toMatch(/^\d/)
        seen.set(`${author} ${key}`, text)
      }
    }),
    runs,
  )
})

test("any field values give records within Holdfast's limits", async () => {
  const names =
    'name username display_name first_name header teams message props create_at replies reactions attachments members'
  const value = fc.oneof({ weight: 4, arbitrary: anyText }, fc.jsonValue({ maxDepth: 2 }))
  const fields = fc.dictionary(fc.constantFrom(...names.split(' ')), value, { maxKeys: 2 })
  await fc.assert(
    fc.property(fc.array(fc.tuple(anyText, fields)), async (records) => {
      const builder = plant()
      for (const [text, each] of records)
        builder
          .channel(text, each)
          .user(text, [text], each)
          .post('ops', text, text, each)
          .directPost([text], text, text, each)
      const { staged, messages } = await read(builder)
      const channels = staged.channels.filter(({ kind }) => kind !== 'direct')
      for (const list of [staged.people, channels]) {
        const all = list.map(({ name }) => name)
        expect([...new Set(all)].map((name) => nameSchema.parse(name))).toEqual(all)
      }
      for (const { displayName } of staged.people) displayNameSchema.parse(displayName)
      for (const { topic } of channels) lineSchema(limits.topicLength).parse(topic)
      for (const { text, key } of messages)
        expect([bodySchema.parse(text), clientIdSchema.parse(key)]).toEqual([text, key])
    }),
    runs,
  )
})

test('a file that is cut anywhere but between 2 lines of JSONL is refused', async () => {
  const builder = plant().post('ops', 'ann', 'Größe 😀'.repeat(20)).file('a.txt', 'a')
  const jsonl = Buffer.from(builder.jsonl())
  const zip = readFileSync(await builder.writeZip(join(scratchFolder(), 'export.zip')))
  await fc.assert(
    fc.property(fc.constantFrom(jsonl, zip), fc.noBias(fc.nat()), async (file, number) => {
      const end = number % file.length
      fc.pre(end > jsonl.indexOf('\n') && (file === zip || !file.subarray(end - 1, end + 1).includes('\n')))
      await expect(read(file.subarray(0, end))).rejects.toMatchObject({
        code: 'bad-request',
        message: expect.stringContaining('truncated'),
      })
    }),
    runs,
  )
})

test('a changed byte in an archive is refused or changes no message', async () => {
  const zip = readFileSync(
    await plant().post('ops', 'ann', 'hello').writeZip(join(scratchFolder(), 'export.zip'), { zip64: true }),
  )
  await fc.assert(
    fc.property(fc.noBias(fc.nat(zip.length - 1)), fc.nat(255), async (index, byte) => {
      const damaged = Buffer.from(zip).fill(byte, index, index + 1)
      const outcome = await read(damaged).then(
        ({ texts }) => texts.join(),
        (error) => error.code,
      )
      expect(['hello', 'bad-request']).toContain(outcome)
    }),
    runs,
  )
})

test('lines do not depend on the boundaries of chunks', async () => {
  await fc.assert(
    fc.property(fc.array(anyText), fc.integer({ min: 1, max: 40 }), (values, size) => {
      const bytes = Buffer.from(values.map((value) => JSON.stringify(value)).join('\n'))
      const found: JsonLine[] = []
      const lines = new JsonLines((line) => found.push(line))
      for (let start = 0; start < bytes.length; start += size) lines.push(bytes.subarray(start, start + size))
      lines.end()
      expect(found).toEqual(values.map((value, index) => ({ number: index + 1, value })))
    }),
  )
})

test('the parts of a long text are valid messages, and together the text', async () => {
  const unit = fc.string({ unit: fc.constantFrom(...'aü泵😀 \n'), maxLength: 6 })
  await fc.assert(
    fc.property(unit, fc.integer({ min: 5000, max: 20_000 }), (pattern, times) => {
      const text = `${`${pattern}😀`.repeat(times)}`
      expect(
        splitText(text)
          .map((part) => bodySchema.parse(part))
          .join('') === text,
      ).toBe(true)
    }),
    runs,
  )
})

test('equal names become distinct valid names', async () => {
  const name = fc.constantFrom(
    'a',
    'a-2',
    'a-2-2',
    'b'.repeat(64),
    `${'b'.repeat(62)}-2`,
    `${'b'.repeat(61)}𠀀c`,
  )
  await fc.assert(
    fc.property(fc.array(name), (wanted) => {
      const names = uniqueNames(wanted)
      expect([...new Set(names)].map(validName)).toEqual(names)
      expect(names).toEqual(expect.arrayContaining(wanted))
    }),
  )
})
