/** What pictures of any format say of the place where they were taken: in Exif, which is a TIFF file, or in XMP, which is text. */

/** Tags of TIFF 6.0 and Exif 2.32. */
const [orientationTag, placeTag] = [0x0112, 0x8825]
const [headerBytes, entryBytes] = [8, 12]

/** What stands in the first directory. */
export function tiffFacts(tiff: Uint8Array): { hasPlace: boolean; orientation: number | null } {
  const view = viewOf(tiff)
  const facts = { hasPlace: false, orientation: null as number | null }
  if (tiff.length < headerBytes) return facts
  const isLittle = text(tiff, 2) === 'II'
  const directory = view.getUint32(4, isLittle)
  if (directory + 2 > tiff.length) return facts
  const count = view.getUint16(directory, isLittle)
  for (let at = directory + 2; at < directory + 2 + count * entryBytes; at += entryBytes) {
    if (at + entryBytes > tiff.length) break
    const tag = view.getUint16(at, isLittle)
    if (tag === placeTag) facts.hasPlace = true
    if (tag === orientationTag) facts.orientation = view.getUint16(at + 8, isLittle)
  }
  return facts
}

/** Whether XMP names a latitude or a longitude. */
export const tellsPlace = (xmp: Uint8Array) => text(xmp).includes('GPSL')

/** Whether bytes of an image of any format contain Exif or XMP with a location. It searches instead of parsing, so it suits warnings only. */
export function mayTellPlace(bytes: Uint8Array): boolean {
  const letters = text(bytes)
  if (letters.includes('GPSLatitude')) return true
  return ['MM\0*', 'II*\0'].some((header) => {
    for (let at = letters.indexOf(header); at >= 0; at = letters.indexOf(header, at + 1))
      if (tiffFacts(bytes.subarray(at)).hasPlace) return true
    return false
  })
}

/** Exif with only an orientation, as a TIFF file. */
export function orientationTiff(orientation: number): Uint8Array<ArrayBuffer> {
  const header = [0x4d, 0x4d, 0, 42, 0, 0, 0, 8]
  const entry = [0x01, 0x12, 0, 3, 0, 0, 0, 1, orientation >> 8, orientation & 0xff, 0, 0]
  return Uint8Array.from([...header, 0, 1, ...entry, 0, 0, 0, 0])
}

export const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array) =>
  new DataView(buffer, byteOffset, byteLength)

/** Bytes as signs of Latin-1, as far as they are needed. */
export const text = (bytes: Uint8Array, length = bytes.length) =>
  new TextDecoder('latin1').decode(bytes.subarray(0, length))
