/** Payloads of the commands that save alarm policies and duty roles, for property tests. */
import * as fc from 'fast-check'
import { channelId, line, pick } from './value-fixture.ts'

const few = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 2 })

const role = pick('dr', 1)
const people = fc.array(pick('p', 2), { minLength: 1, maxLength: 2 })
const shift = people.map((ids) => ({ days: ['mon'], from: '22:00', to: '06:00', people: ids }))
const period = fc.record({ from: fc.nat(), until: fc.nat(), people, source: fc.constant('plan') })

export const alarmPolicyPayloads = {
  'duty.create': fc.record({
    id: role,
    name: line,
    handle: fc.constantFrom('duty', 'anna'),
    channel: channelId,
    timeZone: fc.constant('UTC'),
    ringFirst: fc.boolean(),
  }),
  'duty.update': fc.record({ role, changes: fc.record({ shifts: few(shift) }) }),
  'duty.updateCycle': fc.record({
    role,
    changes: fc.record({
      cycle: few(fc.oneof(pick('p', 2), pick('g', 1))).map((cell) => ({
        startsOn: '2027-01-04',
        rows: [{ name: '', from: '22:00', to: '06:00', cells: [cell, []] }],
      })),
      allowsGaps: fc.boolean(),
    }),
  }),
  'duty.addCover': fc.record({
    role,
    id: pick('do', 1),
    people,
    replaces: pick('p', 2),
    from: fc.nat(),
    until: fc.maxSafeNat(),
  }),
  'duty.remove': fc.record({ role }),
  'duty.addOverride': fc.record({ role, id: pick('do', 1), people, from: fc.nat(), until: fc.maxSafeNat() }),
  'duty.removeOverride': fc.record({ role, id: pick('do', 1) }),
  'duty.record': fc.record({
    role,
    version: fc.nat(1),
    ended: few(period),
    current: fc.option(period.map((each) => ({ ...each, name: 'Duty' }))),
  }),
  'duty.expire': fc.record({ role, before: fc.nat() }),
  'alarmPolicy.set': fc.record(
    {
      channel: channelId,
      newSender: fc.record({ id: pick('pe', 2), name: fc.constantFrom('holdfast-alarms', 'anna') }),
      steps: few(fc.record({ afterMs: fc.nat(), people: few(pick('p', 4)), channels: few(channelId) })),
      templates: few(
        fc.record({
          name: line,
          text: line,
          ack: fc.constant({ withinMs: 60_000, from: 'all' }),
          priority: fc.constant('urgent'),
        }),
      ),
    },
    { requiredKeys: ['channel', 'newSender'] },
  ),
}
