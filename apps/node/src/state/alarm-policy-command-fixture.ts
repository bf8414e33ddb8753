/** Payloads of the command that saves escalation steps and alarm templates, for property tests. */
import fc from 'fast-check'
import { channelId, line, pick } from './value-fixture.ts'

const few = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 2 })

export const alarmPolicyPayloads = {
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
