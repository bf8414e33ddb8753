import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { TestClock } from './clock-fixture.ts'
import { ReplayGuard } from './replay-guard.ts'

const bounds = { keepMs: 1000, perOwner: 4, inAll: 8, few: 1 }
const full = expect.objectContaining({ code: 'rate-limited' })

describe('ReplayGuard', () => {
  it('admits an identifier once in the time it keeps, whatever the order of events', async () => {
    const event = fc.record({
      owner: fc.constantFrom('x', 'y'),
      id: fc.constantFrom('a', 'b', 'c'),
      ms: fc.nat(2500),
    })
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 60 }), (events) => {
        const clock = new TestClock()
        const guard = new ReplayGuard(bounds, clock)
        const admittedAt = new Map<string, number>()
        for (const { owner, id, ms } of events) {
          clock.advance(ms)
          const age = clock.monotonic() - (admittedAt.get(owner + id) ?? Number.NEGATIVE_INFINITY)
          const admitted = guard.admit(owner, id)
          if (age < bounds.keepMs) expect(admitted).toBe(false)
          if (age >= 3 * bounds.keepMs) expect(admitted).toBe(true)
          if (admitted) admittedAt.set(owner + id, clock.monotonic())
        }
      }),
    )
  })

  it('refuses an owner of too many instead of forgetting, and no other', () => {
    const clock = new TestClock()
    const guard = new ReplayGuard(bounds, clock)
    expect([1, 2, 3, 4].map((id) => guard.admit('x', `id ${id}`))).toEqual([true, true, true, true])
    expect(() => guard.admit('x', 'id 5')).toThrow(full)
    expect(guard.admit('x', 'id 1')).toBe(false)
    expect(guard.admit('y', 'id 5')).toBe(true)
    clock.advance(1000)
    expect(guard.admit('x', 'id 5')).toBe(true)
    expect(guard.admit('x', 'id 1')).toBe(false)
    clock.advance(2000)
    expect(guard.admit('x', 'id 1')).toBe(true)
  })

  it('has room for each who has few when others have taken all', () => {
    const guard = new ReplayGuard(bounds, new TestClock())
    for (const owner of ['x', 'y']) for (const id of ['1', '2', '3', '4']) guard.admit(owner, id)
    expect(guard.admit('z', '1')).toBe(true)
    expect(() => guard.admit('z', '2')).toThrow(full)
  })
})
