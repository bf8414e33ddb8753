import { expect, test } from 'vitest'
import { urgentBesideFile } from './narrow-site.ts'

test.each([
  { kbits: 64, bytes: 500_000, delayMs: 50 },
  { kbits: 256, bytes: 1_500_000, loss: 0.01 },
])('on a line of $kbits kbit/s urgent messages overtake a file, in both directions', async (plan) => {
  const { up, down } = await urgentBesideFile(plan)
  console.info(JSON.stringify({ ...plan, up, down }))
  expect(up.isBesideFile).toBe(true)
  expect(down.isBesideFile).toBe(true)
})
