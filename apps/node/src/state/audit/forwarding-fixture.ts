/** Payloads of the audit forwarding commands, for property tests. */
import * as fc from 'fast-check'

const version = fc.nat({ max: 2 })

export const auditForwardingPayloads = {
  'audit.setForwarding': fc.record({
    version,
    server: fc.option(fc.constant({ host: 'logs', port: 6514, ca: null })),
    start: fc.constantFrom(null, 'now', 'beginning'),
    caFingerprints: fc.constant([]),
  }),
  'audit.saveForwardingProgress': fc.record({
    version,
    progress: fc.record({
      position: fc.nat({ max: 50 }),
      deliveredAt: fc.option(fc.nat()),
      failure: fc.option(fc.constant({ code: 'refused', message: 'Refused.', since: 1 })),
    }),
  }),
}
