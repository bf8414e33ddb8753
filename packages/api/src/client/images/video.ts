/** Finds the location that phones and cameras record in an MP4 or QuickTime file. Videos are never changed. */
import { boxHeaderBytesMax, readBoxHeader } from './boxes.ts'
import { latin1, Reader } from './bytes.ts'
import type { Source } from './format.ts'

/** QuickTime's and 3GPP's boxes, Apple's key, XMP, and the GPS tracks of action cameras and dashcams. */
const locations = /\xa9xyz|loci|location\.ISO6709|GPSLatitude|gpmd|camm|gps /
const metadataBoxes = ['moov', 'meta', 'udta', 'uuid']
/** The index of a video of 10 hours has about 30 MB. */
const metadataBytesMax = 64 * 1024 ** 2
/** A fragmented video has its metadata before its thousands of fragments. */
const boxesMax = 64

export async function mayHaveLocation(source: Source): Promise<boolean> {
  let budget = metadataBytesMax
  for (let [at, left] = [0, boxesMax]; at + boxHeaderBytesMax <= source.size && left > 0; left -= 1) {
    const reader = new Reader(await source.read(at, at + boxHeaderBytesMax))
    const { type, contentBytes } = readBoxHeader(reader, source.size - at)
    if (contentBytes < 0) break
    const start = at + reader.at
    at = Math.min(start + contentBytes, source.size)
    if (!metadataBoxes.includes(type)) continue
    budget -= at - start
    if (budget < 0 || locations.test(latin1(await source.read(start, at)))) return true
  }
  return false
}
