import { expect, test } from 'vitest'
import { TestFacility } from '../intake-fixture.ts'

test("a device's latest alarm is a repeat for 1 minute from its posting, whatever other devices send", async () => {
  const facility = new TestFacility()
  const { clock, log } = facility
  const { send } = facility.start({ isEdge: true })
  const isPosted = async (device: string, text: string) => {
    const before = log.length
    await send(text, { device })
    return log.length > before
  }
  expect([await isPosted('a', 'hot'), await isPosted('b', 'hot'), await isPosted('a', 'hot')]).toEqual([
    true,
    true,
    false,
  ])
  expect([await isPosted('a', 'cold'), await isPosted('a', 'hot')]).toEqual([true, true])
  clock.advance(59_000)
  expect(await isPosted('a', 'hot')).toBe(false)
  clock.advance(1000)
  expect(await isPosted('a', 'hot')).toBe(true)
})
