/**
 * Rebuilds a HEIC, HEIF or AVIF file. Its `meta` and `moov` boxes hold offsets into the file, so nothing can simply be cut out:
 *
 * 1. Select the items and tracks that draw the images.
 * 2. Copy the bytes that these point to into a new `mdat` box.
 * 3. Write `meta` and `moov` again, with the new offsets.
 */
import { box, demandBox, findBox, fullBox, handlerBox, readBoxes } from './boxes.ts'
import { concat, demand, type Part, Reader, uint, type Writer } from './bytes.ts'
import { type Item, selectItems } from './heif-items.ts'
import { selectAnimation } from './heif-tracks.ts'
import { KeptRanges, type Range } from './kept-ranges.ts'

const animationBrands = ['avis', 'msf1']
const brandsMax = 256

export function cleanHeif(file: Uint8Array, out: Writer): void {
  const boxes = readBoxes(file, { allowsTrailer: true })
  const meta = readBoxes(findBox(boxes, 'meta')?.subarray(4) ?? new Uint8Array())
  const still = findBox(meta, 'pitm') ? selectItems(meta) : null
  const moov = findBox(boxes, 'moov')
  const animation = moov ? selectAnimation(moov) : null
  const items = still?.items ?? []

  const ftyp = new Reader(demandBox(boxes, 'ftyp'))
  const [major, minor] = [ftyp.text(4), ftyp.take(4)]
  // The brand `tmap` promises a gain map, and decoders reject a file that has none.
  const brands = Array.from({ length: Math.min(ftyp.left >> 2, brandsMax) }, () => ftyp.text(4)).filter(
    (brand) => brand !== 'tmap' || items.some(({ type }) => type === 'tmap'),
  )
  const isAnimated = [major, ...brands].some((brand) => animationBrands.includes(brand))
  demand(animation || (still && !isAnimated), 'The file has no image that can be read.')

  const extents = (isInline: boolean) =>
    items.filter((item) => item.isInline === isInline).flatMap((item) => item.extents)
  const data = new KeptRanges(file, [...extents(false), ...(animation?.chunks ?? [])])
  const inline = new KeptRanges(findBox(meta, 'idat') ?? new Uint8Array(), extents(true))
  const header = (dataAt: number) => {
    const offsetOf = (range: Range) => dataAt + data.offsetOf(range)
    return concat(
      box('ftyp', major, minor, brands),
      still ? metaBox(still.primary, items, inline, offsetOf) : [],
      animation?.write(offsetOf) ?? [],
      uint(
        data.parts.reduce((sum, { length }) => sum + length, 8),
        4,
      ),
      'mdat',
    )
  }
  // Offsets have a fixed width, so the header's length does not depend on them.
  out.write(header(header(0).length))
  for (const part of data.parts) out.write(part)
}

function metaBox(
  primary: Item,
  items: Item[],
  inline: KeptRanges,
  offsetOf: (range: Range) => number,
): Uint8Array {
  // Renumbered, every ID fits into the 16 bits that all decoders support.
  const ids = new Map(items.map((item, index) => [item, uint(index + 1, 2)]))
  const idOf = (item: Item) => ids.get(item) ?? []
  const count = uint(items.length, 2)
  const infos = items.map((item) =>
    box('infe', uint(2, 1), uint(Number(item.isHidden), 3), idOf(item), uint(0, 2), item.type, '\0'),
  )
  const locations = items.map((item) => [
    [idOf(item), uint(Number(item.isInline), 2), uint(0, 2), uint(item.extents.length, 2)],
    item.extents.map((range) => [
      uint(item.isInline ? inline.offsetOf(range) : offsetOf(range), 4),
      uint(range.length, 4),
    ]),
  ])
  const references = items.flatMap((item) =>
    item.references.map(({ type, to }) => box(type, idOf(item), uint(to.length, 2), to.map(idOf))),
  )
  return fullBox(
    'meta',
    0,
    handlerBox('pict'),
    fullBox('pitm', 0, idOf(primary)),
    // Offsets and lengths have 4 bytes each.
    fullBox('iloc', 1, uint(0x4400, 2), count, locations),
    fullBox('iinf', 0, count, infos),
    references.length > 0 ? fullBox('iref', 0, references) : [],
    propertiesBox(items, idOf),
    inline.parts.length > 0 ? box('idat', inline.parts) : [],
  )
}

function propertiesBox(items: Item[], idOf: (item: Item) => Part): Uint8Array {
  const used = [...new Set(items.flatMap(({ properties }) => properties.map((property) => property.box)))]
  const indexes = new Map(used.map((property, index) => [property, index + 1]))
  const [flags, size, essentialBit] = used.length < 0x80 ? [0, 1, 0x80] : [1, 2, 0x8000]
  const associations = items.map((item) => [
    [idOf(item), uint(item.properties.length, 1)],
    item.properties.map((each) =>
      uint((indexes.get(each.box) ?? 0) + (each.isEssential ? essentialBit : 0), size),
    ),
  ])
  const properties = used.map(({ type, content }) => box(type, content))
  return box(
    'iprp',
    box('ipco', properties),
    box('ipma', uint(flags, 4), uint(items.length, 4), associations),
  )
}
