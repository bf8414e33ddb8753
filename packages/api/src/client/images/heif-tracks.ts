/** Reduces the `moov` box of an animated AVIF or HEIF file to the tracks that hold its frames (ISO/IEC 14496-12, section 8). */
import {
  type Box,
  box,
  demandBox,
  findBox,
  fullBox,
  handlerBox,
  readBoxes,
  readFullBox,
  readList,
} from './boxes.ts'
import { concat, demand, latin1, Reader, uint } from './bytes.ts'
import { allowedProperties, isAlpha } from './heif-items.ts'
import type { Range } from './kept-ranges.ts'

/** Timing, sizes and dependencies of the frames. */
const sampleTables = ['stts', 'ctts', 'cslg', 'stsc', 'stsz', 'stss', 'sdtp', 'sgpd', 'sbgp']
const codecs = ['av01', 'hvc1', 'hev1', 'avc1']
/** A visual sample entry has these fields before its boxes, and the encoder's name among them. */
const [sampleEntryBytes, encoderNameAt, encoderNameBytes] = [78, 42, 32]
/** An animation needs 2 tracks, for colour and transparency. */
const tracksMax = 16

export interface Animation {
  chunks: Range[]
  /** @param offsetOf the position of a chunk in the new file */
  write: (offsetOf: (chunk: Range) => number) => Uint8Array
}

/** Null: the box holds only other tracks, such as a motion photo's video and sound. */
export function selectAnimation(moov: Uint8Array): Animation | null {
  const boxes = readBoxes(moov)
  const traks = boxes.filter(({ type }) => type === 'trak')
  demand(traks.length <= tracksMax, 'The file has too many tracks.')
  const tracks = traks.map(({ content }) => selectTrack(readBoxes(content))).filter((track) => !!track)
  if (tracks.length === 0) return null
  demand(findBox(boxes, 'mvex') === undefined, 'The animation is fragmented.')
  return {
    chunks: tracks.flatMap(({ chunks }) => chunks),
    write: (offsetOf) =>
      box(
        'moov',
        withoutTimes(boxes, 'mvhd'),
        tracks.map(({ write }) => write(offsetOf)),
      ),
  }
}

function selectTrack(trak: Box[]): Animation | null {
  const mdia = readBoxes(demandBox(trak, 'mdia'))
  const handler = latin1(demandBox(mdia, 'hdlr').subarray(8, 12))
  const references = children(trak, 'tref')
  if (!['pict', 'auxv'].includes(handler) || findBox(references, 'thmb')) return null
  const minf = children(mdia, 'minf')
  const stbl = children(minf, 'stbl')
  const entries = readBoxes(demandBox(stbl, 'stsd').subarray(8)).map(readSampleEntry)
  if (entries.some(({ auxiliaryType }) => auxiliaryType && !isAlpha(auxiliaryType))) return null
  const chunks = readChunks(stbl)
  const stsd = fullBox(
    'stsd',
    0,
    uint(entries.length, 4),
    entries.map(({ cleaned }) => cleaned),
  )
  // The flag says that the frames are in this file.
  const dinf = box('dinf', fullBox('dref', 0, uint(1, 4), box('url ', uint(1, 4))))
  const write: Animation['write'] = (offsetOf) => {
    const offsets = chunks.map((chunk) => uint(offsetOf(chunk), 4))
    const tables = [stsd, copies(stbl, sampleTables), fullBox('stco', 0, uint(chunks.length, 4), offsets)]
    const media = box('minf', copies(minf, ['vmhd']), dinf, box('stbl', tables))
    return box(
      'trak',
      withoutTimes(trak, 'tkhd'),
      container('tref', copies(references, ['auxl', 'prem'])),
      container('edts', copies(children(trak, 'edts'), ['elst'])),
      box('mdia', withoutTimes(mdia, 'mdhd'), handlerBox(handler), media),
    )
  }
  return { chunks, write }
}

function readSampleEntry({ type, content }: Box): {
  cleaned: Uint8Array
  auxiliaryType: Uint8Array | undefined
} {
  demand(codecs.includes(type), 'The animation has an unknown codec.')
  const reader = new Reader(content)
  const fields = concat(reader.take(sampleEntryBytes)).fill(
    0,
    encoderNameAt,
    encoderNameAt + encoderNameBytes,
  )
  const boxes = readBoxes(reader.rest())
  return {
    cleaned: box(type, fields, copies(boxes, [...allowedProperties])),
    auxiliaryType: findBox(boxes, 'auxi'),
  }
}

/** A chunk is a run of frames. `stco` has its offset, `stsc` its number of frames, and `stsz` their sizes. */
function readChunks(stbl: Box[]): Range[] {
  const co64 = findBox(stbl, 'co64')
  const offsets = readFullBox(co64 ?? demandBox(stbl, 'stco')).reader
  const stsc = readFullBox(demandBox(stbl, 'stsc')).reader
  const runs = readList(stsc.uint(4), () => {
    const [firstChunk, frames] = [stsc.uint(4), stsc.uint(4)]
    stsc.skip(4)
    return [firstChunk, frames] as const
  })
  const framesFrom = new Map(runs)
  const sizes = readFullBox(demandBox(stbl, 'stsz')).reader
  const commonSize = sizes.uint(4)
  sizes.skip(4)
  let [chunk, frames] = [0, 0]
  return readList(offsets.uint(4), () => {
    chunk += 1
    frames = framesFrom.get(chunk) ?? frames
    let length = frames * commonSize
    if (commonSize === 0) for (let left = frames; left > 0; left -= 1) length += sizes.uint(4)
    return { start: offsets.uint(co64 ? 8 : 4), length }
  })
}

/** Each header box begins with the times of creation and modification. */
function withoutTimes(boxes: Box[], type: string): Uint8Array {
  const content = concat(demandBox(boxes, type))
  return box(type, content.fill(0, 4, content[0] === 1 ? 20 : 12))
}

const children = (boxes: Box[], type: string) => readBoxes(findBox(boxes, type) ?? new Uint8Array())

const copies = (boxes: Box[], types: string[]) =>
  boxes.filter(({ type }) => types.includes(type)).map(({ type, content }) => box(type, content))

const container = (type: string, boxes: Uint8Array[]) => (boxes.length === 0 ? [] : box(type, boxes))
