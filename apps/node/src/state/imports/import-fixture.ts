/** Payloads of the import commands, for property tests. */
import * as fc from 'fast-check'
import { channelId, channels, hash, line, pick } from '../value-fixture.ts'

const importId = fc.constant('n_1.i_1')
const personId = pick('p', 6)
const personNo = fc.integer({ min: 1, max: 6 })
const name = fc.constantFrom('anna', 'eva', 'channel1')
const clientId = fc.constantFrom('imported-1', 'imported-2', 'imported-3')
const few = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 3 })
const file = fc.record({ id: pick('f', 3), size: fc.nat(9), digest: fc.constant('ab'), name, type: line })

export const importPayloads = {
  'import.start': fc.record({
    id: importId,
    fileName: line,
    bytes: fc.nat(),
    matchPeople: fc.boolean(),
    source: line,
  }),
  'import.addPeople': fc.record({
    importId,
    people: few(fc.record({ id: personId, name, displayName: line, look: hash, isSuspended: fc.boolean() })),
  }),
  'import.matchPeople': fc.record({ importId, matches: few(fc.record({ id: personId, personId })) }),
  'import.addChannels': fc.record({
    importId,
    channels: few(
      fc.oneof(
        fc.record({ id: channelId, kind: fc.constantFrom('open', 'group'), name, topic: line }),
        fc.record({
          id: channelId,
          kind: fc.constant('direct'),
          people: fc.uniqueArray(personId, { minLength: 2, maxLength: 3 }),
        }),
      ),
    ),
  }),
  'import.addEntries': fc.record({
    entries: few(
      fc.record(
        {
          kind: fc.constantFrom('message', 'message', 'reaction', 'pin'),
          channelNo: fc.integer({ min: 1, max: channels }),
          personNo,
          clientId,
          at: fc.nat(2000),
          body: line,
          target: fc.tuple(personNo, clientId),
          files: few(file),
        },
        { requiredKeys: ['kind', 'channelNo', 'personNo', 'clientId', 'at', 'body'] },
      ),
    ),
  }),
  'import.finishChannels': fc.record({
    importId,
    channels: few(
      fc.record({ id: channelId, members: few(personId), managers: few(personId), isArchived: fc.boolean() }),
    ),
  }),
  'import.end': fc.record({
    id: importId,
    fileName: line,
    state: fc.constantFrom('done', 'failed', 'cancelled'),
    counts: fc.constant(null),
    skipped: fc.nat(),
  }),
}
