import { EventEmitter } from 'node:events'
import { type LineClass, type LineSettings, lineSettings } from '@holdfast/api/contract/edges'
import { expect, test } from 'vitest'
import { LinkUsage } from './link-usage.ts'
import { type LineSocket, PacedLink } from './paced-link.ts'

/** A line in time of its own: what was written into it stands behind everything before. */
class SlowLine extends EventEmitter implements LineSocket {
  bytesWritten = 0
  now = 0
  readonly arrived: { size: number; kind: LineClass; at: number }[] = []
  kbits: number
  readonly #delayMs: number
  /** So much passes at once after a pause, as where a provider limits a line. */
  readonly #burstBytes: number
  #isFreeAt = 0
  readonly #due: { at: number; run: () => void }[] = []

  constructor({ kbits, delayMs, burstBytes = 0 }: { kbits: number; delayMs: number; burstBytes?: number }) {
    super()
    this.kbits = kbits
    this.#delayMs = delayMs
    this.#burstBytes = burstBytes
  }

  send(data: string | Uint8Array, _options: object, sent: () => void): void {
    const kind = String(data).trim() as LineClass
    this.#pass(data.length, (at) => this.arrived.push({ size: data.length, kind, at }))
    sent()
  }

  ping(data: string): void {
    this.#pass(data.length + 6, (at) =>
      this.#later(at + this.#delayMs, () => this.emit('pong', Buffer.from(data))),
    )
  }

  /** Lets time pass, with all that happens in it. */
  async pass(ms: number): Promise<void> {
    const end = this.now + ms
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve))
      await new Promise((resolve) => setImmediate(resolve))
      this.#due.sort((a, b) => a.at - b.at)
      const next = this.#due[0]
      if (next === undefined || next.at > end) break
      this.#due.shift()
      this.now = next.at
      next.run()
    }
    this.now = end
  }

  #pass(size: number, arrived: (at: number) => void): void {
    this.bytesWritten += size
    const msOf = (bytes: number) => bytes / (this.kbits / 8)
    this.#isFreeAt = Math.max(this.#isFreeAt, this.now - msOf(this.#burstBytes)) + msOf(size)
    const at = Math.max(this.now, this.#isFreeAt) + this.#delayMs
    this.#later(at, () => arrived(at))
  }

  #later(at: number, run: () => void): void {
    this.#due.push({ at, run })
  }
}

/** A file without an end, and what is put in front of it. */
function talk(line: SlowLine, settings: Partial<LineSettings> = {}) {
  const forwarded: LineClass[] = []
  let isPaused = false
  const clock = { monotonic: () => line.now }
  const all = lineSettings.parse(settings)
  const usage = new LinkUsage(clock, () => all)
  const next = (kind: LineClass, room: number) => {
    if (kind === 'files' && !isPaused) return kind.padEnd(Math.min(room, 65_536))
    if (forwarded[0] !== kind) return null
    forwarded.shift()
    return kind.padEnd(150)
  }
  const paced = new PacedLink({
    ...{ socket: line, wire: line, sources: [{ next }], usage, clock },
    settings: () => all,
  })
  paced.wake()
  return {
    usage,
    pause: (now: boolean) => {
      isPaused = now
      paced.wake()
    },
    say: (kind: LineClass) => {
      forwarded.push(kind)
      paced.wake()
    },
  }
}

test.each([
  { name: 'a radio', kbits: 32, delayMs: 30 },
  { name: 'a narrow line', kbits: 64, delayMs: 20 },
  { name: 'a telephone line', kbits: 256, delayMs: 40 },
  { name: 'a satellite', kbits: 2_000, delayMs: 300 },
  { name: 'a narrow line that lets bursts through', kbits: 64, delayMs: 2, burstBytes: 64_000 },
  { name: 'a LAN', kbits: 100_000, delayMs: 0.2 },
])(
  'urgent text overtakes a file on $name within 2 s, and the file has nearly all of the line',
  async (kind) => {
    const line = new SlowLine(kind)
    const { say } = talk(line)
    const waited: number[] = []
    for (let i = 0; i < 5; i++) {
      await line.pass(6_000)
      const loggedAt = line.now
      say('urgent')
      await line.pass(4_000)
      waited.push((line.arrived.findLast((each) => each.kind === 'urgent')?.at ?? Infinity) - loggedAt)
    }
    expect(Math.max(...waited)).toBeLessThan(2_000)
    const lately = line.arrived.filter(({ at }) => at > line.now - 10_000)
    const bytes = lately.reduce((sum, { size }) => sum + size, 0)
    expect(bytes).toBeGreaterThan((kind.kbits / 8) * 10_000 * 0.8)
  },
)

test('a line that has become narrow is found to be so before the next file', async () => {
  const line = new SlowLine({ kbits: 100_000, delayMs: 1 })
  const { say, pause } = talk(line)
  await line.pass(3_000)
  pause(true)
  await line.pass(3_000)
  line.kbits = 64
  pause(false)
  await line.pass(1_000)
  const loggedAt = line.now
  say('urgent')
  await line.pass(4_000)
  expect((line.arrived.findLast(({ kind }) => kind === 'urgent')?.at ?? Infinity) - loggedAt).toBeLessThan(
    2_000,
  )
})

test('a class that has had its hour waits for the next one, and holds up no other', async () => {
  const line = new SlowLine({ kbits: 1_000, delayMs: 1 })
  const { say, usage } = talk(line, { hourlyKb: { text: null, marks: null, files: 500 } })
  await line.pass(60_000)
  const files = usage.lastHour().files
  expect(files).toBeGreaterThanOrEqual(500_000)
  expect(files).toBeLessThan(700_000)
  say('text')
  await line.pass(1_000)
  expect(line.arrived.at(-1)?.kind).toBe('text')
  await line.pass(3_700_000)
  expect(usage.lastHour()).toMatchObject({ files: 0 })
  say('text')
  await line.pass(1_000)
  expect(usage.lastHour().files).toBeGreaterThan(0)
})
