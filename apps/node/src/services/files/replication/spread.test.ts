import { expect, test } from 'vitest'
import { noRoom } from '../upload/room.ts'
import { spread, type Taker } from './spread.ts'

/** Time passes only where somebody waits. */
function world() {
  const clock = { time: 0 }
  const pause = async (ms: number) => {
    clock.time += ms
  }
  return { clock, options: { needed: 1, isWanted: () => true, now: () => clock.time, pause } }
}
const failing = (name: string, error: Error): Taker => ({ name, take: () => Promise.reject(error) })

test('regression: a large file is waited for as long as it is being copied', async () => {
  const { clock, options } = world()
  const take = async () => {
    await options.pause(10_000)
    return clock.time >= 3600_000
  }
  await spread({ ...options, takers: [{ name: 'slow', take }] })
  expect(clock.time).toBe(3600_000)
})

test('within a minute the sender hears what hinders each node', async () => {
  const { clock, options } = world()
  const takers = [failing('node2', noRoom()), failing('node3', new Error('ECONNREFUSED'))]
  await expect(spread({ ...options, takers })).rejects.toMatchObject({
    code: 'no-quorum',
    message: expect.stringContaining(': node2 is out of disk space, node3 is not responding.'),
  })
  expect(clock.time).toBeLessThan(60_000)
})

test('nobody waits for files that were deleted meanwhile', async () => {
  const { clock, options } = world()
  await spread({ ...options, takers: [failing('node2', noRoom())], isWanted: () => clock.time < 3000 })
  expect(clock.time).toBe(3000)
})
