/** A PNG file is a signature and a sequence of chunks: length, type, data and CRC (PNG Specification, third edition, section 5). */
import { concat, demand, Reader, uint, type Writer } from './bytes.ts'
import { orientationOnly } from './exif.ts'

const allowed = new Set([
  ...['IHDR', 'PLTE', 'IDAT', 'tRNS', 'bKGD', 'pHYs'],
  ...['cHRM', 'gAMA', 'iCCP', 'sBIT', 'sRGB', 'cICP', 'mDCV', 'cLLI'],
  ...['acTL', 'fcTL', 'fdAT'],
])

export function cleanPng(file: Uint8Array, out: Writer): void {
  const reader = new Reader(file)
  out.write(reader.take(8))
  let hasExif = false
  for (;;) {
    const start = reader.at
    const length = reader.uint(4)
    const type = reader.text(4)
    const data = reader.take(length)
    reader.skip(4)
    if (type === 'IEND') break
    if (allowed.has(type)) out.write(reader.since(start))
    // A capital first letter marks a chunk that decoders need.
    else demand(/^[a-z][A-Za-z]{3}$/.test(type), 'The file has an unknown critical chunk.')
    if (type === 'eXIf' && !hasExif) {
      hasExif = true
      const exif = orientationOnly(data)
      if (exif !== null) out.write(chunk(type, exif))
    }
  }
  out.write(chunk('IEND', ''))
}

function chunk(type: string, data: Uint8Array | string): Uint8Array {
  const body = concat(type, data)
  return concat(uint(data.length, 4), body, uint(crc32(body), 4))
}

/** Browsers have no CRC function. */
function crc32(bytes: Uint8Array): number {
  let crc = ~0
  for (const byte of bytes) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0)
  }
  return ~crc >>> 0
}
