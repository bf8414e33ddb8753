/** HEIF, AVIF and MP4 files are trees of boxes: length, type and content (ISO/IEC 14496-12, section 4.2). */
import { concat, demand, type Part, Reader, uint } from './bytes.ts'

/** The limit on the length of any list. An image of 200 megapixels has about 800 tiles. */
export const entriesMax = 65_535
export const boxHeaderBytesMax = 16

export interface Box {
  type: string
  content: Uint8Array
}

/** @param available the number of bytes from the start of the box to the end of its parent */
export function readBoxHeader(reader: Reader, available: number): { type: string; contentBytes: number } {
  const start = reader.at
  const short = reader.uint(4)
  const type = reader.text(4)
  const length = short === 1 ? reader.uint(8) : short || available
  return { type, contentBytes: length - (reader.at - start) }
}

/** @param allowsTrailer stops at bytes that are no box, which some cameras append to the file */
export function readBoxes(bytes: Uint8Array, { allowsTrailer = false } = {}): Box[] {
  const reader = new Reader(bytes)
  const boxes: Box[] = []
  while (reader.left >= 8) {
    demand(boxes.length < entriesMax, 'The file has too many boxes.')
    const { type, contentBytes } = readBoxHeader(reader, reader.left)
    if (allowsTrailer && (contentBytes < 0 || contentBytes > reader.left)) break
    boxes.push({ type, content: reader.take(contentBytes) })
  }
  return boxes
}

export const findBox = (boxes: Box[], type: string): Uint8Array | undefined =>
  boxes.find((each) => each.type === type)?.content

export function demandBox(boxes: Box[], type: string): Uint8Array {
  const content = findBox(boxes, type)
  demand(content, `The file has no ${type} box.`)
  return content
}

/** The content of a "full box" begins with a version and flags. */
export function readFullBox(content: Uint8Array): { version: number; flags: number; reader: Reader } {
  const reader = new Reader(content)
  return { version: reader.uint(1), flags: reader.uint(3), reader }
}

export function readList<T>(count: number, read: () => T): T[] {
  demand(count <= entriesMax, 'The file has too many entries.')
  return Array.from({ length: count }, read)
}

export function box(type: string, ...content: Part[]): Uint8Array {
  const bytes = concat(content)
  return concat(uint(8 + bytes.length, 4), type, bytes)
}

export const fullBox = (type: string, version: number, ...content: Part[]): Uint8Array =>
  box(type, uint(version, 1), uint(0, 3), content)

/** A handler box without the name of the program that wrote it. */
export const handlerBox = (handler: string): Uint8Array =>
  fullBox('hdlr', 0, uint(0, 4), handler, new Uint8Array(13))
