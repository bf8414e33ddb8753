/** A small anti-aliasing rasterizer for polygons, and a PNG encoder (ISO/IEC 15948). The node has no image library. */
import { crc32, deflateSync } from 'node:zlib'

export type Point = readonly [x: number, y: number]
/** A colour as 0xRRGGBB, or the colour of each row. */
export type Paint = number | ((y: number) => number)

/** Scanlines per row of pixels. Coverage along a scanline is exact. */
const samples = 4

export function mix(from: number, to: number, share: number): number {
  const channel = (shift: number): number =>
    Math.round(((from >> shift) & 255) * (1 - share) + ((to >> shift) & 255) * share) << shift
  return channel(16) | channel(8) | channel(0)
}

/** A vertical gradient through evenly spaced colours. */
export const gradient =
  (top: number, bottom: number, ...colours: number[]): Paint =>
  (y) => {
    const position = Math.min(Math.max((y - top) / (bottom - top), 0), 1) * (colours.length - 1)
    const from = colours[Math.floor(position)] ?? 0
    return mix(from, colours[Math.ceil(position)] ?? from, position % 1)
  }

/** Reads x, y, x, y, … as points. */
export const points = (...xy: number[]): Point[] =>
  Array.from({ length: xy.length / 2 }, (_, i) => [xy[2 * i] ?? 0, xy[2 * i + 1] ?? 0])

export class Canvas {
  readonly width = 1200
  readonly height = 800
  /** PNG scanlines: a filter byte, then RGB. */
  private readonly stride = 1 + 3 * this.width
  private readonly pixels = Buffer.alloc(this.stride * this.height)
  /** Each pixel's coverage, as the difference from its left neighbour. */
  private readonly steps = new Float32Array(this.width + 2)

  /** Fills by the even-odd rule. */
  polygon(corners: readonly Point[], paint: Paint, opacity = 1): void {
    const [xs, ys] = [corners.map(([x]) => x), corners.map(([, y]) => y)]
    const { pixels, steps, width } = this
    const left = Math.max(0, Math.floor(Math.min(...xs)))
    const right = Math.min(width, Math.ceil(Math.max(...xs)))
    const bottom = Math.min(this.height, Math.max(...ys))
    for (let y = Math.max(0, Math.floor(Math.min(...ys))); y < bottom; y++) {
      for (let sample = 0; sample < samples; sample++) this.scan(xs, ys, y + (sample + 0.5) / samples)
      const colour = typeof paint === 'number' ? paint : paint(y)
      const [red, green, blue] = [colour >> 16, (colour >> 8) & 255, colour & 255]
      let coverage = 0
      for (let x = left, at = y * this.stride + 1 + 3 * left; x < right; x++, at += 3) {
        coverage += steps[x] ?? 0
        if (coverage < 0.002) continue
        const share = coverage * opacity
        pixels[at] = (pixels[at] ?? 0) * (1 - share) + red * share + 0.5
        pixels[at + 1] = (pixels[at + 1] ?? 0) * (1 - share) + green * share + 0.5
        pixels[at + 2] = (pixels[at + 2] ?? 0) * (1 - share) + blue * share + 0.5
      }
      steps.fill(0, Math.min(left, width), Math.max(right, 0) + 2)
    }
  }

  rect(x: number, y: number, width: number, height: number, paint: Paint, opacity = 1): void {
    this.polygon(points(x, y, x + width, y, x + width, y + height, x, y + height), paint, opacity)
  }

  ellipse([x, y]: Point, radiusX: number, radiusY: number, paint: Paint, opacity = 1): void {
    const count = Math.min(64, 10 + Math.round(radiusX))
    const corners = Array.from({ length: count }, (_, i): Point => {
      const angle = (2 * Math.PI * i) / count
      return [x + radiusX * Math.cos(angle), y + radiusY * Math.sin(angle)]
    })
    this.polygon(corners, paint, opacity)
  }

  /** A polyline with round joins. */
  line(path: readonly Point[], width: number, paint: Paint): void {
    path.forEach(([x, y], i) => {
      if (width > 2) this.ellipse([x, y], width / 2, width / 2, paint)
      const [toX, toY] = path[i + 1] ?? [x, y]
      const length = Math.hypot(toX - x, toY - y)
      if (length === 0) return
      const [dx, dy] = [((y - toY) * width) / 2 / length, ((toX - x) * width) / 2 / length]
      this.polygon(points(x + dx, y + dy, toX + dx, toY + dy, toX - dx, toY - dy, x - dx, y - dy), paint)
    })
  }

  toPng(): Buffer {
    const header = Buffer.alloc(13)
    header.writeUInt32BE(this.width, 0)
    header.writeUInt32BE(this.height, 4)
    // 8 bits per channel, RGB.
    header.set([8, 2], 8)
    return Buffer.concat([
      Buffer.from('\x89PNG\r\n\x1a\n', 'latin1'),
      chunk('IHDR', header),
      chunk('IDAT', deflateSync(this.pixels)),
      chunk('IEND', Buffer.alloc(0)),
    ])
  }

  /** Adds the coverage of one scanline to `steps`. */
  private scan(xs: readonly number[], ys: readonly number[], y: number): void {
    const crossings: number[] = []
    for (let i = 0, j = xs.length - 1; i < xs.length; j = i++) {
      const fromY = ys[j] ?? 0
      const toY = ys[i] ?? 0
      if (fromY <= y === toY <= y) continue
      const fromX = xs[j] ?? 0
      const x = fromX + (((xs[i] ?? 0) - fromX) * (y - fromY)) / (toY - fromY)
      crossings.push(Math.min(Math.max(x, 0), this.width))
    }
    if (crossings.length > 2) crossings.sort((a, b) => a - b)
    else if ((crossings[0] ?? 0) > (crossings[1] ?? 0)) crossings.reverse()
    for (let i = 0; i < crossings.length; i++) {
      const x = crossings[i] ?? 0
      const pixel = Math.floor(x)
      const step = (i % 2 === 0 ? 1 : -1) / samples
      this.steps[pixel] = (this.steps[pixel] ?? 0) + step * (1 - (x - pixel))
      this.steps[pixel + 1] = (this.steps[pixel + 1] ?? 0) + step * (x - pixel)
    }
  }
}

function chunk(type: string, data: Buffer): Buffer {
  const bytes = Buffer.alloc(data.length + 12)
  bytes.writeUInt32BE(data.length)
  bytes.write(type, 4, 'latin1')
  data.copy(bytes, 8)
  bytes.writeUInt32BE(crc32(bytes.subarray(4, -4)), data.length + 8)
  return bytes
}
