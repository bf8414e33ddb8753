import { expect, test } from 'vitest'
import { stayedSilent } from './fault.ts'

const delayed = { silenced: true, delayed: true, fault: { delayMs: 60_000 } }

test.each([
  ['during its delay', delayed, { silencedUntil: 61_000 }, false],
  ['ringing after its delay', delayed, {}, false],
  ['taken after its delay', delayed, { closed: { at: 70_000 } }, false],
  ['cleared within its delay', delayed, { closed: { at: 30_000 } }, true],
  ['ringing after maintenance', { silenced: true }, {}, false],
  ['ended by an all-clear in maintenance', { silenced: true }, { closed: { at: 70_000 } }, true],
])('whether an alarm is labelled as sent without ringing: %s', (_, data, alarm, expected) => {
  expect(stayedSilent({ data }, { at: 1000, closed: null, ...alarm })).toBe(expected)
})
