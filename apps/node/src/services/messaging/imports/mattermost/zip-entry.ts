/** Reads one entry of a ZIP archive by its position (PKWARE APPNOTE, section 4.3.7), without the central directory. */
import { createReadStream } from 'node:fs'
import { open } from 'node:fs/promises'
import { pipeline, Readable, Transform } from 'node:stream'
import { crc32, createInflateRaw } from 'node:zlib'

export interface ZipEntry {
  headerOffset: number
  compressedBytes: number
  bytes: number
  crc: number
  /** Null: encrypted, or neither stored nor deflated. */
  method: 'stored' | 'deflated' | null
}

const headerBytes = 30
const headerSignature = 0x04034b50
const chunkSize = 64 * 1024

/** The stream fails if the data does not have the entry's size and checksum. */
export async function openZipEntry(file: string, entry: ZipEntry): Promise<Readable> {
  const header = Buffer.alloc(headerBytes)
  {
    await using handle = await open(file)
    await handle.read(header, 0, headerBytes, entry.headerOffset)
  }
  if (header.readUInt32LE(0) !== headerSignature) throw new Error('an entry has no header')
  const start = entry.headerOffset + headerBytes + header.readUInt16LE(26) + header.readUInt16LE(28)
  const source =
    entry.compressedBytes === 0
      ? Readable.from([])
      : createReadStream(file, { start, end: start + entry.compressedBytes - 1 })
  const checked = checking(entry)
  const inflate = entry.method === 'deflated' ? [createInflateRaw({ chunkSize })] : []
  // An error destroys the last stream, where the consumer sees it.
  pipeline([source, ...inflate, checked], () => {})
  return checked
}

function checking(entry: ZipEntry): Transform {
  let [bytes, crc] = [0, 0]
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length
      crc = crc32(chunk, crc)
      if (bytes > entry.bytes) done(new Error('an entry is longer than its declared size'))
      else done(null, chunk)
    },
    flush(done) {
      done(bytes === entry.bytes && crc === entry.crc ? null : new Error('an entry has a wrong checksum'))
    },
  })
}
