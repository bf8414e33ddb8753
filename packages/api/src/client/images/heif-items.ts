/** Reads the items of a HEIF file's `meta` box, and selects those that draw its images (ISO/IEC 23008-12, sections 6 and 9). */
import { type Box, demandBox, entriesMax, findBox, readBoxes, readFullBox, readList } from './boxes.ts'
import { demand, latin1, Reader } from './bytes.ts'
import type { Range } from './kept-ranges.ts'

export interface Item {
  id: number
  type: string
  isHidden: boolean
  /** Whether the extents lie in the `idat` box rather than in the file. */
  isInline: boolean
  extents: Range[]
  properties: { box: Box; isEssential: boolean }[]
  references: { type: string; to: Item[] }[]
}

/** Coded images, and images derived from others. A `jpeg` item is not among them, because it can hold its own Exif data. */
const imageTypes = ['hvc1', 'av01', 'avc1', 'vvc1', 'grid', 'iovl', 'iden']
/** These combine an image with a second one for a higher dynamic range or bit depth. They are kept only as the primary item. */
const enhancedTypes = ['tmap', 'sato']
const metadataTypes = ['Exif', 'mime', 'uri ']
/** References from an image to the images that it is computed from. */
const inputReferences = ['dimg', 'pred', 'prem']

/** Decoder configuration, geometry, colour and layers. */
export const allowedProperties = new Set([
  ...['hvcC', 'av1C', 'avcC', 'vvcC', 'auxC', 'auxi', 'ccst'],
  ...['ispe', 'pasp', 'clap', 'irot', 'imir', 'iscl', 'rloc'],
  ...['pixi', 'colr', 'clli', 'mdcv', 'cclv', 'amve', 'reve', 'ndwt'],
  ...['a1op', 'a1lx', 'lsel'],
])

/** Whether the type of an auxiliary image is transparency, as opposed to a depth map, a gain map or a mask. */
export const isAlpha = (auxiliaryType: Uint8Array): boolean =>
  /urn:mpeg:(mpegB:cicp:systems:auxiliary:alpha|(hevc|avc):2015:auxid:1)\b/.test(
    latin1(auxiliaryType.subarray(0, 64)),
  )

/** The visible images with their tiles and transparency, reduced to the allowed properties and references. */
export function selectItems(meta: Box[]): { primary: Item; items: Item[] } {
  const byId = readItems(meta)
  const all = [...byId.values()]
  const pitm = readFullBox(demandBox(meta, 'pitm'))
  const primary = byId.get(pitm.reader.uint(pitm.version === 0 ? 2 : 4))
  demand(primary, 'The file has no primary image.')
  const targets = (item: Item, types: string[]) =>
    item.references.filter(({ type }) => types.includes(type)).flatMap(({ to }) => to)
  const inputs = new Set(all.flatMap((item) => targets(item, ['dimg'])))
  const standsAlone = (item: Item) =>
    !item.isHidden &&
    !inputs.has(item) &&
    ![...metadataTypes, ...enhancedTypes].includes(item.type) &&
    targets(item, ['thmb', 'auxl', 'cdsc']).length === 0
  const alphaPlanes = new Map<Item, Item>()
  for (const plane of all)
    if (plane.properties.some(({ box }) => box.type === 'auxC' && isAlpha(box.content)))
      for (const image of targets(plane, ['auxl'])) if (!alphaPlanes.has(image)) alphaPlanes.set(image, plane)
  const kept = new Set([primary, ...all.filter(standsAlone)])
  // Iterating a Set also visits the members added meanwhile.
  for (const item of kept) {
    demand([...imageTypes, ...enhancedTypes].includes(item.type), 'An image has an unknown type.')
    for (const input of targets(item, inputReferences)) kept.add(input)
    const plane = alphaPlanes.get(item)
    if (plane) kept.add(plane)
  }
  for (const item of kept) {
    const isNeeded = ({ box }: Item['properties'][number]) => allowedProperties.has(box.type)
    demand(
      item.properties.every((property) => isNeeded(property) || !property.isEssential),
      'An image needs an unknown property.',
    )
    item.properties = item.properties.filter(isNeeded)
    item.references = item.references
      .map(({ type, to }) => ({ type, to: to.filter((target) => kept.has(target)) }))
      .filter(({ type, to }) => to.length > 0 && (type === 'auxl' || inputReferences.includes(type)))
  }
  return { primary, items: all.filter((item) => kept.has(item)) }
}

function readItems(meta: Box[]): Map<number, Item> {
  const items = new Map<number, Item>()
  const iinf = readFullBox(demandBox(meta, 'iinf'))
  iinf.reader.skip(iinf.version === 0 ? 2 : 4)
  for (const { content } of readBoxes(iinf.reader.rest())) {
    const { version, flags, reader } = readFullBox(content)
    const id = reader.uint(version === 2 ? 2 : 4)
    demand(version >= 2 && reader.uint(2) === 0 && !items.has(id), 'An item is encrypted or damaged.')
    const [type, isHidden] = [reader.text(4), (flags & 1) === 1]
    items.set(id, { id, type, isHidden, isInline: false, extents: [], properties: [], references: [] })
  }
  readLocations(demandBox(meta, 'iloc'), items)
  readProperties(readBoxes(demandBox(meta, 'iprp')), items)
  const iref = findBox(meta, 'iref')
  if (iref) readReferences(iref, items)
  return items
}

function readLocations(iloc: Uint8Array, items: Map<number, Item>): void {
  const { version, reader } = readFullBox(iloc)
  const sizes = reader.uint(2)
  const [offsetBytes, lengthBytes, baseBytes] = [sizes >> 12, (sizes >> 8) & 15, (sizes >> 4) & 15]
  const [indexBytes, idBytes] = [version === 0 ? 0 : sizes & 15, version < 2 ? 2 : 4]
  let total = 0
  for (let left = reader.uint(idBytes); left > 0; left -= 1) {
    const item = items.get(reader.uint(idBytes))
    const method = version === 0 ? 0 : reader.uint(2) & 15
    demand(reader.uint(2) === 0 && method < 2, 'An item lies in another file or item.')
    const base = reader.uint(baseBytes)
    const extents = readList(reader.uint(2), () => {
      reader.skip(indexBytes)
      return { start: base + reader.uint(offsetBytes), length: reader.uint(lengthBytes) }
    })
    total += extents.length
    demand(total <= entriesMax, 'The file has too many extents.')
    if (item) Object.assign(item, { isInline: method === 1, extents })
  }
}

function readProperties(iprp: Box[], items: Map<number, Item>): void {
  const properties = readBoxes(demandBox(iprp, 'ipco'))
  for (const { content } of iprp.filter(({ type }) => type === 'ipma')) {
    const { version, flags, reader } = readFullBox(content)
    const [size, essentialBit] = flags & 1 ? [2, 0x8000] : [1, 0x80]
    for (let left = reader.uint(4); left > 0; left -= 1) {
      const item = items.get(reader.uint(version === 0 ? 2 : 4))
      const associations = readList(reader.uint(1), () => reader.uint(size))
      if (item === undefined) continue
      demand(item.properties.length === 0, 'An item has 2 lists of properties.')
      for (const association of associations) {
        // Indexes begin at 1, and 0 means no property.
        const box = properties[(association % essentialBit) - 1]
        if (box) item.properties.push({ box, isEssential: association >= essentialBit })
      }
    }
  }
}

function readReferences(iref: Uint8Array, items: Map<number, Item>): void {
  const { version, reader } = readFullBox(iref)
  const idBytes = version === 0 ? 2 : 4
  let total = 0
  for (const { type, content } of readBoxes(reader.rest())) {
    const fields = new Reader(content)
    const from = items.get(fields.uint(idBytes))
    const to = readList(fields.uint(2), () => items.get(fields.uint(idBytes))).filter((item) => !!item)
    total += to.length
    demand(total <= entriesMax, 'The file has too many references.')
    from?.references.push({ type, to })
  }
}
