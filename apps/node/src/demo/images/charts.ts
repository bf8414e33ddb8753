/** The berth plan and the tide chart. */
import { tideMetres } from '../wording.ts'
import { Canvas, gradient, type Point, points } from './canvas.ts'
import { write } from './lettering.ts'

const hourMs = 3_600_000
const [left, right, top, bottom] = [170, 1140, 170, 700]
const ink = 0x1b2f4a
const faint = 0xdde4ea
const accent = 0xd9573f

const xOf = (hours: number): number => left + ((right - left) * hours) / 24

/** A sheet whose horizontal axis has the 24 hours from `startAt`. */
function sheet(title: string, startAt: number): Canvas {
  const canvas = new Canvas()
  canvas.rect(0, 0, 1200, 800, 0xf8fafb)
  canvas.rect(0, 0, 1200, 120, ink)
  write(canvas, title, [60, 38], 44, 0xffffff)
  write(canvas, 'Port of Kaldvik', [868, 50], 22, 0x9fc6d6)
  for (let hours = 0; hours <= 24; hours += 4) {
    canvas.rect(xOf(hours) - 1, top, 2, bottom - top, faint)
    const time = new Date(startAt + hours * hourMs).toTimeString().slice(0, 5)
    write(canvas, time, [xOf(hours) - 38, bottom + 26], 20, ink)
  }
  return canvas
}

const hourOf = (at: number): number => new Date(at).setMinutes(0, 0, 0)

const calls: [berth: number, from: number, to: number, vessel: string, colour: number][] = [
  [1, 0, 8, 'Baltic Heron', 0x35588f],
  [1, 11, 22, 'Nordic Plover', 0x35588f],
  [2, 2, 17, 'Aurelia Star', accent],
  [2, 18.5, 24, 'Dagny', 0x2a7f8e],
  [3, 0, 6, 'Hai Feng', 0x2a7f8e],
  [3, 8, 20, 'Tasman Reefer', 0x4f8f62],
  [4, 0, 24, 'Closed for dredging', 0x8b97a3],
  [5, 4, 13, 'Kestrel Bay', 0xcf8a1e],
  [5, 15, 24, 'Sankt Olav', 0x35588f],
]

export function berthPlan(now: number): Canvas {
  const canvas = sheet('Berth plan', hourOf(now) - 2 * hourMs)
  const rowHeight = (bottom - top) / 5
  for (let berth = 1; berth <= 5; berth++) {
    canvas.rect(40, top + berth * rowHeight - 1, right - 40, 2, faint)
    write(canvas, `Berth ${berth}`, [40, top + (berth - 0.5) * rowHeight - 9], 18, ink)
  }
  for (const [berth, from, to, vessel, colour] of calls) {
    const [stern, bow, y] = [xOf(from), xOf(to), top + (berth - 0.5) * rowHeight]
    const shoulder = berth === 4 ? bow : bow - 40
    canvas.polygon(points(stern, y - 34, shoulder, y - 34, bow, y, shoulder, y + 34, stern, y + 34), colour)
    write(canvas, vessel, [stern + 22, y - 11], 22, 0xffffff)
  }
  return canvas
}

export function tideChart(now: number): Canvas {
  const startAt = hourOf(now)
  const canvas = sheet('Tide', startAt)
  const yOf = (metres: number): number => bottom - ((bottom - top) * metres) / 3.4
  for (const metres of [0, 1, 2, 3]) {
    canvas.rect(left, yOf(metres) - 1, right - left, 2, faint)
    write(canvas, `${metres}.0 m`, [60, yOf(metres) - 10], 20, ink)
  }
  const curve = Array.from(
    { length: 97 },
    (_, i): Point => [xOf(i / 4), yOf(tideMetres(startAt + (i / 4) * hourMs))],
  )
  canvas.polygon([...curve, [right, bottom], [left, bottom]], gradient(top, bottom, 0x2a9db3, 0xcfe9f0), 0.8)
  canvas.line(curve, 6, 0x17677a)
  for (let x = left; x < right; x += 28) canvas.rect(x, yOf(2) - 2, 16, 4, accent)
  curve.forEach(([x, y], i) => {
    const isHighWater = y < (curve[i - 1]?.[1] ?? 0) && y <= (curve[i + 1]?.[1] ?? 0)
    if (!isHighWater) return
    canvas.ellipse([x, y], 11, 11, accent)
    const time = new Date(startAt + (i / 4) * hourMs).toTimeString().slice(0, 5)
    write(canvas, `HW ${time}`, [Math.min(x - 76, 1020), y - 52], 24, ink)
  })
  return canvas
}
