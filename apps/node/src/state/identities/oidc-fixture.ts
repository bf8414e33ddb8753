/** Payloads of the single sign-on commands, for property tests. */
import { oidcConfig } from '@holdfast/api/contract/oidc'
import * as fc from 'fast-check'

export const oidcPayloads = {
  'oidc.set': fc.record({
    version: fc.nat({ max: 2 }),
    config: fc.option(fc.constant(oidcConfig.parse({ issuer: 'https://id.example', clientId: 'holdfast' }))),
    sealedSecret: fc.constantFrom(null, 'sealed'),
    caFingerprints: fc.constant([]),
  }),
  'oidc.recordRefusal': fc.constant({ name: 'kari', reason: 'The account is suspended.' }),
}
