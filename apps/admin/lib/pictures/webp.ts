/**
 * Takes out of a WebP picture where it was taken. The file is a row of chunks (RFC 9649, section 2.3): a name of four letters, a length, little
 * endian, and so many bytes, with one more after an odd number. Exif and XMP are chunks of their own, of which only the orientation is kept.
 */
import { orientationTiff, text, tiffFacts } from '@holdfast/api/client/photo-place'

const [headerBytes, chunkHeaderBytes] = [12, 8]
/** What the chunk `VP8X` says of the others, in its first byte. */
const [exifBit, xmpBit] = [0b1000, 0b0100]

/** @returns the picture without what is told about it, in parts; null: nothing is, or it is no WebP that can be read */
export function withoutAbout(picture: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer>[] | null {
  const view = new DataView(picture.buffer, picture.byteOffset, picture.byteLength)
  const name = (at: number) => String.fromCharCode(...picture.subarray(at, at + 4))
  if (picture.length < headerBytes || name(0) !== 'RIFF' || name(8) !== 'WEBP') return null
  const kept: Uint8Array<ArrayBuffer>[] = []
  let isClean = true
  let features: Uint8Array | null = null
  let orientation: number | null = null
  for (let at = headerBytes; at + chunkHeaderBytes <= picture.length;) {
    const length = view.getUint32(at + 4, true)
    const end = at + chunkHeaderBytes + length + (length % 2)
    const chunk = picture.slice(at, end)
    if (name(at) === 'VP8X') features = chunk.subarray(chunkHeaderBytes)
    if (name(at) === 'EXIF') orientation = orientationOf(chunk.subarray(chunkHeaderBytes))
    if (['EXIF', 'XMP '].includes(name(at))) isClean = false
    else kept.push(chunk)
    at = end
  }
  if (isClean) return null
  if (features !== null)
    features[0] = (features[0] ?? 0) & ~(orientation === null ? exifBit | xmpBit : xmpBit)
  if (orientation !== null) {
    const tiff = orientationTiff(orientation)
    kept.push(Uint8Array.from([...new TextEncoder().encode('EXIF'), tiff.length, 0, 0, 0, ...tiff]))
  }
  const header = picture.slice(0, headerBytes)
  const bytes = kept.reduce((sum, { length }) => sum + length, 4)
  new DataView(header.buffer).setUint32(4, bytes, true)
  return [header, ...kept]
}

/** Some programs keep JPEG's 6-byte prefix before the TIFF header. */
const orientationOf = (exif: Uint8Array) =>
  tiffFacts(exif.subarray(text(exif, 4) === 'Exif' ? 6 : 0)).orientation
