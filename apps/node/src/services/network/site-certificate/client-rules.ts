/**
 * Defects that OpenSSL tolerates, but for which Chromium refuses a chain. Android's TLS library is also BoringSSL.
 * The test handshake in `chain.ts` finds the others.
 */

import type { X509Certificate } from 'node:crypto'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { BitString, fromBER, Integer } from 'asn1js'
import { caCertificates } from '../../../trust/certificate-problem.ts'
import { childAt, childrenOf, extensionOf, oidOf } from '../../../trust/der.ts'
import { commonName, isRoot } from './chain.ts'
import { refusal } from './refusal.ts'

export interface Defect {
  kind: 'key-usage' | 'key' | 'signature' | 'basic-constraints'
  message: NodeText
}

/** RSA PKCS #1 v1.5 and ECDSA, each with SHA-256, SHA-384 and SHA-512. */
const signatureOids = /^1\.2\.840\.(113549\.1\.1\.1[123]|10045\.4\.3\.[234])$/
const pssOid = '1.2.840.113549.1.1.10'
/** The salt length in bytes, by the OID of SHA-256, SHA-384 and SHA-512. */
const pssSalts: Record<string, number> = {
  '2.16.840.1.101.3.4.2.1': 32,
  '2.16.840.1.101.3.4.2.2': 48,
  '2.16.840.1.101.3.4.2.3': 64,
}
const curves = ['prime256v1', 'secp384r1', 'secp521r1']
const keyUsageOid = '2.5.29.15'
const digitalSignatureBit = 0x80

/** @param chain leaf first, with or without its root */
export function defectsOf(chain: readonly X509Certificate[]): Defect[] {
  return chain.flatMap((certificate, index) => {
    const name = commonName(certificate.subject)
    // Clients check neither the signature nor the extensions of a root.
    const isIssued = !isRoot(certificate)
    const defects: Defect[] = []
    if (index === 0 && !allowsSigning(certificate))
      defects.push({
        kind: 'key-usage',
        message: msg`The certificate’s key usage lacks digitalSignature, so browsers and Android reject it. Request a certificate with that key usage.`,
      })
    if (!hasSupportedKey(certificate))
      defects.push({
        kind: 'key',
        message: msg`Browsers reject the key type of the certificate "${name}". Use RSA, or ECDSA with the named curve P-256 or P-384.`,
      })
    if (isIssued && !hasSupportedSignature(certificate))
      defects.push({
        kind: 'signature',
        message: msg`Browsers reject the signature of the certificate "${name}" (${certificate.signatureAlgorithm ?? certificate.signatureAlgorithmOid}). Have it signed with RSA or ECDSA, and SHA-256, SHA-384 or SHA-512. RSA-PSS needs a salt as long as the hash.`,
      })
    if (index > 0 && isIssued && !certificate.ca)
      defects.push({
        kind: 'basic-constraints',
        message: msg`The issuer "${name}" is not marked as a CA, so TLS clients would reject the chain. Use a CA whose certificate has CA:TRUE and keyCertSign.`,
      })
    return defects
  })
}

/**
 * @param inService PEM of the chain that an unattended renewal replaces. A defect that it has too is tolerated: the renewal
 * locks out no further client, while a refusal would let the certificate expire for the clients that accept it.
 * @throws HoldfastError `bad-request`
 */
export function refuseDefects(chain: readonly X509Certificate[], inService: string | null = null): void {
  const tolerated = defectsOf(caCertificates(inService)).map(({ kind }) => kind)
  const defect = defectsOf(chain).find(({ kind }) => !tolerated.includes(kind))
  if (defect !== undefined) throw refusal(defect.message)
}

/** TLS 1.3 always signs with the server's key (RFC 8446, section 4.4.2.2). Without the extension, any usage is allowed. */
function allowsSigning(certificate: X509Certificate): boolean {
  const keyUsage = extensionOf(certificate, keyUsageOid)
  if (keyUsage === undefined) return true
  const [bits = 0] = keyUsage instanceof BitString ? keyUsage.valueBlock.valueHexView : []
  return (bits & digitalSignatureBit) !== 0
}

function hasSupportedKey({ publicKey }: X509Certificate): boolean {
  if (publicKey.asymmetricKeyType === 'rsa') return true
  if (!curves.includes(publicKey.asymmetricKeyDetails?.namedCurve ?? '')) return false
  // Node also names a curve that the key gives as explicit parameters.
  const { result: key } = fromBER(publicKey.export({ type: 'spki', format: 'der' }))
  return oidOf(childAt(key, 0, 1)) !== ''
}

function hasSupportedSignature({ signatureAlgorithmOid, raw }: X509Certificate): boolean {
  if (signatureAlgorithmOid !== pssOid) return signatureOids.test(signatureAlgorithmOid)
  // RFC 4055, section 3.1
  const [hash, mask, salt] = childrenOf(childAt(fromBER(raw).result, 1, 1))
  const hashOid = oidOf(childAt(hash, 0, 0))
  const saltBytes = childAt(salt, 0)
  return (
    oidOf(childAt(mask, 0, 1, 0)) === hashOid &&
    saltBytes instanceof Integer &&
    saltBytes.valueBlock.valueDec === pssSalts[hashOid]
  )
}
