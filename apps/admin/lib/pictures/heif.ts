/**
 * Blanks in a HEIC or AVIF picture where it was taken. The file is a tree of boxes (ISO/IEC 14496-12): a length, a name of four letters and
 * the content. The box `meta` lists items, and where the bytes of each lie. Exif and XMP are items; how the picture is turned is not in them.
 * Their bytes become zeros: nothing moves, so all other addresses stay right.
 */
import { tellsPlace, text, tiffFacts, viewOf } from '@holdfast/api/client/photo-place'

interface Item {
  kind: 'exif' | 'xmp'
  parts: Uint8Array[]
}

/** @returns the picture without its place; null: it says no place, or cannot be read */
export function withoutPlaceInHeif(picture: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer>[] | null {
  const blanked = picture.slice()
  try {
    const items = itemsOf(blanked)
    if (!items.some(hasPlace)) return null
    for (const part of items.flatMap(({ parts }) => parts)) part.fill(0)
    return [blanked]
  } catch (error) {
    // It ends before it should.
    if (error instanceof RangeError) return null
    throw error
  }
}

function hasPlace({ kind, parts }: Item): boolean {
  const bytes = Uint8Array.from(parts.flatMap((part) => [...part]))
  // Before the TIFF file stands how many bytes lie between.
  return kind === 'xmp'
    ? tellsPlace(bytes)
    : tiffFacts(bytes.subarray(4 + viewOf(bytes).getUint32(0))).hasPlace
}

function itemsOf(picture: Uint8Array): Item[] {
  if (text(picture.subarray(4), 4) !== 'ftyp') return []
  const meta = [...boxes(picture)].find(({ name }) => name === 'meta')
  if (meta === undefined) return []
  const inner = new Map([...boxes(meta.content.subarray(4))].map(({ name, content }) => [name, content]))
  const [infos, locations] = [inner.get('iinf'), inner.get('iloc')]
  if (infos === undefined || locations === undefined) return []
  const kinds = kindsOf(infos)
  return [...extentsOf(locations)].flatMap(({ id, isInside, extents }) => {
    const kind = kinds.get(id)
    const source = isInside ? inner.get('idat') : picture
    if (kind === undefined || source === undefined) return []
    return [{ kind, parts: extents.map(([start, length]) => source.subarray(start, start + length)) }]
  })
}

function* boxes(bytes: Uint8Array): Generator<{ name: string; content: Uint8Array }> {
  const view = viewOf(bytes)
  for (let at = 0; at + 8 <= bytes.length;) {
    const short = view.getUint32(at)
    const header = short === 1 ? 16 : 8
    const length = short === 1 ? Number(view.getBigUint64(at + 8)) : short || bytes.length - at
    if (length < header) return
    yield { name: text(bytes.subarray(at + 4), 4), content: bytes.subarray(at + header, at + length) }
    at += length
  }
}

/** By the id of an item, for those that tell something about the picture. */
function kindsOf(infos: Uint8Array): Map<number, Item['kind']> {
  const kinds = new Map<number, Item['kind']>()
  for (const { content } of boxes(infos.subarray(infos[0] === 0 ? 6 : 8))) {
    const fields = new Fields(content)
    const version = fields.next(4) >>> 24
    const id = fields.next(version === 2 ? 2 : 4)
    fields.next(2)
    const kind = text(content.subarray(fields.at), 4)
    if (kind === 'Exif') kinds.set(id, 'exif')
    if (kind === 'mime' && text(content).includes('application/rdf+xml')) kinds.set(id, 'xmp')
  }
  return kinds
}

function* extentsOf(locations: Uint8Array) {
  const fields = new Fields(locations)
  const version = fields.next(4) >>> 24
  const sizes = fields.next(2)
  const [offsetBytes, lengthBytes, baseBytes] = [sizes >> 12, (sizes >> 8) & 15, (sizes >> 4) & 15]
  const indexBytes = version === 0 ? 0 : sizes & 15
  const idBytes = version < 2 ? 2 : 4
  for (let left = fields.next(idBytes); left > 0; left--) {
    const id = fields.next(idBytes)
    const isInside = version > 0 && (fields.next(2) & 15) === 1
    fields.next(2)
    const base = fields.next(baseBytes)
    const extents: [start: number, length: number][] = []
    for (let more = fields.next(2); more > 0; more--) {
      fields.next(indexBytes)
      extents.push([base + fields.next(offsetBytes), fields.next(lengthBytes)])
    }
    yield { id, isInside, extents }
  }
}

/** Numbers one after the other, big endian. */
class Fields {
  at = 0
  private readonly view: DataView

  constructor(bytes: Uint8Array) {
    this.view = viewOf(bytes)
  }

  /** @throws RangeError behind the end */
  next(bytes: number): number {
    const { at, view } = this
    this.at += bytes
    if (bytes === 0) return 0
    if (bytes === 2) return view.getUint16(at)
    return bytes === 4 ? view.getUint32(at) : Number(view.getBigUint64(at))
  }
}
