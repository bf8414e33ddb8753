/** A stroke font of capitals and digits, so that the images need no installed font. */
import type { Canvas, Point } from './canvas.ts'

/** Spaces separate the strokes. Each pair of digits is a point on a grid that is 4 wide and 6 high. */
const glyphs: Readonly<Record<string, string>> = {
  A: '062046 1434',
  B: '03334241300006364544 4433',
  C: '4130100105163645',
  D: '00304145360600',
  E: '40000646 0333',
  F: '400006 0333',
  G: '41301001051636454323',
  H: '0006 4046 0343',
  I: '1030 2026 1636',
  J: '4045361605',
  K: '0006 4004 1346',
  L: '000646',
  M: '0600234046',
  N: '06004640',
  O: '103041453616050110',
  P: '06003041423303',
  Q: '103041453616050110 2446',
  R: '06003041423303 2346',
  S: '413010010213334445361605',
  T: '0040 2026',
  U: '000516364540',
  V: '002640',
  W: '0016233640',
  X: '0046 4006',
  Y: '002340 2326',
  Z: '00400646',
  0: '103041453616050110',
  1: '112026 1636',
  2: '01103041420646',
  3: '01103041423323 334445361605',
  4: '36300444',
  5: '400002324345361605',
  6: '30100105163645443303',
  7: '004016',
  8: '13020110304142331304051636454433',
  9: '16364541301001021343',
  '.': '26',
  ':': '22 25',
  '-': '1333',
  ' ': '',
}

/** Writes from the top left corner; `size` is the height of a capital. @throws Error for a character without a glyph */
export function write(canvas: Canvas, text: string, [left, top]: Point, size: number, colour: number): void {
  const unit = size / 6
  for (const [index, character] of [...text.toUpperCase()].entries()) {
    const glyph = glyphs[character]
    if (glyph === undefined) throw new Error(`The demo's font has no character ${character}.`)
    for (const stroke of glyph.split(' ')) {
      const path = (stroke.match(/../g) ?? []).map(
        ([x, y]): Point => [left + (index * 5.8 + Number(x)) * unit * 0.85, top + Number(y) * unit],
      )
      canvas.line(path, Math.max(2.1, unit * 0.85), colour)
    }
  }
}
