/** Two views of a damaged container, as a yard worker would photograph them. */
import { between, pick, seededRandom } from '../wording.ts'
import { Canvas, gradient, mix, points } from './canvas.ts'
import { containerColours } from './harbour.ts'
import { write } from './lettering.ts'

const teal = 0x23808f
const frame = 0x175b67
const marker = 0xffd23f
const ground = 640

function yard(): Canvas {
  const canvas = new Canvas()
  const random = seededRandom(5)
  canvas.rect(0, 0, 1200, 560, gradient(0, 560, 0x7fb0dc, 0xe4eef4))
  for (let x = -60; x < 1200; x += 215)
    for (let tier = between(random, 3, 5); tier > 0; tier--) {
      const y = 560 - tier * 88
      canvas.rect(x, y, 208, 85, mix(pick(random, containerColours), 0xdce8f0, 0.5))
      for (let rib = 10; rib < 200; rib += 16) canvas.rect(x + rib, y + 7, 5, 71, 0, 0.05)
    }
  canvas.rect(0, 560, 1200, 240, gradient(560, 800, 0x9a9da1, 0x5f6368))
  canvas.polygon(points(0, 740, 1200, 715, 1200, 729, 0, 758), 0xe8c547)
  return canvas
}

function body(canvas: Canvas, x: number, y: number, width: number): void {
  const height = ground - y
  canvas.polygon(
    points(x, ground, x + width, ground, x + width + 70, ground + 42, x + 40, ground + 42),
    0,
    0.3,
  )
  canvas.rect(x, y, width, height, frame)
  canvas.rect(x + 20, y + 20, width - 40, height - 44, gradient(y, ground, mix(teal, 0xffffff, 0.15), teal))
  for (const [left, top] of points(x, y, x + width - 34, y, x, ground - 30, x + width - 34, ground - 30)) {
    canvas.rect(left, top, 34, 30, 0x12444d)
    canvas.ellipse([left + 17, top + 15], 9, 6, 0x081f24)
  }
}

function circle(canvas: Canvas, x: number, y: number, radiusX: number, radiusY: number): void {
  const path = Array.from({ length: 43 }, (_, i) => {
    const [angle, growth] = [(i / 40) * 2 * Math.PI, 1 + i / 500]
    return [x + radiusX * growth * Math.cos(angle), y + radiusY * growth * Math.sin(angle)] as const
  })
  canvas.line(path, 8, marker)
}

export function containerSide(): Canvas {
  const canvas = yard()
  body(canvas, 90, 200, 1020)
  for (let x = 128; x < 1070; x += 38) {
    const depth = 46 * Math.exp(-(((x - 750) / 95) ** 2))
    const rib = points(x, 222, x, 380, x + depth, 478, x + depth / 4, 550, x, 614)
    const strip = (from: number, to: number) => [
      ...rib.map(([left, top]) => [left + from, top] as const),
      ...rib.map(([left, top]) => [left + to, top] as const).reverse(),
    ]
    canvas.polygon(strip(0, 10), 0, 0.22)
    canvas.polygon(strip(22, 27), 0xffffff, 0.16)
  }
  for (const size of [1, 0.75, 0.5]) canvas.ellipse([775, 480], 135 * size, 85 * size, 0x06262c, 0.18)
  canvas.polygon(points(672, 500, 742, 462, 778, 470, 876, 436, 800, 494, 756, 490), 0xb5683a)
  canvas.polygon(points(706, 488, 746, 470, 780, 477, 842, 452, 796, 487, 756, 483), 0x14181b)
  for (const y of [512, 528, 541]) canvas.line(points(640 + (y % 30), y + 14, 830, y - 12), 2, 0xc3d3d4)
  write(canvas, 'Kaldvik', [170, 320], 84, 0xffffff)
  write(canvas, 'Lines', [172, 432], 48, 0xffffff)
  write(canvas, 'KVKU 482913-6', [790, 246], 25, 0xffffff)
  circle(canvas, 770, 484, 170, 108)
  return canvas
}

export function containerDoors(): Canvas {
  const canvas = yard()
  body(canvas, 320, 70, 560)
  for (let y = 130; y < 590; y += 100) {
    canvas.rect(345, y, 510, 8, 0, 0.2)
    canvas.rect(345, y + 52, 510, 5, 0xffffff, 0.15)
  }
  canvas.rect(596, 90, 8, 526, 0x0c3239)
  for (const x of [420, 545, 655, 790]) {
    canvas.rect(x - 5, 80, 10, 550, 0xc9d2d6)
    for (const y of [100, 330, 590]) canvas.rect(x - 14, y, 28, 16, 0x8f9ca3)
    canvas.line(points(x, 480, x + (x < 600 ? -62 : 56), 484), 10, 0xc9d2d6)
  }
  write(canvas, 'KVKU', [676, 148], 22, 0xffffff)
  write(canvas, '482913-6', [672, 196], 16, 0xffffff)
  write(canvas, '22G1', [676, 248], 22, 0xffffff)
  canvas.rect(440, 370, 84, 56, 0xe9e2d4)
  write(canvas, 'CSC', [457, 388], 20, frame)
  canvas.rect(694, 466, 9, 50, 0xffffff)
  canvas.rect(687, 500, 23, 34, 0xe2452f)
  circle(canvas, 698, 496, 66, 66)
  return canvas
}
