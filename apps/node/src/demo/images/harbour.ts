/** A container ship under the cranes at dawn. */
import { between, pick, type Random, seededRandom } from '../wording.ts'
import { Canvas, gradient, mix, type Point, points } from './canvas.ts'
import { write } from './lettering.ts'

const horizon = 540
const waterline = 620
export const containerColours = [0xc8503c, 0x2a7f8e, 0xe3a23b, 0x35588f, 0xe9e2d4, 0x4f8f62, 0x9c3d45]

export function harbour(): Canvas {
  const canvas = new Canvas()
  const random = seededRandom(11)
  canvas.rect(0, 0, 1200, horizon, gradient(0, horizon, 0x27497c, 0x6a8cb8, 0xf0b79a, 0xffd98e))
  for (const radius of [150, 105, 72]) canvas.ellipse([1010, 385], radius, radius, 0xfff0c0, 0.16)
  canvas.ellipse([1010, 385], 46, 46, 0xfff8dc)
  for (const [x, y] of points(170, 110, 260, 135, 880, 150, 990, 178, 1090, 270, 560, 70))
    canvas.ellipse([x, y], between(random, 90, 150), between(random, 9, 15), 0xffe6d6, 0.35)
  ridge(canvas, random, 440, 0x9a8fae)
  ridge(canvas, random, 495, 0x66709a)
  canvas.rect(0, horizon, 1200, 260, gradient(horizon, 800, 0xe6b996, 0x4d7f9f, 0x1f4c6e, 0x143550))
  canvas.rect(0, 566, 830, 26, 0x39465c)
  crane(canvas, 330, 0xd9573f)
  crane(canvas, 620, 0xd9573f)
  ship(canvas, random)
  for (let i = 0; i < 150; i++) {
    const y = between(random, waterline + 6, 795)
    canvas.rect(between(random, -40, 1200), y, between(random, 20, 90), 2, 0xbcd8e8, 0.2)
    const glintY = between(random, horizon + 3, 760)
    const spread = (glintY - horizon) / 3 + 25
    if (i % 2 === 0 && glintY > waterline - 80)
      canvas.rect(1010 + (random() * 2 - 1) * spread, glintY, between(random, 12, 50), 2, 0xffeab8, 0.55)
  }
  tug(canvas, 850, 725)
  for (const [x, y] of points(840, 250, 885, 228, 915, 268))
    canvas.line(points(x - 13, y - 5, x - 5, y - 6, x, y, x + 5, y - 6, x + 13, y - 5), 2.4, 0x33405e)
  return canvas
}

function ridge(canvas: Canvas, random: Random, height: number, colour: number): void {
  const peaks = Array.from({ length: 21 }, (_, i): Point => {
    const slope = 90 * Math.cos((i / 20) * Math.PI * 1.15)
    return [i * 60, Math.min(horizon, height - slope - between(random, 0, 55))]
  })
  canvas.polygon(
    [...peaks, [1200, horizon], [0, horizon]],
    gradient(300, horizon, colour, mix(colour, 0xffd98e, 0.3)),
  )
}

function crane(canvas: Canvas, x: number, colour: number): void {
  for (const leg of [x, x + 90]) canvas.rect(leg - 6, 255, 12, 315, colour)
  canvas.line(points(x, 340, x + 90, 270, x + 90, 340, x, 340, x + 90, 420), 5, colour)
  canvas.line(points(x, 255, x + 62, 140, x + 90, 255), 7, colour)
  canvas.line(points(x - 70, 250, x + 62, 140, x + 185, 250), 2, 0x3b3550)
  canvas.rect(x - 80, 246, 275, 16, colour)
  canvas.rect(x - 62, 218, 62, 28, 0xf1e9dc)
  canvas.rect(x + 128, 262, 34, 14, 0x3b3550)
  for (const rope of [x + 133, x + 157]) canvas.line(points(rope, 276, rope, 335), 1.6, 0x3b3550)
  box(canvas, x + 116, 335, x > 400 ? 0x2a7f8e : 0xe3a23b)
}

function box(canvas: Canvas, x: number, y: number, colour: number): void {
  canvas.rect(x, y, 58, 26, colour)
  for (let rib = 5; rib < 55; rib += 6) canvas.rect(x + rib, y + 3, 2, 20, 0, 0.13)
}

function ship(canvas: Canvas, random: Random): void {
  canvas.polygon(
    points(110, waterline, 880, waterline, 850, 720, 140, 720),
    gradient(waterline, 720, 0x10263c, 0x1f4c6e),
    0.75,
  )
  for (let bay = 0; bay < 10; bay++)
    for (let tier = between(random, 3, 5) - Number(bay === 9); tier > 0; tier--)
      box(canvas, 250 + bay * 61, 545 - tier * 27, pick(random, containerColours))
  canvas.rect(112, 425, 30, 120, 0x22344d)
  canvas.rect(112, 440, 30, 14, 0xe3a23b)
  canvas.rect(148, 405, 84, 140, 0xf4efe6)
  canvas.rect(138, 384, 106, 24, 0xffffff)
  canvas.rect(144, 391, 94, 9, 0x2b4a68)
  canvas.line(points(190, 384, 190, 342, 176, 356, 204, 356), 3, 0xffffff)
  for (let deck = 0; deck < 5; deck++)
    for (let cabin = 0; cabin < 5; cabin++) canvas.rect(156 + cabin * 15, 420 + deck * 23, 8, 9, 0x4d6b88)
  canvas.polygon(
    points(80, 545, 830, 545, 850, 524, 950, 520, 885, waterline, 110, waterline, 80, 585),
    0x1b2f4a,
  )
  canvas.polygon(points(98, 606, 894, 606, 885, waterline, 110, waterline), 0xb2402f)
  write(canvas, 'Aurelia Star', [690, 562], 17, 0xffffff)
}

function tug(canvas: Canvas, x: number, y: number): void {
  const at = (...xy: number[]) => points(...xy).map(([dx, dy]): Point => [x + dx, y + dy])
  canvas.ellipse([x + 120, y + 3], 150, 7, 0xffffff, 0.45)
  canvas.polygon(at(70, -28, 76, -62, 160, -62, 165, -28), 0xf4efe6)
  canvas.polygon(at(88, -62, 82, -96, 140, -96, 134, -62), 0xffffff)
  canvas.polygon(at(90, -74, 87, -89, 135, -89, 132, -74), 0x2b4a68)
  canvas.line(at(112, -96, 112, -130), 3, 0xffffff)
  canvas.rect(x + 143, y - 84, 14, 24, 0xe3a23b)
  canvas.polygon(at(0, -46, 70, -32, 225, -26, 215, 0, 25, 0), 0xd9573f)
  for (const fender of at(50, -19, 90, -16, 130, -15, 170, -14)) canvas.ellipse(fender, 8, 8, 0x1d2430)
}
