import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { withoutPlace } from './jpeg.ts'

const bytes = (text: string) => Uint8Array.from(text, (sign) => sign.charCodeAt(0))
const join = (parts: readonly Uint8Array[]) => Uint8Array.from(parts.flatMap((part) => [...part]))
const segment = (marker: number, body: Uint8Array) =>
  join([Uint8Array.of(0xff, marker, (body.length + 2) >> 8, (body.length + 2) & 0xff), body])

/** Exif with an orientation, and a place if it is wanted, in either order of bytes. */
function exif({ place, orientation, isLittle }: { place: boolean; orientation: number; isLittle: boolean }) {
  const view = new DataView(new ArrayBuffer(64))
  view.setUint16(0, isLittle ? 0x4949 : 0x4d4d)
  view.setUint16(2, 42, isLittle)
  view.setUint32(4, 8, isLittle)
  view.setUint16(8, place ? 2 : 1, isLittle)
  const entry = (at: number, [tag, type, value]: [number, number, number]) => {
    view.setUint16(at, tag, isLittle)
    view.setUint16(at + 2, type, isLittle)
    view.setUint32(at + 4, 1, isLittle)
    if (type === 3) view.setUint16(at + 8, value, isLittle)
    else view.setUint32(at + 8, value, isLittle)
  }
  entry(10, [0x0112, 3, orientation])
  if (place) entry(22, [0x8825, 4, 40])
  return segment(0xe1, join([bytes('Exif\0\0'), new Uint8Array(view.buffer), bytes('52N 4E')]))
}

const [start, end] = [Uint8Array.of(0xff, 0xd8), Uint8Array.of(0xff, 0xd9)]
const jfif = segment(0xe0, bytes('JFIF\0'))
const colours = segment(0xe2, bytes('ICC_PROFILE\0 colours'))
const scan = join([
  segment(0xda, bytes('head')),
  Uint8Array.of(1, 0xff, 0, 2, 0xff, 0xd0, 3, 0xff, 0, 0xff, 0xd7),
])
const picture = [segment(0xdb, bytes('table')), scan, segment(0xc4, bytes('more')), scan]
const photo = (...about: Uint8Array[]) => join([start, jfif, ...about, ...picture, end])
const cleaned = (file: Uint8Array<ArrayBuffer>) => {
  const parts = withoutPlace(file)
  return parts === null ? null : join(parts)
}

test.each([true, false])(
  'a place goes with all that could repeat it; picture, colours and turn stay (little endian: %s)',
  (isLittle) => {
    const notes = [
      segment(0xe1, bytes('http://ns.adobe.com/xap/1.0/\0 GPSLatitude')),
      segment(0xfe, bytes('52N 4E')),
    ]
    const file = join([
      photo(exif({ place: true, orientation: 6, isLittle }), colours, ...notes),
      bytes('film 52N 4E'),
    ])
    const result = cleaned(file)
    const turn = exif({ place: false, orientation: 6, isLittle: false }).subarray(4, 4 + 6 + 8 + 2 + 12 + 4)
    expect(result).toEqual(join([start, segment(0xe1, turn), jfif, colours, ...picture, end]))
    expect(cleaned(result!)).toBeNull()
  },
)

test('a place that only XMP has is found too, also in a photo that is cut off', () => {
  const file = photo(segment(0xe1, bytes('xmp exif:GPSLatitude="52N"')))
  expect(cleaned(file)).toEqual(photo())
  expect(cleaned(file.slice(0, -5))).toEqual(photo().slice(0, -5))
})

test.each([
  ['a photo without a place', photo(exif({ place: false, orientation: 1, isLittle: true }))],
  ['something else', bytes('\x89PNG and more')],
  ['nothing', new Uint8Array()],
])('%s is left as it is', (_, file) => {
  expect(cleaned(file)).toBeNull()
})

test('whatever stands in a file, it is read or left', async () => {
  const part = fc.oneof(
    fc.constantFrom(jfif, scan, end, exif({ place: true, orientation: 3, isLittle: true })),
    fc.uint8Array({ maxLength: 40 }),
  )
  await fc.assert(
    fc.property(fc.array(part), (parts) => {
      withoutPlace(join([start, ...parts]))
    }),
  )
})

test('regression: bytes that fill up the space before a marker hide no place', () => {
  const place = exif({ place: true, orientation: 1, isLittle: true })
  const filled = join([start, Uint8Array.of(0xff, 0xff), place, ...picture, end])
  expect(cleaned(filled)).toEqual(cleaned(join([start, place, ...picture, end])))
  expect(cleaned(filled)).not.toBeNull()
})
