/**
 * Whether a certificate of the vendor may sign releases.
 *
 * The file of the release root may end with the root's revocation list (RFC 5280, section 5). It comes with each release, so it is
 * as trusted as the root. Its date stands in for today's, which a machine without internet may not know.
 */
import type { X509Certificate } from 'node:crypto'
import { loadX509 } from '../../trust/ca.ts'

/** id-kp-codeSigning (RFC 5280, section 4.2.1.12). */
const codeSigning = '1.3.6.1.5.5.7.3.3'
const listPattern = /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/

/**
 * @param chain from the signer to the certificate that the root issued
 * @returns why it may not, as the end of "a key that …"; null: it may
 */
export async function signerFault(
  chain: readonly X509Certificate[],
  rootPem: string,
): Promise<string | null> {
  // Node's `keyUsage` is the extended one; a certificate without it is good for any purpose.
  if (chain[0]?.ca || chain.some(({ keyUsage }) => keyUsage !== undefined && !keyUsage.includes(codeSigning)))
    return 'is not authorised to sign releases'
  const [text] = listPattern.exec(rootPem) ?? []
  if (text === undefined) return null
  const list = new (await loadX509()).X509Crl(text)
  const serial = BigInt(`0x${chain.at(-1)?.serialNumber}`)
  if (list.entries.some(({ serialNumber }) => BigInt(`0x${serialNumber}`) === serial))
    return 'the vendor has revoked'
  return chain.some(({ validToDate }) => validToDate < list.thisUpdate) ? 'has expired' : null
}
