/** Exif is a TIFF file (TIFF 6.0, section 2). Of its tags, only the orientation affects how an image is drawn. */
import { concat, Reader, startsWith, UncleanableError, uint } from './bytes.ts'

/** Required in JPEG. Some programs also write it in other formats. */
export const exifPrefix = 'Exif\0\0'
const [orientationTag, shortType, entryBytes] = [0x0112, 3, 12]

/** New Exif data that holds only the orientation of `exif`. Null: the image is upright. */
export function orientationOnly(exif: Uint8Array): Uint8Array | null {
  const orientation = orientationOf(exif.subarray(startsWith(exif, exifPrefix) ? exifPrefix.length : 0))
  if (orientation < 2 || orientation > 8) return null
  const entry = [uint(orientationTag, 2), uint(shortType, 2), uint(1, 4), uint(orientation, 2), uint(0, 2)]
  return concat('MM\0*', uint(8, 4), uint(1, 2), entry, uint(0, 4))
}

function orientationOf(tiff: Uint8Array): number {
  const reader = new Reader(tiff)
  try {
    const isLittleEndian = reader.text(4) === 'II*\0'
    reader.skip(reader.uint(4, isLittleEndian) - reader.at)
    for (let left = reader.uint(2, isLittleEndian); left > 0; left -= 1) {
      const entry = new Reader(reader.take(entryBytes))
      if (entry.uint(2, isLittleEndian) !== orientationTag) continue
      const size = entry.uint(2, isLittleEndian) === shortType ? 2 : 4
      entry.skip(4)
      return entry.uint(size, isLittleEndian)
    }
  } catch (error) {
    // Decoders ignore damaged Exif data, and draw the image upright.
    if (!(error instanceof UncleanableError)) throw error
  }
  return 1
}
