import { expect, test } from 'vitest'
import type { PersonRecord } from '../../../state/directory.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { receive } from './alarm.ts'
import { SiteHistory } from './site-history.ts'

test("a device's latest alarm is a repeat for 1 minute from its posting, whatever other devices send", () => {
  const clock = new TestClock()
  const history = new SiteHistory(clock)
  const isPosted = (device: string, text: string) => {
    const from = {
      address: '10.0.1.7',
      protocol: 'syslog',
      program: {} as PersonRecord,
      receivedAt: 0,
    } as const
    const alarm = receive({ text, device, priority: 'normal' }, from)
    const { newId, repeats } = history.lookUp(alarm, 'pumps')
    history.advance(alarm, 'pumps', repeats ?? { id: newId, seq: 0 })
    return repeats === null
  }
  expect([isPosted('a', 'hot'), isPosted('b', 'hot'), isPosted('a', 'hot')]).toEqual([true, true, false])
  expect([isPosted('a', 'cold'), isPosted('a', 'hot')]).toEqual([true, true])
  clock.advance(59_000)
  expect(isPosted('a', 'hot')).toBe(false)
  clock.advance(1000)
  expect(isPosted('a', 'hot')).toBe(true)
})
