import { X509Certificate } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { PushCa } from '../../../state/apply/tokens.ts'

/**
 * Validates the CA certificates of an outgoing webhook, and drops the text around them.
 * @throws HoldfastError `bad-request`
 */
export function parsePushCa(text: string, pushTo: string | null): PushCa {
  if (pushTo === null || new URL(pushTo).protocol !== 'https:')
    throw new HoldfastError('bad-request', 'pushCa: applies only to an outgoing webhook with an https URL')
  const blocks = text.split('-----BEGIN CERTIFICATE-----').slice(1)
  const certificates = blocks.map((block, index) => {
    try {
      const [base64 = ''] = block.split('-----END', 1)
      return new X509Certificate(Buffer.from(base64, 'base64'))
    } catch {
      throw new HoldfastError('bad-request', `pushCa: certificate ${index + 1} is damaged or incomplete`)
    }
  })
  return {
    pem: certificates.map((certificate) => certificate.toString()).join(''),
    fingerprints: certificates.map(({ fingerprint256 }) => fingerprint256),
  }
}
