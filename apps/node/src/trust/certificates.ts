/** Reads certificates with Node's own parser. ca.ts creates them. */

import { createHash, createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto'
import { lru } from '../platform/lru.ts'

/** A certificate is renewed when this much validity remains: a third of the longest period that browsers accept. */
const renewalMs = 275 * 86_400_000

export interface Fingerprint {
  /** SHA-256 as upper-case pairs joined by colons: how consoles, browsers and openssl show it. */
  colons: string
  /** The same 32 bytes as lower-case hex. */
  hex: string
}

const maxParsed = 64

/** Remembers results by PEM text: requests and periodic jobs ask about the same few certificates, which are slow to parse. */
function cachedByPem(read: (certificate: X509Certificate) => string): (pem: string) => string {
  const results = lru<string, string>(maxParsed)
  return (pem) => {
    const result = results.get(pem) ?? read(new X509Certificate(pem))
    results.set(pem, result)
    return result
  }
}

const fingerprintOf = cachedByPem(({ fingerprint256 }) => fingerprint256)
const keyHashOf = cachedByPem(({ publicKey }) => publicKeyHash(publicKey))

/** SHA-256 of the certificate's DER bytes; the identity of a node. */
export function fingerprint(certificatePem: string): Fingerprint {
  const colons = fingerprintOf(certificatePem)
  return { colons, hex: colons.replaceAll(':', '').toLowerCase() }
}

/** SHA-256 of the certificate's public key (SPKI, DER), hex: the same for every certificate of one key. */
export function keyHash(certificate: X509Certificate | string): string {
  return typeof certificate === 'string' ? keyHashOf(certificate) : publicKeyHash(certificate.publicKey)
}

/** SHA-256 of a public key (SPKI, DER), hex. */
export function publicKeyHash(key: KeyObject): string {
  return createHash('sha256').update(der(key)).digest('hex')
}

/** A public key (PEM) as `readPublicKey` takes it: SPKI, DER, base64. */
export function publicKeyText(pem: string): string {
  return der(createPublicKey(pem)).toString('base64')
}

/** @throws Error if the text is not a public key */
export function readPublicKey(text: string): KeyObject {
  return createPublicKey({ key: Buffer.from(text, 'base64'), type: 'spki', format: 'der' })
}

/** Converts the result of `publicKeyText` back to PEM. @throws Error if the text is not a public key */
export function publicKeyPem(text: string): string {
  return readPublicKey(text).export({ type: 'spki', format: 'pem' }).toString()
}

const der = (key: KeyObject): Buffer => key.export({ type: 'spki', format: 'der' })

export interface Validity {
  /** Milliseconds since 1970. */
  from: number
  until: number
}

export function validity(certificatePem: string): Validity {
  const certificate = new X509Certificate(certificatePem)
  return { from: certificate.validFromDate.getTime(), until: certificate.validToDate.getTime() }
}

/** The host names and IP addresses that a certificate is for. */
export function hostsOf(certificatePem: string): string[] {
  const { subjectAltName = '' } = new X509Certificate(certificatePem)
  return subjectAltName.split(', ').flatMap((name) => /^(?:DNS|IP Address):(.+)$/.exec(name)?.[1] ?? [])
}

/** The host names that a certificate is for. */
export function hostnamesOf(certificatePem: string): string[] {
  const { subjectAltName = '' } = new X509Certificate(certificatePem)
  return subjectAltName.split(', ').flatMap((name) => (name.startsWith('DNS:') ? [name.slice(4)] : []))
}

/** Whether the certificate names a URI. Go 1.26 rejects one without a host, such as `holdfast:node:NAME`, under a CA with name constraints. */
export const hasUriName = (certificatePem: string): boolean =>
  /(^|, )URI:/.test(new X509Certificate(certificatePem).subjectAltName ?? '')

/** Whether the certificate expires soon after `nowMs`, or has already expired. */
export function renewalDue(certificatePem: string, nowMs: number): boolean {
  return validity(certificatePem).until - nowMs <= renewalMs
}

/** Whether the certificate is for the public half of this key. */
export function keyMatches(certificatePem: string, keyPem: string): boolean {
  return new X509Certificate(certificatePem).checkPrivateKey(createPrivateKey(keyPem))
}

/** Whether the CA signed the certificate and is named as its issuer. The validity period is not checked. */
export function issuedBy(certificatePem: string, authorityPem: string): boolean {
  const certificate = new X509Certificate(certificatePem)
  const authority = new X509Certificate(authorityPem)
  return certificate.checkIssued(authority) && certificate.verify(authority.publicKey)
}
