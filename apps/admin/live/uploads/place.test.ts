import { crc32 } from 'node:zlib'
import { mayTellPlace, orientationTiff } from '@holdfast/api/client/photo-place'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { withoutPlaceInHeif } from '../../lib/pictures/heif.ts'
import { withoutPlaceInPng } from '../../lib/pictures/png.ts'

const letters = (text: string) => Uint8Array.from(text, (sign) => sign.charCodeAt(0))
const join = (...parts: readonly Uint8Array[]) => Uint8Array.from(parts.flatMap((part) => [...part]))
const number = (value: number, bytes: number) =>
  Uint8Array.from({ length: bytes }, (_, at) => Math.floor(value / 256 ** (bytes - 1 - at)) % 256)

/** A TIFF file with one entry. */
const tiff = (tag: number) =>
  join(
    letters('MM\0*'),
    number(8, 4),
    number(1, 2),
    number(tag, 2),
    number(4, 2),
    number(1, 4),
    number(26, 4),
  )
const [withPlace, withoutAny] = [tiff(0x8825), tiff(0x0112)]
const xmp = letters('<x exif:GPSLatitude="52N"/>')

const chunk = (name: string, body: Uint8Array) =>
  join(number(body.length, 4), letters(name), body, letters('sum.'))
const png = (...about: Uint8Array[]) =>
  join(
    letters('\x89PNG\r\n\x1a\n'),
    chunk('IHDR', letters('size')),
    ...about,
    chunk('IDAT', letters('pixels')),
  )

test.each([
  ['Exif', chunk('eXIf', withPlace)],
  ['XMP', chunk('iTXt', join(letters('XML:com.adobe.xmp\0\0\0\0\0'), xmp))],
  ['a text of digits', chunk('zTXt', letters('Raw profile type exif\0\0 packed'))],
])('a PNG loses the place that %s tells, and nothing else', (_, about) => {
  const title = chunk('tEXt', letters('Title\0Pump 4'))
  expect(join(...(withoutPlaceInPng(png(about, title)) ?? []))).toEqual(png(title))
})

test('regression: a PNG that loses its location keeps its orientation', () => {
  const turned = join(orientationTiff(6).subarray(0, 22), withPlace.subarray(10), number(0, 4))
  turned[9] = 2
  const exif = join(letters('eXIf'), orientationTiff(6))
  const cleaned = join(...(withoutPlaceInPng(png(chunk('eXIf', turned))) ?? []))
  expect(cleaned).toEqual(png(join(number(26, 4), exif, number(crc32(exif), 4))))
  expect([png(chunk('eXIf', turned)), cleaned].map(mayTellPlace)).toEqual([true, false])
})

test('a picture of a screen, which tells only its size, stays as it is', () => {
  expect(withoutPlaceInPng(png(chunk('eXIf', withoutAny)))).toBeNull()
  expect(withoutPlaceInPng(letters('GIF89a'))).toBeNull()
})

const box = (name: string, ...content: Uint8Array[]) => {
  const body = join(...content)
  return join(number(body.length + 8, 4), letters(name), body)
}
const info = (id: number, kind: string) =>
  box('infe', number(2 << 24, 4), number(id, 2), number(0, 2), letters(`${kind}\0`))

/** A picture whose item 1 is drawn, 2 is Exif, in two parts, and 3 is XMP, which lies in `meta` itself. */
function heif(exif: Uint8Array, text: Uint8Array): Uint8Array<ArrayBuffer> {
  const item = join(number(6, 4), letters('Exif\0\0'), exif)
  const build = (at: number) => {
    const place = (id: number, method: number, ...extents: [number, number][]) =>
      join(
        ...[number(id, 2), number(method, 2), number(0, 2), number(extents.length, 2)],
        ...extents.flatMap(([start, length]) => [number(start, 4), number(length, 4)]),
      )
    const locations = [
      place(1, 0, [at, 6]),
      place(2, 0, [at + 6, 9], [at + 15, item.length - 9]),
      place(3, 1, [0, text.length]),
    ]
    return join(
      box('ftyp', letters('heic')),
      box(
        'meta',
        number(0, 4),
        box(
          'iinf',
          number(0, 4),
          number(3, 2),
          info(1, 'hvc1'),
          info(2, 'Exif'),
          info(3, 'mime\0application/rdf+xml'),
        ),
        box('iloc', number(1 << 24, 4), number(0x4400, 2), number(3, 2), ...locations),
        box('idat', text),
      ),
      box('mdat', letters('pixels'), item),
    )
  }
  return build(build(0).length - item.length - 6)
}

test.each([
  ['Exif', heif(withPlace, letters('no more'))],
  ['XMP', heif(withoutAny, xmp)],
])('a HEIC picture loses the place that %s tells; pixels stay where they are', (_, picture) => {
  const [cleaned] = withoutPlaceInHeif(picture) ?? []
  const output = new TextDecoder('latin1').decode(cleaned)
  expect(cleaned).toHaveLength(picture.length)
  expect(output.indexOf('pixels')).toBe(new TextDecoder('latin1').decode(picture).indexOf('pixels'))
  expect(output).not.toMatch(/GPS|MM\0\*/)
})

test('a HEIC picture that tells no place stays as it is', () => {
  expect(withoutPlaceInHeif(heif(withoutAny, letters('no more')))).toBeNull()
})

test('whatever stands in a file, it is read or left', async () => {
  const picture = heif(withPlace, xmp)
  await fc.assert(
    fc.property(fc.nat(picture.length - 1), fc.nat(255), fc.nat(picture.length), (at, value, length) => {
      const broken = picture.slice()
      broken[at] = value
      withoutPlaceInHeif(broken.slice(0, length))
    }),
  )
  await fc.assert(fc.property(fc.uint8Array(), (rest) => void withoutPlaceInPng(join(png(), rest))))
})
