import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { commitWholeLog } from './commit-whole-log.ts'
import { walFolder } from './etcd-process.ts'
import { crc32c, RaftLogReader, sumOf } from './raft-log.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-raft-log-'))
  mkdirSync(walFolder(folder), { recursive: true })
})
afterEach(() => rmSync(folder, { recursive: true }))

const readRaftLog = (etcdFolder: string) => new RaftLogReader(etcdFolder).read()

const varint = (value: bigint): number[] =>
  value < 0x80n ? [Number(value)] : [Number(value & 0x7fn) | 0x80, ...varint(value >> 7n)]
const fields = (...values: (number | bigint)[]) =>
  values.flatMap((value, i) => [(i + 1) << 3, ...varint(BigInt(value))])

interface Draft {
  kind: number
  data: Buffer
}

const record = (kind: number, data: number[], payload = Buffer.alloc(0)): Draft => ({
  kind,
  data: Buffer.concat([
    Buffer.from([...data, ...(payload.length === 0 ? [] : [0x22, ...varint(BigInt(payload.length))])]),
    payload,
  ]),
})
const metadata = record(1, fields(13668033151171901709n, 1n))
const entry = (term: number, index: number, payload = 10, letter = 'a') =>
  record(2, fields(0, term, index), Buffer.alloc(payload, letter))
const state = (term: number, commit: number) => record(3, fields(term, 0, commit))
const snapshot = (index: number, term: number) => record(5, fields(index, term))
const crcOnly = record(4, [])

/** Frames of etcd's write-ahead log, as `xxd` shows them in one that etcd 3.5.16 wrote. */
function framesOf(records: readonly Draft[]): Buffer[] {
  let crc = 0
  return records.map(({ kind, data }) => {
    crc = crc32c(data, crc)
    const body = Buffer.concat([
      Buffer.from([...fields(kind, crc), 0x1a, ...varint(BigInt(data.length))]),
      data,
    ])
    const padding = (8 - (body.length % 8)) % 8
    const head = Buffer.alloc(8)
    head.writeUIntLE(body.length, 0, 6)
    if (padding > 0) head[7] = 0x80 | padding
    return Buffer.concat([head, body, Buffer.alloc(padding)])
  })
}

function write(no: number, bytes: Buffer): void {
  const name = `${no.toString(16).padStart(16, '0')}-${'0'.repeat(16)}.wal`
  writeFileSync(join(walFolder(folder), name), Buffer.concat([bytes, Buffer.alloc(4096)]))
}

const segment = (no: number, ...records: Draft[]) => write(no, Buffer.concat(framesOf(records)))

test('the checksum is that of the standard', () => {
  // RFC 3720, appendix B.4.
  expect(crc32c(Buffer.alloc(32))).toBe(0x8a9136aa)
  expect(crc32c(Buffer.from('6789'), crc32c(Buffer.from('12345')))).toBe(0xe3069283)
})

test('a log says whose it is, where it ends, and which terms it has', async () => {
  segment(0, crcOnly, metadata, snapshot(0, 0), entry(1, 1), entry(2, 2, 300_000), state(2, 1))
  segment(1, crcOnly, metadata, state(2, 2), entry(2, 3, 2_000_000), entry(5, 4), state(5, 3))
  expect(await readRaftLog(folder)).toMatchObject({
    memberId: '13668033151171901709',
    index: 4,
    term: 5,
    commit: 3,
    terms: [
      [1, 1],
      [2, 2],
      [4, 5],
    ],
  })
})

test('entries that were replaced do not count, and a received snapshot does', async () => {
  segment(0, metadata, entry(1, 1), entry(1, 2), entry(1, 3), entry(2, 2))
  expect(await readRaftLog(folder)).toMatchObject({ index: 2, term: 2, terms: [[1, 1], [2, 2]] }) // biome-ignore format: one line
  segment(1, metadata, snapshot(1, 1), snapshot(900, 3))
  // Regression: entry 899 counted as one of term 2, and a leader that had been cut off gave up its vote for this.
  expect(await readRaftLog(folder)).toMatchObject({ index: 900, term: 3, terms: [[900, 3]] })
})

test('an entry is known by what it holds, wherever the log begins and whatever was replaced', async () => {
  segment(0, metadata, entry(1, 1), entry(1, 2, 10, 'b'), entry(1, 3, 10, 'b'), entry(2, 3, 10, 'c'))
  const log = (await readRaftLog(folder)) ?? expect.fail()
  const [one, two, three] = [1, 2, 3].map((index) => sumOf(log, index))
  expect(new Set([one, two, three]).size).toBe(3)
  expect([sumOf(log, 0), sumOf(log, 4)]).toEqual([null, null])
  segment(0, metadata, snapshot(2, 1), entry(2, 3, 10, 'c'))
  const later = (await readRaftLog(folder)) ?? expect.fail()
  expect([sumOf(later, 2), sumOf(later, 3)]).toEqual([null, three])
})

test('regression: a record that is half written, by a power cut or now, does not count, wherever it ends', async () => {
  const frames = framesOf([metadata, entry(7, 41), entry(7, 42), entry(8, 43, 40)])
  const last = frames.pop() ?? expect.fail()
  const before = Buffer.concat(frames)
  for (let written = 0; written <= last.length; written += 1) {
    write(0, Buffer.concat([before, last.subarray(0, written), Buffer.alloc(last.length - written)]))
    // What is missing may be zeros, too.
    const isWhole = !last.subarray(written).some((byte) => byte !== 0)
    const terms = isWhole ? [[41, 7], [43, 8]] : [[41, 7]] // biome-ignore format: one line
    expect(await readRaftLog(folder)).toMatchObject({ index: isWhole ? 43 : 42, terms })
  }
})

test('committing the whole log replaces a half-written record, and continues the term of the last entry', async () => {
  const frames = framesOf([metadata, entry(7, 41), state(7, 40), entry(8, 42), entry(8, 43, 400)])
  write(0, Buffer.concat(frames).subarray(0, -100))
  await commitWholeLog(folder)
  const [name = ''] = readdirSync(walFolder(folder))
  expect(readFileSync(join(walFolder(folder), name))).toEqual(
    Buffer.concat(framesOf([metadata, entry(7, 41), state(7, 40), entry(8, 42), state(8, 42)])),
  )
})

test('there is none before the first start', async () => {
  expect(await readRaftLog(folder)).toBeNull()
  expect(await readRaftLog(join(folder, 'nowhere'))).toBeNull()
})

test('what was read is not read again', async () => {
  const [first, ...others] = framesOf([metadata, entry(7, 41), entry(7, 42), entry(8, 43)])
  const last = others.pop() ?? expect.fail()
  const known = Buffer.concat([first ?? expect.fail(), ...others])
  write(0, known)
  const reader = new RaftLogReader(folder)
  expect(await reader.read()).toMatchObject({ index: 42 })
  // Nothing of it is there any more.
  write(0, Buffer.concat([Buffer.alloc(known.length), last]))
  expect(await reader.read()).toMatchObject({ index: 43, terms: [[41, 7], [43, 8]] }) // biome-ignore format: one line
})

test('a log that is read while it grows is the same as one that is read at once', async () => {
  const draft = fc.oneof(
    { weight: 8, arbitrary: fc.record({ back: fc.constantFrom(0, 0, 0, 1, 3), newTerm: fc.boolean() }) },
    { weight: 1, arbitrary: fc.constant('segment' as const) },
    { weight: 1, arbitrary: fc.constant('snapshot' as const) },
  )
  await fc.assert(
    fc.property(fc.array(fc.tuple(draft, fc.boolean()), { maxLength: 40 }), async (steps) => {
      rmSync(walFolder(folder), { recursive: true })
      mkdirSync(walFolder(folder))
      const reader = new RaftLogReader(folder)
      let [no, index, term] = [0, 0, 1]
      let records = [metadata]
      for (const [step, isRead] of steps) {
        if (step === 'segment') {
          no += 1
          records = [metadata]
        } else if (step === 'snapshot') {
          index += 100
          records.push(snapshot(index, term))
        } else {
          index = Math.max(1, index + 1 - step.back)
          if (step.newTerm) term += 1
          records.push(entry(term, index, 10, String.fromCharCode(97 + (records.length % 26))))
        }
        segment(no, ...records)
        if (isRead) expect(await reader.read()).toEqual(await readRaftLog(folder))
      }
      expect(await reader.read()).toEqual(await readRaftLog(folder))
    }),
    { numRuns: 50 },
  )
})
