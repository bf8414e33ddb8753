/**
 * The facility's own certificate authority: P-256 keys, SHA-256, X.509 version 3 (RFC 5280).
 *
 * The X.509 library takes a tenth of a second to load, so it is loaded when a certificate is made, and not by a node
 * that starts with the ones it has.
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
  /** Clients trust the authority by hand, once; it has to outlive the machines. */
  authorityDays: 20 * 365,
  /** The longest life that Apple's systems accept from a server, also under a private authority. */
  nodeDays: 825,
  /** A node certificate lasts at least so long after the machine's clock, even if that makes it longer (`clock-ahead.ts`). */
  nodeDaysAfterClock: 90,
  deviceDays: 365,
  /**
   * Of these days so many lie before the issue, so that the certificate is good for a clock that runs behind, and for the
   * right time if it was issued while a clock was ahead.
   */
  nodeDaysBefore: 365,
  /** Room for one authority below this one, so that an edge site can issue its own and this key can be put away. */
  pathLength: 1,
  /** Names and addresses in one node's certificate. */
  alternativeNames: 128,
  /** Characters of a name in a subject (RFC 5280, appendix A.1: ub-common-name, ub-organization-name). */
  subjectCharacters: 64,
} as const

/** What no browser shows begins here, whatever the clock said. */
const longAgo = Date.UTC(2000, 0)
/** No clock that says less is right: this program is newer. */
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
  /** What it may issue for; null: for any name, which only an authority may that nobody installs. */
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
  /** Only for other nodes, which do not mind how long a certificate lasts. */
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

/** Makes the authority of a facility, which signs itself. */
export async function createAuthority(request: AuthorityRequest): Promise<KeyedCertificate> {
  // The tail tells apart two authorities of facilities with the same name, in a trust store that has both.
  const tail = randomBytes(3).toString('hex').toUpperCase()
  const name: JsonName = [{ O: [subjectText(request.facility)] }, { CN: [`Holdfast CA ${tail}`] }]
  return signItself(createKeyPair().privateKey, name, { ...request, untilMs: endOf(request) })
}

/**
 * The authority for devices. Nobody installs it: the one that people's systems trust signs for nodes alone. Its key follows from
 * that of the facility's authority, so every node that has the one has the other, and there is no second secret to hand on, to
 * back up, or to lose.
 */
export async function deviceAuthority({ certificate, key }: KeyedCertificate): Promise<KeyedCertificate> {
  const x509 = await loadX509()
  const name = new x509.X509Certificate(certificate).subjectName.toJSON()
  const ofDevices = name.map((part) => (part.CN ? { CN: part.CN.map((text) => `${text} devices`) } : part))
  const untilMs = validity(certificate).until
  return signItself(derivedKey(key, 'holdfast devices'), ofDevices, { permitted: null, untilMs })
}

/**
 * The same authority, limited to these names: what it has issued stays good, and its certificate is another one. Only as long
 * as nobody trusts it.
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

/** Both ends belong to a life (RFC 5280, section 4.1.2.5), hence the second less. */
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

/** Neither names of others, nor signatures of programs and mail, which systems that trust an authority would take too. */
function limitsOf(permitted: PermittedNames, { Extension, ...x509 }: X509): Extension[] {
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage
  return [
    // Not critical: Mbed TLS refuses to load such a CA. Clients that know the extension enforce it either way.
    new Extension(nameConstraintsId, false, new Uint8Array(nameConstraints(permitted))),
    new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
  ]
}

/**
 * The authority of `certificate`, vouched for by another one: together with it, what the new authority issues is accepted by all
 * who accept `authority` (a cross-certificate, RFC 5280, section 3.2).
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
 * Issues the certificate with which a node serves clients and meets other nodes.
 * @throws RangeError when a hostname or address is not one, or there are too many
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

/** The library for certificates, which is loaded only where it is used. */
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
  // Both ends belong to the life (RFC 5280, section 4.1.2.5), hence the second less.
  return { notBefore: new Date(fromMs), notAfter: new Date(untilMs - 1000) }
}

/** 16 random bytes as hex; the first bits are 01, so that the number is positive and has the same length always. */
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

/** A host name or an address in one spelling, as clients compare it. */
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

/** Tools that join PEM texts rely on the line end at the end. */
function pem(text: string): string {
  return `${text.trimEnd()}\n`
}
