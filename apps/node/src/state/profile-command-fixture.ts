import * as fc from 'fast-check'
import { channelId, line, pick } from './value-fixture.ts'

const personId = pick('p', 6)

/** Payloads of the commands about profiles, default channels and group conversations. */
export const profilePayloads = {
  'profile.update': fc.record(
    {
      picture: fc.constantFrom(null, '/9j/AAAA', '/9j/BBBB'),
      status: fc.option(fc.record({ emoji: fc.constant('☕'), text: line, until: fc.option(fc.nat()) })),
    },
    { requiredKeys: [] },
  ),
  'profile.clear': fc.record({ id: personId, field: fc.constantFrom('picture', 'status') }),
  'channel.setDefault': fc.record({ id: channelId, isDefault: fc.boolean(), addEveryone: fc.boolean() }),
  'channel.directGroup': fc.record({
    id: channelId,
    people: fc.uniqueArray(personId, { minLength: 2, maxLength: 3 }),
    retentionDays: fc.constant(null),
  }),
}
