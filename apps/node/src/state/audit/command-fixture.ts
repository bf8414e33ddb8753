/** Commands about checkpoints of the audit log, for property tests. */
import * as fc from 'fast-check'
import { signedCheckpoints } from './signer-fixture.ts'

const checkpoints = signedCheckpoints('n_1', [1, 2, 3, 5, 8])
const cosigned = signedCheckpoints('n_2', [1, 2, 3, 5, 8])

export const auditPayloads = {
  'audit.key': fc.constantFrom(checkpoints.key, cosigned.key, { ...cosigned.key, node: 'n_1' }),
  'audit.checkpoint': fc.constantFrom(...checkpoints.checkpoints),
  'audit.cosign': fc.constantFrom(...cosigned.cosignatures, ...checkpoints.cosignatures),
  'audit.disputed': fc.record({
    size: fc.integer({ min: 0, max: 8 }),
    node: fc.constantFrom('n_1', 'n_2'),
    root: fc.constantFrom(
      Buffer.alloc(32, 9).toString('base64'),
      ...checkpoints.checkpoints.map((c) => c.root),
    ),
  }),
}
