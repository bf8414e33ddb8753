/** Payloads of the directory sync's commands, for property tests. */
import * as fc from 'fast-check'

const few = fc.nat({ max: 2 })

export const ldapSyncPayloads = {
  'ldap.recordSync': fc.oneof(
    fc.record({
      outcome: fc.constant('applied'),
      durationMs: few,
      directoryUsers: few,
      counts: fc.record({ create: few, update: few, suspend: few, reactivate: few, skip: few }),
      isConfirmed: fc.boolean(),
    }),
    fc.record({
      outcome: fc.constant('held'),
      hold: fc.record({ suspensions: few, accounts: few, confirmation: fc.constantFrom('a', 'b') }),
    }),
    fc.constant({ outcome: 'failed', message: 'The directory is unreachable.' }),
  ),
}
