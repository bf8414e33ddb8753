/** A JPEG file is a sequence of marker segments (ITU-T T.81, annex B). Videos and further images follow its end marker. */
import { demand, Reader, startsWith, uint, type Writer } from './bytes.ts'
import { exifPrefix, orientationOnly } from './exif.ts'

const [eoi, sos, app0, app1, app2, app14, app15, comment] = [0xd9, 0xda, 0xe0, 0xe1, 0xe2, 0xee, 0xef, 0xfe]
/** JFIF's name, version and pixel density. The size of a thumbnail and its pixels follow. */
const jfifBytes = 12
/** Adobe's segment names the colour transform. */
const adobeBytes = 12

/** Frame and scan headers, coding and quantisation tables, the number of lines and the restart interval. */
const isCoding = (marker: number) => (marker >= 0xc0 && marker <= 0xcf) || (marker >= sos && marker <= 0xdd)
const isRestart = (marker: number) => marker >= 0xd0 && marker <= 0xd7

export function cleanJpeg(file: Uint8Array, out: Writer): void {
  const reader = new Reader(file)
  const write = (marker: number, ...body: (Uint8Array | string)[]) => {
    const length = body.reduce((sum, part) => sum + part.length, 2)
    out.write(Uint8Array.of(0xff, marker), uint(length, 2), ...body)
  }
  out.write(reader.take(2))
  let [hasExif, hasScan] = [false, false]
  for (;;) {
    // Some webcams leave stray bytes between segments, which decoders skip.
    reader.at = nextMarker(file, reader.at) + 1
    const marker = reader.uint(1)
    if (marker === eoi) break
    const isMetadata = (marker >= app0 && marker <= app15) || marker === comment
    demand(isMetadata || isCoding(marker), 'The file has an unknown marker.')
    const body = reader.take(reader.uint(2) - 2)
    if (isCoding(marker) || (marker === app2 && startsWith(body, 'ICC_PROFILE\0'))) write(marker, body)
    else if (marker === app0 && startsWith(body, 'JFIF\0') && body.length >= jfifBytes + 2)
      write(marker, body.subarray(0, jfifBytes), '\0\0')
    else if (marker === app14 && startsWith(body, 'Adobe')) write(marker, body.subarray(0, adobeBytes))
    else if (marker === app1 && startsWith(body, exifPrefix) && !hasExif) {
      hasExif = true
      const exif = orientationOnly(body)
      if (exif !== null) write(marker, exifPrefix, exif)
    }
    if (marker === sos) {
      hasScan = true
      out.write(reader.take(nextMarker(file, reader.at) - reader.at))
    }
  }
  demand(hasScan, 'The file has no pixels.')
  out.write(Uint8Array.of(0xff, eoi))
}

/** Within a scan, 0xff may also precede a stuffed zero, a restart marker or another 0xff. */
function nextMarker(file: Uint8Array, from: number): number {
  for (let at = file.indexOf(0xff, from); ; at = file.indexOf(0xff, at + 1)) {
    const next = file[at + 1]
    demand(at >= 0 && next !== undefined, 'The file is truncated.')
    if (next !== 0 && next !== 0xff && !isRestart(next)) return at
  }
}
