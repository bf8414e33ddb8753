/**
 * Takes out of a PNG picture where it was taken. Behind eight bytes the file is a row of chunks (RFC 2083 and its third edition): a length, a
 * name of four letters, so many bytes and a checksum. Exif has a chunk; XMP, and Exif as some programs write it, are texts.
 */
import { orientationTiff, tellsPlace, text, tiffFacts, viewOf } from '@holdfast/api/client/photo-place'

/** The first of the eight bytes is no letter. */
const signature = 'PNG\r\n\x1a\n'
const signatureBytes = 8
/** Length, name and checksum. */
const frameBytes = 12
const textChunks = ['tEXt', 'zTXt', 'iTXt']
/** With these words a text begins that holds Exif or XMP. */
const profile = /^(XML:com\.adobe\.xmp|Raw profile type (exif|APP1|xmp))\0/i

/** @returns the picture without its place, in parts; null: it says no place, or is no PNG */
export function withoutPlaceInPng(picture: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer>[] | null {
  if (text(picture.subarray(1), signature.length) !== signature) return null
  const view = viewOf(picture)
  const kept = [picture.subarray(0, signatureBytes)]
  let hasPlace = false
  for (let at = signatureBytes; at < picture.length;) {
    const end = at + frameBytes <= picture.length ? at + frameBytes + view.getUint32(at) : picture.length
    const name = text(picture.subarray(at + 4), 4)
    const body = picture.subarray(at + 8, end - 4)
    const isProfile = textChunks.includes(name) && profile.test(text(body, 80))
    if (name === 'eXIf') {
      const facts = tiffFacts(body)
      hasPlace ||= facts.hasPlace
      if (facts.orientation !== null) kept.push(exifChunk(orientationTiff(facts.orientation)))
    }
    // What is compressed or written in hexadecimal digits may hold a place: it counts as one.
    else if (isProfile) hasPlace ||= name === 'zTXt' || text(body, 3) === 'Raw' || tellsPlace(body)
    if (name !== 'eXIf' && !isProfile) kept.push(picture.subarray(at, end))
    at = end
  }
  return hasPlace ? kept : null
}

function exifChunk(tiff: Uint8Array): Uint8Array<ArrayBuffer> {
  const chunk = new Uint8Array(frameBytes + tiff.length)
  chunk.set([...new TextEncoder().encode('eXIf'), ...tiff], 4)
  viewOf(chunk).setUint32(0, tiff.length)
  viewOf(chunk).setUint32(chunk.length - 4, crc32(chunk.subarray(4, -4)))
  return chunk
}

/** RFC 2083, section 3.4. Browsers have no CRC function. */
function crc32(bytes: Uint8Array): number {
  let crc = ~0
  for (const byte of bytes) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0)
  }
  return ~crc >>> 0
}
