/**
 * The facility's certificate authority: P-256 keys, SHA-256, X.509 version 3 (RFC 5280).
 *
 * The X.509 library takes 0.1 s to load, so it is loaded only to create a certificate. A node that starts with its existing
 * certificates does not load it.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, randomBytes } from 'node:crypto'
import { isIP, SocketAddress } from 'node:net'
import { domainToASCII } from 'node:url'
import type { Extension, JsonGeneralName, JsonName } from '@peculiar/x509'
import { validity } from './certificates.ts'
import { derivedKey } from './derived-key.ts'
import type { PublicJwk } from './dpop.ts'
import {
  nameConstraints,
  nameConstraintsId,
  type PermittedNames,
  permittedNames,
} from './name-constraints.ts'

const dayMs = 24 * 3600_000

export const certificateLimits = {
  /** Users install the CA by hand, once, so it must outlive the machines. */
  authorityDays: 20 * 365,
  /** The longest validity that Apple's systems accept for a server certificate, even under a private CA. */
  nodeDays: 825,
  /** A node certificate stays valid for at least this long by the machine's clock, even beyond `nodeDays` (`clock-ahead.ts`). */
  nodeDaysAfterClock: 90,
  deviceDays: 365,
  /**
   * The part of `nodeDays` by which a certificate is backdated. It is then valid for a client whose clock is behind, and at the
   * correct time if the issuer's clock was ahead.
   */
  nodeDaysBefore: 365,
  /** Allows 1 intermediate CA, so that an edge site can issue its own certificates and the root key can be kept offline. */
  pathLength: 1,
  /** Names and addresses in one node's certificate. */
  alternativeNames: 128,
  /** Characters of a name in a subject (RFC 5280, appendix A.1: ub-common-name, ub-organization-name). */
  subjectCharacters: 64,
} as const

/** Certificates that browsers never see are valid from this date, whatever the issuer's clock says. */
const longAgo = Date.UTC(2000, 0)
/** A clock that reads earlier than this is wrong, because this program was written later. */
const programMs = Date.UTC(2026, 0)

const serialBytes = 16
const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const
/** userId (RFC 4519, section 2.39). */
const userIdType = '0.9.2342.19200300.100.1.1'

/** A certificate and its private key (PKCS #8), both PEM. */
export interface KeyedCertificate {
  certificate: string
  key: string
}

export interface IssuedCertificate {
  /** PEM. */
  certificate: string
  /** 32 hex digits, lower case. */
  serial: string
  /** Milliseconds since 1970. */
  expiresAt: number
}

export interface AuthorityRequest {
  facility: string
  /** The name constraints. Null permits any name, which is acceptable only for a CA that users do not install. */
  permitted: PermittedNames | null
  /** Milliseconds since 1970. */
  nowMs: number
}

export interface NodeRequest {
  nodeName: string
  hostnames: readonly string[]
  /** IPv4 and IPv6, without zone. */
  ipAddresses: readonly string[]
  /** SPKI, PEM. */
  publicKey: string
  nowMs: number
  /** The machine's clock, when it may be ahead of `nowMs`. */
  clockMs?: number
  /** The certificate is presented only to other nodes, which accept any validity period. */
  isInternal?: boolean
  /** Organizational unit of the subject. */
  unit?: string
}

export interface DeviceRequest {
  deviceId: string
  personName: string
  deviceName: string
  publicKey: PublicJwk
  nowMs: number
}

/** A fresh P-256 key pair: SPKI and PKCS #8, PEM. */
export function createKeyPair(): { publicKey: string; privateKey: string } {
  return generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  })
}

/** Creates a facility's self-signed CA. */
export async function createAuthority(request: AuthorityRequest): Promise<KeyedCertificate> {
  // The random suffix distinguishes the CAs of 2 facilities with the same name in one trust store.
  const tail = randomBytes(3).toString('hex').toUpperCase()
  const name: JsonName = [{ O: [subjectText(request.facility)] }, { CN: [`Holdfast CA ${tail}`] }]
  return signItself(createKeyPair().privateKey, name, { ...request, untilMs: endOf(request) })
}

/**
 * Returns the CA for device certificates, which users do not install. The CA that they do install signs only node certificates. The
 * key is derived from the facility CA's key, so there is no second secret to distribute, back up or lose.
 */
export async function deviceAuthority({ certificate, key }: KeyedCertificate): Promise<KeyedCertificate> {
  const x509 = await loadX509()
  const name = new x509.X509Certificate(certificate).subjectName.toJSON()
  const ofDevices = name.map((part) => (part.CN ? { CN: part.CN.map((text) => `${text} devices`) } : part))
  const untilMs = validity(certificate).until
  return signItself(derivedKey(key, 'holdfast devices'), ofDevices, { permitted: null, untilMs })
}

/**
 * Signs the CA certificate again with new name constraints. The certificates that it has issued stay valid, but its own fingerprint
 * changes, so use this only before any client trusts it.
 */
export async function limitAuthority(
  { certificate, key }: KeyedCertificate,
  request: Omit<AuthorityRequest, 'facility'>,
): Promise<KeyedCertificate> {
  const x509 = await loadX509()
  const name = new x509.X509Certificate(certificate).subjectName.toJSON()
  return signItself(key, name, { ...request, untilMs: endOf(request) })
}

/** The CA certificate signed again in today's form, with the same key, name, constraints and end. */
export async function reissueAuthority({ certificate, key }: KeyedCertificate): Promise<string> {
  const x509 = await loadX509()
  const parsed = new x509.X509Certificate(certificate)
  const limits = { permitted: permittedNames(certificate), untilMs: parsed.notAfter.getTime() }
  return (await signItself(key, parsed.subjectName.toJSON(), limits)).certificate
}

/** The validity period includes both of its ends (RFC 5280, section 4.1.2.5), so 1 second is subtracted. */
const endOf = ({ nowMs }: { nowMs: number }) =>
  Math.max(nowMs, programMs) + certificateLimits.authorityDays * dayMs - 1000

async function signItself(
  key: string,
  name: JsonName,
  { untilMs, permitted }: Pick<AuthorityRequest, 'permitted'> & { untilMs: number },
): Promise<KeyedCertificate> {
  const x509 = await loadX509()
  const publicKey = await importPublicKey(key)
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: newSerial(),
    name,
    notBefore: new Date(longAgo),
    notAfter: new Date(untilMs),
    signingAlgorithm,
    keys: { publicKey, privateKey: await importPrivateKey(key) },
    extensions: [
      new x509.BasicConstraintsExtension(true, certificateLimits.pathLength, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      ...(permitted === null ? [] : limitsOf(permitted, x509)),
    ],
  })
  return { certificate: pem(certificate.toString('pem')), key }
}

/** Restricts a CA to the permitted names and to TLS. Systems that trust it would otherwise accept it for code signing and mail too. */
function limitsOf(permitted: PermittedNames, { Extension, ...x509 }: X509): Extension[] {
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage
  return [
    // Not critical: Mbed TLS refuses to load such a CA. Clients that know the extension enforce it either way.
    new Extension(nameConstraintsId, false, new Uint8Array(nameConstraints(permitted))),
    new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
  ]
}

/**
 * Cross-signs the CA `certificate` with `authority` (RFC 5280, section 3.2). With the result in the chain, a peer that trusts only
 * `authority` accepts certificates from the new CA.
 */
export async function crossSign(authority: KeyedCertificate, certificate: string): Promise<string> {
  const x509 = await loadX509()
  const issuer = new x509.X509Certificate(authority.certificate)
  const subject = new x509.X509Certificate(certificate)
  const crossed = await x509.X509CertificateGenerator.create({
    serialNumber: newSerial(),
    subject: subject.subjectName,
    issuer: issuer.subjectName,
    notBefore: subject.notBefore,
    notAfter: new Date(Math.min(subject.notAfter.getTime(), issuer.notAfter.getTime())),
    signingAlgorithm,
    publicKey: subject.publicKey,
    signingKey: await importPrivateKey(authority.key),
    extensions: [
      new x509.BasicConstraintsExtension(true, certificateLimits.pathLength - 1, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(subject.publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  })
  return pem(crossed.toString('pem'))
}

/**
 * Issues the certificate that a node presents to clients and to other nodes.
 * @throws RangeError if a host name or address is invalid, or there are too many
 */
export async function issueNodeCertificate(
  authority: KeyedCertificate,
  request: NodeRequest,
): Promise<IssuedCertificate> {
  const x509 = await loadX509()
  const names = alternativeNames(request)
  return issue(authority, {
    subject: [...(request.unit ? [{ OU: [request.unit] }] : []), { CN: [subjectText(request.nodeName)] }],
    publicKey: request.publicKey,
    ...nodeLife(request),
    extensions: [
      new x509.ExtendedKeyUsageExtension([
        x509.ExtendedKeyUsage.serverAuth,
        x509.ExtendedKeyUsage.clientAuth,
      ]),
      new x509.SubjectAlternativeNameExtension(names),
    ],
  })
}

/**
 * Issues the certificate of an enrolled device; it names the device by `holdfast:device:ID`.
 * @throws RangeError when the key is not a point of P-256
 */
export async function issueDeviceCertificate(
  authority: KeyedCertificate,
  request: DeviceRequest,
): Promise<IssuedCertificate> {
  const x509 = await loadX509()
  const uri = `holdfast:device:${encodeURIComponent(request.deviceId)}`
  return issue(authority, {
    subject: [{ [userIdType]: [subjectText(request.personName)] }, { CN: [subjectText(request.deviceName)] }],
    publicKey: publicKeyPem(request.publicKey),
    ...life(longAgo, request.nowMs + certificateLimits.deviceDays * dayMs),
    extensions: [
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth]),
      new x509.SubjectAlternativeNameExtension([{ type: 'url', value: uri }]),
    ],
  })
}

interface LeafRequest {
  subject: Record<string, string[]>[]
  /** SPKI, PEM. */
  publicKey: string
  notBefore: Date
  notAfter: Date
  extensions: Extension[]
}

async function issue(authority: KeyedCertificate, request: LeafRequest): Promise<IssuedCertificate> {
  const x509 = await loadX509()
  const issuer = new x509.X509Certificate(authority.certificate)
  const publicKey = await importPublicKey(request.publicKey)
  const serial = newSerial()
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serial,
    subject: request.subject,
    issuer: issuer.subjectName,
    notBefore: request.notBefore,
    // Nothing outlives its issuer, because a chain with an expired authority is refused.
    notAfter: new Date(Math.min(request.notAfter.getTime(), issuer.notAfter.getTime())),
    signingAlgorithm,
    publicKey,
    signingKey: await importPrivateKey(authority.key),
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      ...request.extensions,
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  })
  const text = pem(certificate.toString('pem'))
  return { certificate: text, serial, expiresAt: validity(text).until }
}

type X509 = typeof import('@peculiar/x509')

/** Loads the X.509 library on demand. */
export async function loadX509(): Promise<X509> {
  // The library's containers read metadata that this module has to set up first.
  await import('reflect-metadata')
  return import('@peculiar/x509')
}

function nodeLife({ nowMs, clockMs = nowMs, isInternal }: NodeRequest): { notBefore: Date; notAfter: Date } {
  const { nodeDays, nodeDaysBefore, nodeDaysAfterClock } = certificateLimits
  const untilMs = Math.max(nowMs + (nodeDays - nodeDaysBefore) * dayMs, clockMs + nodeDaysAfterClock * dayMs)
  // A later end shortens the part before the issue first, and only then exceeds `nodeDays`.
  return life(isInternal ? longAgo : Math.min(untilMs - nodeDays * dayMs, nowMs - dayMs), untilMs)
}

function life(fromMs: number, untilMs: number): { notBefore: Date; notAfter: Date } {
  // The validity period includes both of its ends (RFC 5280, section 4.1.2.5), so 1 second is subtracted.
  return { notBefore: new Date(fromMs), notAfter: new Date(untilMs - 1000) }
}

/** 16 random bytes in hex. The top bits are 01, so that the number is positive and has a fixed length. */
function newSerial(): string {
  const bytes = randomBytes(serialBytes)
  bytes[0] = ((bytes[0] ?? 0) & 0x3f) | 0x40
  return bytes.toString('hex')
}

function alternativeNames(request: NodeRequest): JsonGeneralName[] {
  const hostnames = new Set(request.hostnames.map(asciiHostname))
  const addresses = new Set(request.ipAddresses.map(plainAddress))
  const count = hostnames.size + addresses.size
  if (count > certificateLimits.alternativeNames) {
    const limit = certificateLimits.alternativeNames
    throw new RangeError(`${count} names and addresses do not fit into a certificate: give at most ${limit}`)
  }
  return [
    ...[...hostnames].map((value): JsonGeneralName => ({ type: 'dns', value })),
    ...[...addresses].map((value): JsonGeneralName => ({ type: 'ip', value })),
  ]
}

const hostnamePattern = /^([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?)(\.[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?)*$/
const plainHostname = (name: string): string => domainToASCII(name).replace(/\.$/, '')

/** The canonical form of a host name or address, as clients compare it. */
export const comparableName = (name: string): string =>
  isIP(name) === 6 ? new SocketAddress({ address: name, family: 'ipv6' }).address : plainHostname(name)

/** Whether a certificate can have this name. */
export function isHostname(name: string): boolean {
  const ascii = plainHostname(name)
  return ascii.length <= 253 && hostnamePattern.test(ascii)
}

function asciiHostname(name: string): string {
  if (!isHostname(name))
    throw new RangeError(`'${name}' is not a valid host name: a certificate needs one such as node1.local`)
  return plainHostname(name)
}

function plainAddress(address: string): string {
  if (isIP(address) === 0 || address.includes('%')) {
    throw new RangeError(
      `'${address}' is not an IP address without a zone ID: a certificate needs one such as 10.0.0.5`,
    )
  }
  return address
}

/** The text as it fits into a subject: no control characters, 64 characters at most. */
function subjectText(text: string): string {
  const clean = [...text.replace(/\p{Cc}/gu, ' ').trim()]
    .slice(0, certificateLimits.subjectCharacters)
    .join('')
  return clean === '' ? '-' : clean
}

function publicKeyPem(jwk: PublicJwk): string {
  try {
    const { kty, crv, x, y } = jwk
    return createPublicKey({ key: { kty, crv, x, y }, format: 'jwk' })
      .export({ type: 'spki', format: 'pem' })
      .toString()
  } catch (error) {
    throw new RangeError('the public key is not a valid P-256 key: create a new key on the device', {
      cause: error,
    })
  }
}

/** @param keyPem a public key, or the private one that it belongs to */
function importPublicKey(keyPem: string): Promise<CryptoKey> {
  const der = createPublicKey(keyPem).export({ type: 'spki', format: 'der' })
  return crypto.subtle.importKey('spki', new Uint8Array(der), signingAlgorithm, true, ['verify'])
}

function importPrivateKey(pkcs8Pem: string): Promise<CryptoKey> {
  const der = createPrivateKey(pkcs8Pem).export({ type: 'pkcs8', format: 'der' })
  return crypto.subtle.importKey('pkcs8', new Uint8Array(der), signingAlgorithm, false, ['sign'])
}

/** Tools that concatenate PEM texts rely on the trailing newline. */
function pem(text: string): string {
  return `${text.trimEnd()}\n`
}
