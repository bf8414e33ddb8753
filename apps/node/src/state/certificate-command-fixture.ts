/** Payloads of the commands about site certificates. */
import { acmeConfig, type CertificateView } from '@holdfast/api/contract/certificate'
import * as fc from 'fast-check'

const names = ['chat.example.org']
const scope = fc.constant('core')
const acmeId = fc.constantFrom('a', 'b')
const text = fc.constant('text')
const view = fc.constantFrom('import', 'request').map(
  (source): CertificateView => ({
    source,
    names,
    unusedNames: [],
    replacedNames: [],
    subject: 'chat',
    issuer: 'CA',
    trustAnchor: 'CA',
    fingerprint: 'AA',
    notBefore: 0,
    notAfter: 1,
  }),
)
const config = fc.constant(acmeConfig.parse({ directoryUrl: 'https://ca.example.org/acme', names }))

export const certificatePayloads = {
  'certificate.request': fc.record({
    scope,
    request: fc.constant({ names, keyType: 'rsa-2048', csr: 'text', sealedKey: 'text' }),
  }),
  'certificate.install': fc.record({
    scope,
    view,
    chain: text,
    sealedKey: text,
    acmeId: fc.constantFrom(null, 'a'),
  }),
  'certificate.order': fc.record({
    scope,
    acme: fc.record({ id: acmeId, config, sealedAccountKey: text, sealedHmacKey: text }),
  }),
  'certificate.orderFailed': fc.record({ scope, acmeId, error: text }),
  'certificate.remove': fc.record({ scope, requestOnly: fc.boolean() }),
  'certificate.acceptCa': fc.record({ anchor: text }),
  'certificate.delivered': fc.record({ scope, id: fc.option(text) }),
  'certificate.reportFiles': fc.record({ node: fc.constantFrom('n_1', 'n_2'), view: fc.option(view) }),
}
