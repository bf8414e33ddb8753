/** Tells a file's format from its first bytes. Names and declared types are often wrong, and a renamed photo keeps its location. */

/** Bytes that are read on demand, so that a large file is never held in memory. */
export interface Source {
  size: number
  /** Resolves with fewer bytes at the end of the file. */
  read(start: number, end: number): Promise<Uint8Array>
}

export const blobSource = (blob: Blob): Source => ({
  size: blob.size,
  read: async (start, end) => new Uint8Array(await blob.slice(start, end).arrayBuffer()),
})

/** `other`: an image format that can hold metadata, and has no cleaner. `mp4` includes QuickTime. */
export type Format = 'jpeg' | 'png' | 'gif' | 'webp' | 'heif' | 'svg' | 'mp4' | 'other'

/** An SVG file's comments and document type come before its first element. */
const headBytes = 64 * 1024

/** Patterns over the first bytes in hexadecimal. The first match counts. */
const signatures: [Format, RegExp][] = [
  ['jpeg', /^ffd8ff/],
  ['png', /^89504e470d0a1a0a/],
  ['gif', /^474946383[79]61/],
  ['webp', /^52494646.{8}57454250/],
  // TIFF and BigTIFF, which DNG and most raw formats are, and the variants of Olympus, Panasonic, Canon and JPEG XR.
  ['other', /^(4949(2a00|2b00|524f|5253|5500|1a00|bc0[01])|4d4d(002a|002b|4f52))/],
  // The raw formats of Fujifilm, Sigma, Minolta and Canon (CR3).
  ['other', /^(46554a4946494c4d434344|464f5662|004d524d|.{8}6674797063727820)/],
  // JPEG XL's container, JPEG 2000, Photoshop, GIMP and OpenEXR.
  ['other', /^(0000000c(4a584c20|6a502020)|ff4fff51|38425053000|67696d7020786366|762f3101)/],
  // A first box of type ftyp, moov, wide or mdat.
  ['mp4', /^(00.{6}(66747970|6d6f6f76|77696465)|.{8}6d646174)/],
]

/** Null: the file is no image, or its format has no place for metadata, as with BMP. */
export async function formatOf(source: Source): Promise<Format | null> {
  const head = await source.read(0, headBytes)
  const hex = Array.from(head.subarray(0, 16), (byte) => byte.toString(16).padStart(2, '0')).join('')
  const format = signatures.find(([, signature]) => signature.test(hex))?.[0]
  if (format === 'mp4') {
    const brands = new TextDecoder().decode(
      head.subarray(8, new DataView(head.buffer, head.byteOffset).getUint32(0)),
    )
    return /mif\d|msf1|miaf|hei[cxms]|hev[cx]|avi[fs]/.test(brands) && hex.startsWith('66747970', 8)
      ? 'heif'
      : 'mp4'
  }
  if (format !== undefined) return format
  const markup = markupOf(head).replace(/<!--.*?(-->|$)/gs, '')
  return /^\W*</.test(markup) && /^<(\w+:)?svg$/.test(/<\w[\w:]*/.exec(markup)?.[0] ?? '') ? 'svg' : null
}

/** The ASCII characters of a text in UTF-8 or UTF-16. */
export const markupOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes).replaceAll('\0', '')
