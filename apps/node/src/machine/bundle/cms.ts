/**
 * Opens a signed message (RFC 5652, SignedData) as `openssl cms -verify -binary -purpose any -no_check_time` does, without
 * openssl, which neither a container nor every Debian machine has:
 *
 *   1 parse · 2 find the signer's certificate · 3 its chain ends at the given root · 4 the signed attributes name the
 *   content's digest · 5 the signature is the signer's
 *
 * Purpose, dates and withdrawal of a certificate are for the caller to judge (release-signer.ts).
 */
import { createHash, verify, X509Certificate } from 'node:crypto'
import type { SignedMessage } from './signed-message.ts'

/** Certificates from the signer to the root, both counted. */
const maxChain = 5
/** Certificates in a message. Checking chains is costly, so a sender must not be able to ask for many. */
const maxCertificates = 8
const digests: Readonly<Record<string, string>> = {
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
}
/** With RSA the digest is that of the signer's info; the others name it themselves. */
const signatures: Readonly<Record<string, { key: 'rsa' | 'ec'; digest: string | null }>> = {
  '1.2.840.113549.1.1.1': { key: 'rsa', digest: null },
  '1.2.840.113549.1.1.11': { key: 'rsa', digest: 'sha256' },
  '1.2.840.113549.1.1.12': { key: 'rsa', digest: 'sha384' },
  '1.2.840.113549.1.1.13': { key: 'rsa', digest: 'sha512' },
  '1.2.840.10045.4.3.2': { key: 'ec', digest: 'sha256' },
  '1.2.840.10045.4.3.3': { key: 'ec', digest: 'sha384' },
  '1.2.840.10045.4.3.4': { key: 'ec', digest: 'sha512' },
}
/** The message is not one that the root vouches for. */
export class SignatureError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'SignatureError'
  }
}

/** The content alone, where every certificate below the root may sign. @throws SignatureError */
export async function verifiedContent(der: Buffer, rootPem: string): Promise<Buffer> {
  return (await verifiedMessage(der, rootPem)).content
}

/**
 * @param der the message with its content
 * @param rootPem certificate of the root
 * @returns the content, which the root vouches for, and the certificates from its signer to the one that the root issued
 * @throws SignatureError
 */
export async function verifiedMessage(
  der: Buffer,
  rootPem: string,
): Promise<{ content: Buffer; chain: X509Certificate[] }> {
  const message = await parsed(der)
  const { content, attributes } = message
  const digest = digests[message.digest]
  const method = signatures[message.method]
  if (digest === undefined || method === undefined || (method.digest ?? digest) !== digest)
    throw new SignatureError('its signature algorithm is not accepted')
  if (attributes !== null && !createHash(digest).update(content).digest().equals(attributes.messageDigest))
    throw new SignatureError('its content does not match the signature')
  const signed = attributes?.signed ?? content
  const root = new X509Certificate(rootPem)
  const isBy = ({ publicKey }: X509Certificate) =>
    publicKey.asymmetricKeyType === method.key && verify(digest, signed, publicKey, message.signature)
  let chain: X509Certificate[] | null
  try {
    const certificates = message.certificates.map((each) => new X509Certificate(each))
    chain = firstChain(certificates.filter(isBy), { root, all: certificates })
  } catch (cause) {
    throw new SignatureError('a certificate in it cannot be used', { cause })
  }
  if (chain === null) throw new SignatureError('its signer does not chain to the root certificate')
  return { content, chain }
}

async function parsed(der: Buffer): Promise<SignedMessage> {
  const { readSignedMessage } = await import('./signed-message.ts')
  try {
    const message = readSignedMessage(der)
    if (message.certificates.length > maxCertificates)
      throw new Error(`it contains more than ${maxCertificates} certificates`)
    return message
  } catch (cause) {
    throw new SignatureError(`it is not a signed message: ${(cause as Error).message}`, { cause })
  }
}

/** The first chain of the message's certificates that leads from one of the candidates to the root. */
function firstChain(
  candidates: readonly X509Certificate[],
  among: { root: X509Certificate; all: readonly X509Certificate[] },
  depth = 1,
): X509Certificate[] | null {
  if (depth === maxChain) return null
  for (const certificate of candidates) {
    if (isIssuedBy(certificate, among.root)) return [certificate]
    const issuers = among.all.filter(
      (issuer) =>
        issuer.ca && issuer.fingerprint256 !== certificate.fingerprint256 && isIssuedBy(certificate, issuer),
    )
    const above = firstChain(issuers, among, depth + 1)
    if (above !== null) return [certificate, ...above]
  }
  return null
}

function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)
}
