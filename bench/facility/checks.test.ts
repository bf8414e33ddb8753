import { expect, test } from 'vitest'
import { textFrame } from '../../apps/node/src/gateway/connection.ts'
import { Cursor } from './cursor.ts'
import { FrameReader } from './frame-reader.ts'
import { Ledger } from './ledger.ts'
import { ResponseReader } from './response-reader.ts'

test.each([
  ['lost', [6, 8]],
  ['doubled', [6, 6]],
  ['reordered', [7, 6]],
])('a %s entry fails the run', (_, seqs) => {
  const cursor = new Cursor(5)
  expect(() => seqs.map((seq) => cursor.accept(seq, true))).toThrow(/instead of/)
})

test('after a reconnect, each entry counts once although pages and live entries overlap', () => {
  const cursor = new Cursor(5)
  cursor.reconnected(7)
  expect([7, 8].filter((seq) => cursor.accept(seq, true))).toEqual([8])
  expect(cursor.position).toBe(5)
  expect([6, 7, 8].filter((seq) => cursor.accept(seq, false))).toEqual([6, 7])
  expect(cursor.position).toBe(8)
})

test('a delivery is outstanding until each receiver has it', () => {
  const [ledger, a, b] = [new Ledger(), {}, {}]
  void ledger.expect('message 1', [a, b])
  for (const receiver of [a, a, {}]) ledger.arrived('message 1', receiver)
  expect(ledger.outstanding()).toContain('lack message 1')
  ledger.arrived('message 1', b)
  expect(ledger.outstanding()).toBe(false)
})

test('a message at 2 positions, or with another text, fails the run', () => {
  const ledger = new Ledger()
  ledger.messages.set('m', { channelNo: 1, body: 'text', seq: 0 })
  ledger.check({ id: 'm', seq: 4 })
  expect(() => ledger.check({ id: 'm', seq: 5 })).toThrow('entry 4 and entry 5')
  expect(() => ledger.check({ id: 'm', seq: 4, body: 'other' })).toThrow('another text')
})

test.each([1, 7, 16_384])('frames are read from a reused buffer of %i bytes', (size) => {
  const wanted = ['short', '', 'ü'.repeat(200)]
  const bytes = Buffer.concat(['skip'.repeat(17_000), ...wanted, 'skip'].map(textFrame))
  const texts: string[] = []
  const reader = new FrameReader({
    wants: (prefix) => !prefix.startsWith('skip'),
    frame: (_, text) => void texts.push(text),
  })
  const buffer = Buffer.alloc(size)
  for (let at = 0; at < bytes.length; at += size) reader.read(buffer.subarray(0, bytes.copy(buffer, 0, at)))
  expect(texts).toEqual(wanted)
})

test.each([
  'Content-Length: 4\r\n\r\na\nbc',
  'Transfer-Encoding: chunked\r\n\r\n3\r\na\nb\r\n1\r\nc\r\n0\r\n\r\n',
])('a response ends with its last byte: %j', (rest) => {
  let body = ''
  const reader = new ResponseReader((part) => {
    body += part
  })
  const ends = [...`HTTP/1.1 200 OK\r\n${rest}`].map((byte) => reader.read(Buffer.from(byte)))
  expect([reader.status, body, ends.indexOf(true)]).toEqual([200, 'a\nbc', ends.length - 1])
})
