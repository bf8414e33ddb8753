/**
 * How far the Raft log in the folder of an etcd that does not run goes: etcd tells it only once it takes part. Read from its
 * write-ahead log (etcd 3.5, server/storage/wal): files of frames, each 8 bytes of length and padding, then a record of
 * protocol buffers, `{type = 1, crc = 2, data = 3}`.
 */
import { type FileHandle, open, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { walFolder } from './etcd-process.ts'

/** A place in the log, and the term of the entry there. */
export type TermPosition = [index: number, term: number]

export interface RaftLog {
  /** Decimal. */
  memberId: string
  /** Of the last entry. */
  index: number
  term: number
  /** Up to here the entries are on a majority, as far as this member had heard. */
  commit: number
  /** The member's current term, and the id of the member that it voted for in that term (0: none). */
  vote: { term: number; memberId: bigint }
  /** Where each term begins, oldest first; what was before the first is not known. */
  terms: TermPosition[]
  /** CRC-32 of what the entries hold, up to the last one. Every request has an id, so other entries have other sums. */
  sums: number[]
}

/** Null when the entry is not in the files that were read. */
export function sumOf({ index, sums }: Pick<RaftLog, 'index' | 'sums'>, entry: number): number | null {
  return sums[sums.length - 1 - (index - entry)] ?? null
}

export const kinds = { metadata: 1, entry: 2, state: 3, snapshot: 5 } as const

/** A segment has 64 MB; the newest may have just begun. */
const readSegments = 2
const windowBytes = 1024 * 1024
/** etcd's own limit. */
const maxRecordBytes = 10 * 1024 * 1024
export const frameBytes = 8

const segmentName = /^[\da-f]{16}-[\da-f]{16}\.wal$/

/** Reads the log of one etcd, and the next time only what was written since. */
export class RaftLogReader {
  readonly #folder: string
  /** Logs that begin with each of the segments that count: the first is the one that is told. */
  #logs: RaftLog[] = []
  /** The newest segment, and where the next record begins there. */
  #segment = ''
  #place: RecordPosition = start
  #last: Promise<RaftLog | null> = Promise.resolve(null)

  constructor(etcdFolder: string) {
    this.#folder = walFolder(etcdFolder)
  }

  /** Null when the folder has no log. What is returned goes on with the next reading. */
  read(): Promise<RaftLog | null> {
    const next = () => this.#goOn()
    this.#last = this.#last.then(next, next)
    return this.#last
  }

  /** The position after the last complete record that was read. */
  get tail(): RecordPosition & { file: string } {
    const { end, crc } = this.#place
    return { file: join(this.#folder, this.#segment), end, crc }
  }

  async #goOn(): Promise<RaftLog | null> {
    const names = await readdir(this.#folder).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return []
      throw error
    })
    const segments = names
      .filter((name) => segmentName.test(name))
      .sort()
      .slice(-readSegments)
    const known = segments.indexOf(this.#segment)
    if (known < 0) this.#logs = []
    for (const name of segments.slice(Math.max(0, known))) {
      if (known < 0 || name !== this.#segment) this.#begin(name)
      const file = await open(join(this.#folder, name))
      try {
        for await (const record of recordsOf(file, this.#place)) {
          for (const log of this.#logs) take(log, record)
          this.#place = record
        }
      } finally {
        await file.close()
      }
    }
    const [log] = this.#logs
    return log === undefined || log.memberId === '' ? null : log
  }

  #begin(segment: string): void {
    this.#segment = segment
    this.#place = start
    const vote = { term: 0, memberId: 0n }
    this.#logs.push({ memberId: '', index: 0, term: 0, commit: 0, vote, terms: [], sums: [] })
    if (this.#logs.length > readSegments) this.#logs.shift()
  }
}

/** Behind a record. */
interface RecordPosition {
  end: number
  /** Of the data of this record and all before it. */
  crc: number
}

const start: RecordPosition = { end: 0, crc: 0 }

interface LogRecord extends RecordPosition {
  kind: number
  data: Buffer
}

function take(log: RaftLog, { kind, data }: LogRecord): void {
  const { fields, end } = numbersOf(data)
  const field = (no: number) => Number(fields.get(no) ?? 0n)
  if (kind === kinds.metadata) log.memberId = String(fields.get(1) ?? '')
  else if (kind === kinds.state) {
    log.vote = { term: field(1), memberId: fields.get(2) ?? 0n }
    log.commit = field(3)
  } else if (kind === kinds.entry) place(log, field(3), field(2), data.subarray(end))
  // One that was received from the leader goes further than the entries before it; the others repeat what is there.
  else if (kind === kinds.snapshot && field(1) > log.index) place(log, field(1), field(2), null)
}

/** An entry replaces those at its place and behind, which never were on a majority. */
function place(log: RaftLog, index: number, term: number, data: Buffer | null): void {
  if (data === null) {
    // Between the last entry and a received snapshot, terms may have begun that this log never saw.
    log.sums = []
    log.terms = []
  } else {
    const replaced = log.index + 1 - index
    // Nothing is known of what is before the first one.
    log.sums.length = replaced < 0 ? 0 : Math.max(0, log.sums.length - replaced)
    log.sums.push(crc32(data))
  }
  while (log.terms.length > 0 && (log.terms.at(-1)?.[0] ?? 0) >= index) log.terms.pop()
  if (log.terms.at(-1)?.[1] !== term) log.terms.push([index, term])
  log.index = index
  log.term = term
}

/**
 * Up to the first record that is not there as a whole: the file is as long as a full one from the start, filled with zeros. etcd
 * writes in pages, and a page may end within a record, whose rest is zeros until the next one is written.
 */
async function* recordsOf(file: FileHandle, from: RecordPosition): AsyncGenerator<LogRecord> {
  let last: LogRecord | null = null
  let crcBefore = from.crc
  for await (const record of framesOf(file, from.end)) {
    if (last !== null) {
      yield last
      crcBefore = last.crc
    }
    last = record
  }
  // The others are whole, because something follows them.
  if (last !== null && crc32c(last.data, crcBefore) === last.crc) yield last
}

async function* framesOf(file: FileHandle, from: number): AsyncGenerator<LogRecord> {
  let window = Buffer.alloc(0)
  let begin = 0
  const at = async (position: number, bytes: number): Promise<Buffer> => {
    if (position + bytes > begin + window.length) {
      const length = Math.max(windowBytes, bytes)
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position)
      window = buffer.subarray(0, bytesRead)
      begin = position
    }
    return window.subarray(position - begin, position - begin + bytes)
  }
  for (let position = from; ;) {
    const frame = await at(position, frameBytes)
    if (frame.length < frameBytes) return
    const bytes = frame.readUIntLE(0, 6)
    if (bytes === 0 || bytes > maxRecordBytes) return
    // The highest bit says that there is padding, the lowest three how much.
    const last = frame[7] as number
    const padding = last >= 0x80 ? last & 7 : 0
    const body = await at(position + frameBytes, bytes)
    const record = body.length < bytes ? null : parseRecord(body)
    if (record === null) return
    position += frameBytes + bytes + padding
    yield { ...record, end: position }
  }
}

/** Null for what cannot be a record. */
function parseRecord(body: Buffer): Omit<LogRecord, 'end'> | null {
  const { fields, end } = numbersOf(body)
  const kind = Number(fields.get(1) ?? 0n)
  if (kind === 0) return null
  // The data is the first field that is no number: its tag, its length, itself.
  const length = varint(body, end + 1)
  return { kind, crc: Number(fields.get(2) ?? 0n), data: body.subarray(length?.end ?? body.length) }
}

/** By the last byte of the sum so far and the next one of the data. */
const castagnoli = Uint32Array.from({ length: 256 }, (_, byte) => {
  let sum = byte
  for (let bit = 0; bit < 8; bit += 1) sum = (sum >>> 1) ^ (sum & 1 ? 0x82f63b78 : 0)
  return sum
})

/** CRC-32C (RFC 3720, appendix B.4), which node:zlib lacks. @param before the sum of what comes before `data` */
export function crc32c(data: Uint8Array, before = 0): number {
  let sum = ~before
  for (const byte of data) sum = (sum >>> 8) ^ (castagnoli[(sum ^ byte) & 0xff] as number)
  return ~sum >>> 0
}

/** The fields at the beginning that are numbers (wire type 0). */
function numbersOf(bytes: Buffer): { fields: Map<number, bigint>; end: number } {
  const fields = new Map<number, bigint>()
  let end = 0
  while (end < bytes.length && ((bytes[end] as number) & 7) === 0) {
    const number = varint(bytes, end + 1)
    if (number === null) break
    fields.set((bytes[end] as number) >> 3, number.value)
    end = number.end
  }
  return { fields, end }
}

function varint(bytes: Buffer, from: number): { value: bigint; end: number } | null {
  let value = 0n
  for (let at = from, shift = 0n; at < bytes.length; at += 1, shift += 7n) {
    const byte = bytes[at] as number
    value |= BigInt(byte & 0x7f) << shift
    if (byte < 0x80) return { value, end: at + 1 }
  }
  return null
}
