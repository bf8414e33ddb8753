/** Commands about updates of edge nodes and relays, for property tests. */
import * as fc from 'fast-check'
import { idOf } from './machine-fixture.ts'
import { siteProgressSchema } from './site-update.ts'

const site = fc.constantFrom(idOf('e', 1), idOf('e', 2))
const sites = fc.array(site, { maxLength: 2 })
const bundle = fc.constantFrom('a'.repeat(64), 'b'.repeat(64))
const file = fc.constantFrom('ub_1', 'ub_2')
const id = fc.constantFrom('up_1', 'up_2')

export const siteUpdatePayloads = {
  'siteUpdate.storeBundle': fc.record({
    id: bundle,
    file,
    bytes: fc.nat(),
    version: fc.constant('0.2.0'),
    minVersion: fc.constant('0.1.0'),
    compatible: fc.constant('holdfast-x86_64'),
    architectures: fc.constant(['amd64']),
  }),
  'siteUpdate.deleteBundle': fc.record({ file }),
  'siteUpdate.send': fc.record({ id, bundle, sites }),
  'siteUpdate.install': fc.record({ sites, again: fc.boolean() }),
  'siteUpdate.cancel': fc.record({ sites }),
  'siteUpdate.report': fc.record({
    site,
    machine: fc.constant({
      version: '0.1.0',
      linkVersion: '0.1.0',
      kind: 'package',
      installs: 'deb',
      target: 'amd64',
    }),
    progress: fc.option(
      fc.record({
        id,
        phase: fc.constantFrom(...siteProgressSchema.shape.phase.options),
        receivedBytes: fc.nat(),
        reason: fc.constantFrom(null, 'a table is missing'),
        wasRolledBack: fc.boolean(),
      }),
    ),
  }),
}
