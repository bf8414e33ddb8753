/**
 * Takes out of a photo where it was taken. A JPEG is a row of segments (ITU-T T.81, annex B). The place stands in Exif, and some programs
 * and cameras write it into XMP, notes of their own and pictures behind the end too. So of a photo with a place only what is needed to
 * draw it is kept, bit for bit: the picture, its colours, and how it is turned.
 */
import { orientationTiff, tellsPlace, text, tiffFacts, viewOf } from '@holdfast/api/client/photo-place'

interface Segment {
  marker: number
  start: number
  end: number
}

const soi = 0xffd8
const [eoi, sos, app0, app1, app2, app14, app15, comment] = [0xd9, 0xda, 0xe0, 0xe1, 0xe2, 0xee, 0xef, 0xfe]
const exifName = 'Exif\0\0'
const colourName = 'ICC_PROFILE\0'

/** @returns the photo without its place, in parts; null: it says no place, or is no JPEG that can be read */
export function withoutPlace(photo: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer>[] | null {
  const segments = [...segmentsOf(photo)]
  const last = segments.at(-1)
  if (last === undefined || (last.marker !== eoi && last.end < photo.length)) return null
  const bodies = segments
    .filter(({ marker }) => marker === app1)
    .map(({ start, end }) => photo.subarray(start + 4, end))
  const exif = bodies
    .filter((body) => text(body, exifName.length) === exifName)
    .map((body) => tiffFacts(body.subarray(exifName.length)))
  if (!exif.some(({ hasPlace }) => hasPlace) && !bodies.some(tellsPlace)) return null
  const turned = exif.find(({ orientation }) => orientation !== null)?.orientation ?? null
  const kept = segments.filter((segment) => isNeeded(photo, segment))
  return [
    photo.subarray(0, 2),
    ...(turned === null ? [] : [orientationSegment(turned)]),
    ...kept.map(({ start, end }) => photo.subarray(start, end)),
  ]
}

function* segmentsOf(photo: Uint8Array): Generator<Segment> {
  const view = viewOf(photo)
  if (photo.length < 4 || view.getUint16(0) !== soi) return
  for (let start = 2; start + 2 <= photo.length;) {
    // Any number of 0xff may stand before a marker.
    while (photo[start] === 0xff && photo[start + 1] === 0xff) start += 1
    const marker = photo[start + 1] ?? 0
    if (photo[start] !== 0xff) return
    if (marker === eoi) return yield { marker, start, end: start + 2 }
    if (start + 4 > photo.length) return
    let end = start + 2 + view.getUint16(start + 2)
    // Behind the head of a scan stands its data, up to the next marker.
    if (marker === sos) while (end < photo.length && isData(photo, end)) end = nextSign(photo, end + 1)
    yield { marker, start, end }
    start = end
  }
}

/** In a scan 0xff stands for itself before 0, and begins a mark for restarting before 0xd0 to 0xd7. */
function isData(photo: Uint8Array, at: number): boolean {
  const next = photo[at + 1] ?? 0
  return photo[at] !== 0xff || next === 0 || (next >= 0xd0 && next <= 0xd7)
}

function nextSign(photo: Uint8Array, from: number): number {
  const at = photo.indexOf(0xff, from)
  return at < 0 ? photo.length : at
}

function isNeeded(photo: Uint8Array, { marker, start }: Segment): boolean {
  // Colours stand in the profile, and in the segment of Adobe's programs.
  if (marker === app2) return text(photo.subarray(start + 4), colourName.length) === colourName
  return marker === app0 || marker === app14 || !((marker > app0 && marker <= app15) || marker === comment)
}

/** Exif that says how the picture is turned, and nothing else. */
function orientationSegment(orientation: number): Uint8Array<ArrayBuffer> {
  const name = [...exifName].map((sign) => sign.charCodeAt(0))
  const body = [...name, ...orientationTiff(orientation)]
  return Uint8Array.from([0xff, app1, 0, body.length + 2, ...body])
}
