import { orientationTiff } from '@holdfast/api/client/photo-place'
import { expect, test } from 'vitest'
import { withoutAbout } from './webp.ts'

const letters = (text: string) => Uint8Array.from(text, (sign) => sign.charCodeAt(0))
const join = (...parts: readonly Uint8Array[]) => Uint8Array.from(parts.flatMap((part) => [...part]))
const size = (bytes: number) => new Uint8Array(Uint32Array.of(bytes).buffer)
const chunk = (name: string, body: Uint8Array) =>
  join(letters(name), size(body.length), body, new Uint8Array(body.length % 2))
const file = (...chunks: Uint8Array[]) => {
  const body = join(letters('WEBP'), ...chunks)
  return join(letters('RIFF'), size(body.length), body)
}

const flags = (bits: number) => chunk('VP8X', Uint8Array.of(bits, 0, 0, 0, 9, 0, 0, 9, 0, 0))
const picture = chunk('VP8 ', letters('odd'))

test('regression: the place goes with all that is told about the picture, which stays bit for bit', () => {
  const told = [chunk('EXIF', letters('52N 4E')), chunk('XMP ', letters('GPSLatitude'))]
  const cleaned = withoutAbout(file(flags(0b11100), picture, ...told))
  expect(join(...(cleaned ?? []))).toEqual(file(flags(0b10000), picture))
})

test('the orientation stays', () => {
  const exif = join(letters('Exif\0\0'), orientationTiff(6), letters('52N 4E'))
  const cleaned = withoutAbout(file(flags(0b1100), picture, chunk('EXIF', exif)))
  expect(join(...(cleaned ?? []))).toEqual(file(flags(0b1000), picture, chunk('EXIF', orientationTiff(6))))
})

test('what tells nothing, or is no WebP, stays as it is', () => {
  expect(withoutAbout(file(flags(0), picture))).toBeNull()
  expect(withoutAbout(letters('RIFF'))).toBeNull()
  expect(withoutAbout(join(letters('RIFF'), size(4), letters('WAVE')))).toBeNull()
})
