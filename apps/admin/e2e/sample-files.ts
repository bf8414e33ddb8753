import { crc32, deflateSync } from 'node:zlib'
import type { Page } from '@playwright/test'

/** A photo as a camera makes it, with the place where it was taken in its Exif. */
export async function takePhoto(page: Page): Promise<Buffer> {
  const base64 = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 1600, height: 1200 })
    const drawing = canvas.getContext('2d')!
    for (let at = 0; at < 40_000; at += 1) {
      drawing.fillStyle = `hsl(${(at * 7) % 360} 60% ${30 + (at % 40)}%)`
      drawing.fillRect((at * 97) % 1600, (at * 61) % 1200, 12, 12)
    }
    return canvas.toDataURL('image/jpeg', 0.9).split(',')[1]!
  })
  const photo = Buffer.from(base64, 'base64')
  const tiff = Buffer.from('4d4d002a00000008000188250004000000010000001a00000000', 'hex')
  const exif = Buffer.concat([Buffer.from('Exif\0\0'), tiff, Buffer.from(place)])
  const head = Buffer.from([0xff, 0xe1, 0, exif.length + 2])
  return Buffer.concat([photo.subarray(0, 2), head, exif, photo.subarray(2)])
}
export const place = '58N 8E'

/** A second of it as WAV: one channel, 8000 samples of one byte. */
export function silence(): Buffer {
  const head = '52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000'
  return Buffer.concat([Buffer.from(head, 'hex'), Buffer.alloc(8000, 128)])
}

/** A picture of few bytes that would need more than a gigabyte of memory. */
export function bomb(): Buffer {
  const side = 20_000
  const chunk = (name: string, data: Buffer) => {
    const body = Buffer.concat([Buffer.from(name), data])
    const [length, sum] = [Buffer.alloc(4), Buffer.alloc(4)]
    length.writeUInt32BE(data.length)
    sum.writeUInt32BE(crc32(body))
    return Buffer.concat([length, body, sum])
  }
  const header = Buffer.alloc(13)
  header.writeUInt32BE(side, 0)
  header.writeUInt32BE(side, 4)
  header[8] = 1
  const rows = deflateSync(Buffer.alloc(side * (1 + side / 8)))
  return Buffer.concat([
    Buffer.from('\x89PNG\r\n\x1a\n', 'latin1'),
    ...[chunk('IHDR', header), chunk('IDAT', rows), chunk('IEND', Buffer.alloc(0))],
  ])
}
