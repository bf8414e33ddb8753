import { readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import sharp from 'sharp'
import { describe, expect, test } from 'vitest'
import { box, demandBox, fullBox, readBoxes } from './boxes.ts'
import { concat, latin1, type Part, Reader, uint } from './bytes.ts'
import { cleanFile, imageBytesMax } from './clean.ts'
import { blobSource } from './format.ts'
import { KeptRanges } from './kept-ranges.ts'

const secret = 'SECRET'
const clean = (...parts: Part[]) => cleanFile(blobSource(new Blob([concat(parts)])))
const kindOf = async (...parts: Part[]) => (await clean(parts)).kind

async function cleaned(...parts: Part[]): Promise<Uint8Array> {
  const result = await clean(parts)
  if (result.kind !== 'cleaned') throw new Error(`The file is ${result.kind}.`)
  return concat(result.content)
}

/** What a real decoder draws: every frame, rotated and converted from its colour profile. */
async function drawn(file: Uint8Array) {
  const { delay, loop, icc, pages = 1 } = await sharp(file).metadata()
  const { data, info } = await sharp(file, { animated: true, autoOrient: pages === 1 })
    .raw()
    .toBuffer({ resolveWithObject: true })
  return { data, info, delay, loop, icc }
}

const pixels = Uint8Array.from({ length: 24 * 32 * 4 }, (_, at) => (at * 37) % 251)
const still = () => sharp(pixels, { raw: { width: 24, height: 32, channels: 4 } })
const animation = () => sharp(pixels, { raw: { width: 24, height: 32, channels: 4, pageHeight: 16 } })
const photo = () =>
  still()
    .withMetadata({ orientation: 6 })
    .withIccProfile('p3')
    .withExif({ IFD0: { Artist: secret }, IFD3: { GPSLatitudeRef: 'N', GPSLatitude: '58/1 8/1 0/1' } })
    .withXmp(`<x:xmpmeta xmlns:x="adobe:ns:meta/">${secret}</x:xmpmeta>`)
const fixture = (name: string) => readFileSync(new URL(`fixtures/${name}`, import.meta.url))
const insert = (file: Uint8Array, at: number, ...parts: Part[]) =>
  concat(file.subarray(0, at), parts, file.subarray(at))

const timing = { delay: [100, 300], loop: 3 }
const gif = await animation().gif(timing).toBuffer()
const samples = {
  JPEG: await photo().jpeg().toBuffer(),
  'progressive JPEG': await photo().jpeg({ progressive: true }).toBuffer(),
  'CMYK JPEG': await still()
    .toColourspace('cmyk')
    .withExif({ IFD0: { Artist: secret } })
    .jpeg()
    .toBuffer(),
  PNG: await photo().png().toBuffer(),
  'PNG with a palette': await photo().png({ palette: true }).toBuffer(),
  WebP: await photo().webp().toBuffer(),
  'animated WebP': await animation()
    .withExif({ IFD0: { Artist: secret } })
    .webp(timing)
    .toBuffer(),
  GIF: insert(gif, gif.length - 1, `!\xfe\x06${secret}\0`, `!\xff\x0bXMP DataXMP\x06${secret}\0`),
  AVIF: await photo().avif({ effort: 0 }).toBuffer(),
}
const [heic, animatedAvif] = [fixture('thumbnail.heic'), fixture('animated.avif')]

const video = (...metadata: Part[]) =>
  concat(box('ftyp', 'mp42', uint(0, 4), 'isom'), box('mdat', 'frames'), box('moov', metadata))
const locatedVideo = video(box('udta', box('\xa9xyz', `+58.1+008.0/${secret}`)))

describe.each(Object.entries(samples))('%s', (_, file) => {
  test('draws the same without its metadata', async () => {
    expect(latin1(file)).toContain(secret)
    const result = await cleaned(file)
    expect(latin1(result)).not.toContain(secret)
    expect(await drawn(result)).toEqual(await drawn(file))
    const { exif, xmp } = await sharp(result).metadata()
    // An orientation needs 26 bytes, and 6 more in JPEG.
    expect(exif?.length ?? 0).toBeLessThanOrEqual(32)
    expect(xmp).toBeUndefined()
    expect(await kindOf(result)).toBe('unchanged')
  })

  test('regression: the video of a motion photo, and any other trailer, is removed', async () => {
    const result = await cleaned(file)
    for (const trailer of [box('mpvd', locatedVideo), locatedVideo, `${secret} SEFT`])
      expect(await cleaned(result, trailer)).toEqual(result)
  })

  test('is uncleanable when it is truncated', async () => {
    expect(await kindOf((await cleaned(file)).subarray(0, -9))).toBe('uncleanable')
  })
})

test('a JPEG loses its comments, thumbnails, unknown segments and stray bytes', async () => {
  const plain = await cleaned(samples.JPEG)
  const segment = (marker: number, body: string) => [uint(0xff00 + marker, 2), uint(body.length + 2, 2), body]
  const jfif = 'JFIF\0\x01\x02\0\0\x01\0\x01'
  const extras = [0xe0, 0xe1, 0xe2, 0xeb, 0xed, 0xee, 0xfe].map((marker) => segment(marker, secret))
  const file = insert(plain, 2, segment(0xe0, `${jfif}\x02\x01${secret}`), extras, secret, '\xff\xff')
  expect(await cleaned(file)).toEqual(insert(plain, 2, segment(0xe0, `${jfif}\0\0`)))
})

test('a PNG keeps its animation, loses unknown chunks, and is uncleanable if it needs one', async () => {
  const chunk = (type: string, data: Part) => {
    const body = concat(type, data)
    return [uint(body.length - 4, 4), body, uint(crc32(body), 4)]
  }
  const plain = await cleaned(samples.PNG)
  const add = (...chunks: Part[]) => insert(plain, plain.length - 12, chunks)
  const frames = ['acTL', 'fcTL', 'fdAT'].map((type) => chunk(type, uint(1, 8)))
  const extras = ['tEXt', 'tIME', 'caBX', 'prVt'].map((type) => chunk(type, secret))
  expect(await cleaned(add(extras, frames))).toEqual(add(frames))
  expect(await kindOf(add(chunk('CgBI', '')))).toBe('uncleanable')
})

test('regression: a HEIC motion photo keeps only its image', async () => {
  const result = await cleaned(heic, box('mpvd', locatedVideo), box('sefd', secret))
  expect(latin1(result)).not.toContain(secret)
  expect(await sharp(result).metadata()).toMatchObject({ width: 128, height: 128, compression: 'hevc' })
  const boxes = readBoxes(result)
  expect(boxes.map(({ type }) => type)).toEqual(['ftyp', 'meta', 'mdat'])
  expect([heic, result].map((file) => latin1(file).match(/hvc1/g)?.length)).toEqual([2, 1])
  expect(latin1(heic)).toContain(latin1(demandBox(boxes, 'mdat')))
})

test('an animated AVIF keeps the frames of both tracks, and loses its metadata and times', async () => {
  /** Each track of the fixture has one chunk of 2 frames. */
  const frames = (file: Uint8Array) => {
    const text = latin1(file)
    const sizes = [...text.matchAll(/stsz/g)].map(({ index }) => new Reader(file.subarray(index + 16)))
    return [...text.matchAll(/stco/g)].map(({ index }, track) => {
      const start = new Reader(file.subarray(index + 12)).uint(4)
      return text.slice(start, start + sizes[track]!.uint(4) + sizes[track]!.uint(4))
    })
  }
  const createdAt = (file: Uint8Array) => latin1(file).split('mvhd')[1]!.slice(4, 12)
  const result = await cleaned(animatedAvif)
  expect(frames(result)).toHaveLength(2)
  expect(frames(result)).toEqual(frames(animatedAvif))
  expect(latin1(result)).not.toContain(secret)
  expect(latin1(result)).not.toContain(createdAt(animatedAvif))
})

test.each<[string, Part]>([
  ['TIFF', await photo().tiff().toBuffer()],
  ['a raw image of Fujifilm', 'FUJIFILMCCD-RAW 0201'],
  ['a raw image of Canon', box('ftyp', 'crx ', uint(1, 4), 'crx isom')],
  ['JPEG XL', box('JXL ', '\r\n\x87\n')],
  ['SVG with metadata', '<?xml version="1.0"?>\n<svg><metadata>Ann</metadata></svg>'],
  ['SVG with a comment', '\xef\xbb\xbf<!-- <b>Ann</b> -->\n<!DOCTYPE svg>\n<svg/>'],
  ['SVG in UTF-16', Buffer.from('\ufeff<svg xmlns:inkscape="x"/>', 'utf16le')],
  ['SVG with a photo', '<svg><image href="data:image/jpeg;base64,/9j/"/></svg>'],
  ['a video with a location', locatedVideo],
  ['a video with Apple’s location', video(box('meta', 'com.apple.quicktime.location.ISO6709'))],
])('regression: %s is uncleanable', async (_, file) => {
  expect(await kindOf(file)).toBe('uncleanable')
})

test.each<[string, Part]>([
  ['an empty file', ''],
  ['a text', 'II. Use <svg> and <!-- comments -->'],
  ['a page with a drawing', '<html><!-- plan --><svg/></html>'],
  [
    'SVG without metadata',
    '<?xml version="1.0"?><svg xmlns="http://www.w3.org/2000/svg"><path d="M0 0"/></svg>',
  ],
  ['a video without a location', video(fullBox('mvhd', 0, uint(0, 8)))],
  ['an image without metadata', gif],
])('%s is unchanged', async (_, file) => {
  expect(await kindOf(file)).toBe('unchanged')
})

test('an oversized image is uncleanable, and only its start is read', async () => {
  const ends: number[] = []
  const read = async (start: number, end: number) => {
    ends.push(end)
    return samples.JPEG.subarray(start, end)
  }
  expect(await cleanFile({ size: imageBytesMax + 1, read })).toEqual({ kind: 'uncleanable' })
  expect(Math.max(...ends)).toBeLessThan(1024 ** 2)
})

test('a damaged file never throws, and cleaning a result again changes nothing', async () => {
  const files = [...Object.values(samples), heic, animatedAvif, locatedVideo]
  const edits = fc.array(fc.tuple(fc.nat(), fc.oneof(fc.constantFrom(0, 1, 255), fc.nat(255))), {
    maxLength: 4,
  })
  await fc.assert(
    fc.asyncProperty(fc.constantFrom(...files), edits, fc.option(fc.nat()), async (file, changes, length) => {
      const damaged = concat(file)
      for (const [at, value] of changes) damaged[at % damaged.length] = value
      // Most lengths would only cut the image data.
      const result = await clean(
        length !== null && length % 4 === 0 ? damaged.subarray(0, length % file.length) : damaged,
      )
      if (result.kind === 'cleaned') expect(await kindOf(result.content)).toBe('unchanged')
    }),
    { numRuns: 600 },
  )
})

test('kept ranges hold exactly the bytes that they cover, however they overlap', async () => {
  const source = Uint8Array.from({ length: 60 }, (_, at) => at)
  const range = fc.record({ start: fc.nat(40), length: fc.integer({ min: 1, max: 20 }) })
  await fc.assert(
    fc.property(fc.array(range), (ranges) => {
      const kept = new KeptRanges(source, ranges)
      const data = concat(kept.parts)
      expect(data).toEqual(
        source.filter((at) => ranges.some(({ start, length }) => at >= start && at < start + length)),
      )
      for (const each of ranges) expect(data[kept.offsetOf(each)]).toBe(each.start)
    }),
  )
})
