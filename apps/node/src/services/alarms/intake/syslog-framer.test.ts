import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../test/effort.ts'
import { seedOr } from '../../../../test/seed.ts'
import { maxFrameBytes, SyslogFramer, silenceMs } from './syslog-framer.ts'

const seeded = { seed: seedOr(28), numRuns: cases(3000, 300) }

function framing(maxBytes?: number) {
  const frames: string[] = []
  const framer = new SyslogFramer(
    ({ bytes, isTruncated }) => frames.push(bytes.toString('latin1') + (isTruncated ? '[cut]' : '')),
    maxBytes,
  )
  return { framer, frames, push: (text: string) => framer.push(Buffer.from(text, 'latin1')) }
}

/** The frames of a stream that arrives in chunks of these sizes, in rotation. */
function framesOf(stream: string, sizes: readonly number[], maxBytes?: number): string[] {
  const { framer, frames, push } = framing(maxBytes)
  for (let at = 0, turn = 0; at < stream.length; turn++) {
    const size = sizes[turn % sizes.length] ?? stream.length
    push(stream.slice(at, at + size))
    at += size
  }
  framer.end()
  return frames
}

const counted = (message: string) => `${message.length} ${message}`
const cisco = [
  '<189>41: Dec 26 10:00:01: %SYS-5-CONFIG_I: x<12>y',
  '<187>42: *Dec 26 10:00:02: %LINK-3-UPDOWN',
]
const quoting = '<11>relay got<12>Dec 26 10:00:00 and <14> too'

test.each<[string, string, string[]]>([
  ['LF and CRLF', '<11>a\n<12>b\r\n\n<13>c\n', ['<11>a', '<12>b', '<13>c']],
  ['NUL', '<14>started\0<11>Gate 4\n\0', ['<14>started', '<11>Gate 4']],
  [
    'octet counts',
    `${counted('<11>a\n<12>b\0c')}${counted('<10>d')}\n3 abc`,
    ['<11>a\n<12>b\0c', '<10>d', 'abc'],
  ],
  ['a header in the text', `${quoting}\n${quoting}\0${counted(quoting)}`, [quoting, quoting, quoting]],
  ['several lines', '<11>Traceback\n  line 7\nError\0<10>b\0', ['<11>Traceback\n  line 7\nError', '<10>b']],
  ['lines without headers', 'a\n12 volts\n', ['a', '12 volts']],
  ['no framing', cisco.join(''), cisco],
  ['no framing or timestamps', '<14>one<10>two is <12> high', ['<14>one', '<10>two is <12> high']],
  ['an incomplete counted frame', '20 <10>Fire', ['<10>Fire[cut]']],
])('%s', (_name, stream, frames) => {
  expect(framesOf(stream, [])).toEqual(frames)
  expect(framesOf(stream, [1])).toEqual(frames)
})

test('an overlong frame is cut and marked, and the next one arrives', () => {
  const long = `<11>a<12>b${'x'.repeat(3 * maxFrameBytes)}<12>y`
  const next = '<10>Dec 26 10:00:00 Fire in hall 2'
  for (const first of [`${long}\n`, `${long}\0`, counted(long), long])
    expect(framesOf(first + next, [1460])).toEqual([`${long.slice(0, maxFrameBytes)}[cut]`, next])
})

test('a burst without framing is not taken for one overlong frame', () => {
  for (const header of ['<11>Dec 26 10:00:00 ', '<11>']) {
    const messages = Array.from({ length: 10_000 }, (_, n) => `${header}alarm number ${n}`)
    expect(framesOf(messages.join(''), [1460])).toEqual(messages)
  }
})

test('a pause ends an unframed message, but neither a counted one nor a partial header', () => {
  const { framer, frames, push } = framing()
  push('<11>a')
  expect(framer.flushAfterMs).toBe(silenceMs.unframed)
  framer.flush()
  push('<11>b\n<1')
  framer.flush()
  push('0>c')
  expect(framer.flushAfterMs).toBe(silenceMs.framed)
  push('\n')
  expect(framer.flushAfterMs).toBe(silenceMs.afterLine)
  framer.flush()
  push('6 <11>d')
  expect(framer.flushAfterMs).toBeNull()
  framer.flush()
  push('e')
  expect(frames).toEqual(['<11>a', '<11>b', '<10>c', '<11>de'])
})

test('a pause ends an overlong unframed message only if a header follows', () => {
  const { framer, frames, push } = framing(8)
  for (const chunk of [`<11>${'x'.repeat(100)}`, 'more of it', '<10>Fire']) {
    push(chunk)
    framer.flush()
  }
  expect(frames).toEqual(['<11>xxxx[cut]', '<10>Fire'])
})

const sizes = fc.array(fc.integer({ min: 1, max: 90 }), { minLength: 1, maxLength: 8 })
const piecesOf = (...pieces: string[]) =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 60, size: 'max' }).map((all) => all.join(''))
const textPieces = ['<12>', '<', '>', '1', '7 ', ' ', 'a', 'Dec 26 ', '41: ', '1 - ', '\xfc', 'x'.repeat(25)]

test('any split of any bytes gives the same frames, all within the limit', async () => {
  const noise = fc.oneof(
    piecesOf(...textPieces, '\n', '\r', '\0', '12 <11>', '90 <11>', '<11>Dec 26 '),
    piecesOf(...textPieces, '<11>Dec 26 ', '<11>a'),
    fc.uint8Array({ maxLength: 300, size: 'max' }).map((bytes) => Buffer.from(bytes).toString('latin1')),
  )
  await fc.assert(
    fc.property(noise, sizes, fc.constantFrom(40, 100, 1000), (stream, chunks, limit) => {
      const whole = framesOf(stream, [], limit)
      expect(framesOf(stream, chunks, limit)).toEqual(whole)
      expect(framesOf(stream, [1], limit)).toEqual(whole)
      for (const frame of whole) expect(frame.replace(/\[cut]$/, '').length).toBeLessThanOrEqual(limit)
    }),
    seeded,
  )
})

test('framed messages arrive whole in any mixture of framings', async () => {
  const message = fc.tuple(
    piecesOf(...textPieces).map((text) => `<11>${text}`),
    fc.constantFrom('\n', '\r\n', '\0', '\n\0', 'count'),
  )
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 6 }), sizes, (messages, chunks) => {
      const stream = messages.map(([text, end]) => (end === 'count' ? counted(text) : text + end)).join('')
      expect(framesOf(stream, chunks)).toEqual(messages.map(([text]) => text))
    }),
    seeded,
  )
})

test('long runs of framing characters do not hang the framer', () => {
  for (const filler of ['\n', '\r', ' ', '\0', '1', '<', '<11>', '<1>a', '\n<', '\n1', 'a\n', '1 <'])
    expect(framesOf(`<11>a${filler.repeat(100_000)}`, [65_536]).length).toBeGreaterThan(0)
})
