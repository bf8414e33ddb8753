/**
 * The node's keys on disk, under DATA/secrets. A certificate and its key share one file, which is replaced atomically, so that a crash
 * cannot leave a certificate with the wrong key.
 */
import { createPublicKey, X509Certificate } from 'node:crypto'
import { existsSync, rmSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { domainToASCII } from 'node:url'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  certificateLimits,
  createAuthority,
  createKeyPair,
  crossSign,
  issueNodeCertificate,
  type KeyedCertificate,
  limitAuthority,
  type NodeRequest,
} from './ca.ts'
import { hasUriName, hostsOf, issuedBy, keyHash, keyMatches, renewalDue, validity } from './certificates.ts'
import { fitsClock } from './clock-ahead.ts'
import { TrustFileError } from './errors.ts'
import { permits, permittedNames, permittedOf, permittedWith } from './name-constraints.ts'
import { ensurePrivateFolder, readPrivateText, writePrivately } from './private-files.ts'

export const certificatePattern = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/
export const keyPattern = /-----BEGIN (?:EC )?PRIVATE KEY-----[\s\S]+?-----END (?:EC )?PRIVATE KEY-----/

/** The facility's CA. Only voters hold its key. */
export interface FacilityAuthority {
  certificate: string
  key: string | null
}

export interface Trust {
  authority: FacilityAuthority
  node: KeyedCertificate
  /** Covers the node's names in the facility's domain, and other names that the previous CA does not permit. Null if there are none. */
  domain: KeyedCertificate | null
  /** Issued by the previous CA for names that the current one does not permit. Null if there is none, or the overlap has ended. */
  former: KeyedCertificate | null
}

export type NodeNames = Pick<NodeRequest, 'nodeName' | 'hostnames' | 'ipAddresses'>

interface TrustRequest extends NodeNames {
  /** The node's names in the facility's domain. */
  domainNames?: readonly string[]
  /** The previous CA and the domain names of its time. Set while clients that trust only that CA are still served. */
  before?: { certificate: string; domainNames: readonly string[] } | null
  nowMs: number
  /** The machine's clock, which may differ from the facility's time. The certificates are valid at both times. */
  clockMs?: number
}

export interface TrustPaths {
  folder: string
  authority: string
  node: string
}

/**
 * Installs the CA of the facility that this node joins, and the certificate that was issued to the node, replacing the existing files.
 * A node that received the CA's key issues its own certificate.
 */
export async function adoptTrust(
  dataFolder: string,
  { authority, issued }: { authority: FacilityAuthority; issued: KeyedCertificate | null },
  request: NodeNames & { nowMs: number },
): Promise<void> {
  const paths = trustPaths(dataFolder)
  await ensurePrivateFolder(paths.folder)
  await putAuthority(paths, authority)
  await writePair(paths.node, issued ?? (await firstCertificate(authority, request)))
}

/** Stores the key of the current or the next CA, which a node receives once it is a voter. */
export async function keepAuthority(dataFolder: string, authority: KeyedCertificate): Promise<void> {
  const paths = trustPaths(dataFolder)
  const isPresent = isSame(readAuthority(paths.authority), authority.certificate)
  const file = isPresent ? paths.authority : paths.next
  if (!matches(file, authority))
    throw new TrustFileError('mismatch', file, 'the key does not belong to the CA')
  await writePair(file, authority)
}

/** Removes a CA certificate that has no key, so that a node without a facility can create its own CA. Returns whether it did. */
export function dropKeylessAuthority(dataFolder: string): boolean {
  const { authority } = trustPaths(dataFolder)
  const isKeyless = readPrivateText(authority) !== null && readAuthority(authority).key === null
  if (isKeyless) rmSync(authority)
  return isKeyless
}

/** @throws HoldfastError `busy` on a node that does not vote yet */
export function issuerOf({ certificate, key }: FacilityAuthority): KeyedCertificate {
  if (key !== null) return { certificate, key }
  throw doesNotVote()
}

const doesNotVote = () =>
  new HoldfastError('busy', 'This node is not a voter yet and cannot issue certificates.', {
    retryAfterMs: 1000,
  })

/** Where the keys of a data folder are. */
export function trustPaths(dataFolder: string) {
  const folder = join(resolve(dataFolder), 'secrets')
  const at = (name: string) => join(folder, name)
  return {
    folder,
    authority: at('ca.pem'),
    node: at('node.pem'),
    domain: at('domain.pem'),
    /** The previous CA, and the certificate that it issued to this node. */
    formerAuthority: at('ca-former.pem'),
    former: at('former.pem'),
    /** The CA that will replace the current one. */
    next: at('ca-next.pem'),
    /** On a relay: the CAs of the core nodes to which it forwards connections. */
    home: at('ca-home.pem'),
  } satisfies TrustPaths & Record<string, string>
}

/**
 * Creates and stores a facility's CA, constrained to the requested names, and the certificate of its first node.
 * @throws TrustFileError `exists` if there is a CA already, because every client would have to install the new one by hand
 */
export async function createTrust(
  dataFolder: string,
  request: TrustRequest & { facility: string; publicNames: readonly string[] },
): Promise<Pick<Trust, 'authority' | 'node'>> {
  const paths = trustPaths(dataFolder)
  await ensurePrivateFolder(paths.folder)
  if (readPrivateText(paths.authority) !== null) {
    const fix = 'use another folder, or move this file away if nothing trusts it any more'
    throw new TrustFileError('exists', paths.authority, `${paths.authority} already exists: ${fix}`)
  }
  const permitted = permittedWith(request.publicNames)
  const authority = await createAuthority({ ...request, permitted })
  await putAuthority(paths, authority)
  const node = await firstCertificate(authority, request)
  await writePair(paths.node, node)
  return { authority, node }
}

/** Stores a CA, after deleting the certificates that the previous one issued. */
async function putAuthority(
  paths: ReturnType<typeof trustPaths>,
  authority: FacilityAuthority,
): Promise<void> {
  for (const file of [paths.node, paths.domain, paths.former]) rmSync(file, { force: true })
  await writePair(paths.authority, authority)
}

const firstCertificate = (authority: FacilityAuthority, request: NodeNames & { nowMs: number }) =>
  newNodeCertificate(issuerOf(authority), { ...request, ...permittedOf(authority.certificate, request) })

/**
 * Constrains the CA of a node without a facility to private names and `publicNames`. This changes the CA's certificate. The node's
 * certificate stays valid unless it contains another name.
 */
export async function limitTrust(
  dataFolder: string,
  publicNames: readonly string[],
  nowMs: number,
): Promise<void> {
  const paths = trustPaths(dataFolder)
  const before = readPair(paths.authority)
  const permitted = permittedWith(publicNames)
  await writePair(paths.authority, await limitAuthority(before, { permitted, nowMs }))
}

/**
 * Loads what `createTrust` wrote and checks it.
 * @throws TrustFileError in one line: missing, unreadable, open to others, malformed, key of another certificate, not
 *   issued by this authority, not valid at `nowMs`
 */
export function loadTrust(dataFolder: string, nowMs: number): Pick<Trust, 'authority' | 'node'> {
  const paths = trustPaths(dataFolder)
  const authority = readAuthority(paths.authority)
  checkDates(paths.authority, authority, nowMs)
  const node = loadIssued(paths.node, authority)
  checkDates(paths.node, node, nowMs)
  return { authority, node }
}

/** Reads the keys without renewing them, for a process that issues none. @throws TrustFileError like `loadTrust`, except for dates */
export function readTrust(dataFolder: string): Trust {
  const { authority: file, node } = trustPaths(dataFolder)
  const authority = readAuthority(file)
  return { authority, node: loadIssued(node, authority), domain: null, former: null }
}

/**
 * Loads the keys like `loadTrust`, and issues a new node certificate with a new key if the current one is missing, due for renewal,
 * not valid now, or lacks one of the node's names or addresses. A node that is not a voter keeps its certificates.
 *
 * Names in the facility's domain get a separate certificate, so that they do not force a change of the main one. A browser that
 * accepted the main one as an exception, without trusting the CA, would silently reject its replacement.
 * @throws TrustFileError like `loadTrust`, except for dates: a node with a wrong clock still serves, and reports the problem
 */
export async function loadOrRenewTrust(
  dataFolder: string,
  request: TrustRequest,
): Promise<Trust & { renewed: boolean }> {
  const paths = trustPaths(dataFolder)
  const authority = readAuthority(paths.authority)
  const { nodeName, nowMs, clockMs = nowMs, domainNames = [], before = null } = request
  // Clients that trust only the previous CA reject a certificate that contains a name which that CA does not permit.
  const forAll = before === null ? request : { ...request, ...permittedOf(before.certificate, request) }
  const node = await renewed(paths.node, authority, forAll)
  if (node === null) throw doesNotVote()
  const named = async (file: string, issuer: FacilityAuthority | null, names: readonly string[]) => {
    if (issuer === null) return null
    const { hostnames } = permittedOf(issuer.certificate, { hostnames: names, ipAddresses: [] })
    if (hostnames.length === 0) return null
    // A facility may have more relays than a certificate has room for.
    const fitting = hostnames.slice(0, certificateLimits.alternativeNames)
    return await renewed(file, issuer, { nodeName, hostnames: fitting, ipAddresses: [], nowMs, clockMs })
  }
  const onlyNow = request.hostnames.filter((name) => !forAll.hostnames.includes(name))
  const domain = await named(paths.domain, authority, [...domainNames, ...onlyNow])
  const permitted = permittedNames(authority.certificate)
  const onlyBefore = [...(before?.domainNames ?? []), ...request.hostnames].filter(
    (name) => !permits(permitted, name),
  )
  const former = await named(paths.former, before && readFormer(paths, before), onlyBefore)
  return {
    authority,
    node: node.pair,
    domain: domain?.pair ?? null,
    former: former?.pair ?? null,
    renewed: [node, domain, former].some((each) => each?.isNew),
  }
}

/** The previous CA, with its key if this node has it. Edge nodes and nodes that joined after the replacement do not. */
function readFormer(
  { formerAuthority: file }: ReturnType<typeof trustPaths>,
  { certificate }: { certificate: string },
): FacilityAuthority {
  const former = readPrivateText(file) === null ? null : readPair(file)
  return former !== null && isSame(former, certificate) ? former : { certificate, key: null }
}

const isSame = (authority: { certificate: string }, certificate: string): boolean =>
  keyHash(authority.certificate) === keyHash(certificate)

/**
 * Creates the next CA, cross-signs it with the current one, and stores it until the change is replicated (`followAuthority`).
 * @throws HoldfastError `busy` on a node that is not a voter yet
 */
export async function prepareAuthority(
  dataFolder: string,
  { publicNames, ...request }: { facility: string; publicNames: readonly string[]; nowMs: number },
): Promise<{ certificate: string; bridge: string; former: string }> {
  const paths = trustPaths(dataFolder)
  const present = issuerOf(readAuthority(paths.authority))
  const next = await createAuthority({ ...request, permitted: permittedWith(publicNames) })
  await writePair(paths.next, next)
  const bridge = await crossSign(present, next.certificate)
  return { certificate: next.certificate, bridge, former: present.certificate }
}

/** Switches to the facility's new CA once this node has its key. The previous CA is kept in a separate file. */
export async function followAuthority(
  dataFolder: string,
  { certificate, former }: { certificate: string; former: string },
): Promise<void> {
  const paths = trustPaths(dataFolder)
  const present = readAuthority(paths.authority)
  const next = readPrivateText(paths.next) === null ? null : readPair(paths.next)
  if (next === null || !isSame(next, certificate)) return
  if (!isSame(present, certificate)) {
    if (present.key !== null && isSame(present, former)) await writePair(paths.formerAuthority, present)
    await putAuthority(paths, next)
  }
  rmSync(paths.next)
}

/** Whether `certificate` is this node's current CA. */
export const hasAuthority = (dataFolder: string, certificate: string): boolean =>
  isSame(readAuthority(trustPaths(dataFolder).authority), certificate)

/** The facility's CA, followed by the previous one if it is still kept. @throws HoldfastError `busy` like `issuerOf` */
export function keptAuthorities(dataFolder: string): KeyedCertificate[] {
  const { authority, formerAuthority } = trustPaths(dataFolder)
  const present = issuerOf(readAuthority(authority))
  return readPrivateText(formerAuthority) === null ? [present] : [present, readPair(formerAuthority)]
}

/** Deletes the previous CA and this node's certificate from it. @returns whether there was a previous CA */
export function forgetFormerTrust(dataFolder: string): boolean {
  const { formerAuthority, former } = trustPaths(dataFolder)
  const wasThere = existsSync(formerAuthority)
  for (const file of [formerAuthority, former]) rmSync(file, { force: true })
  return wasThere
}

/** The private key of the current or next CA whose `keyHash` is `id`. Null if this node does not have it. */
export function authorityKey(dataFolder: string, id: string): string | null {
  const { authority, next } = trustPaths(dataFolder)
  const all = [authority, next].flatMap((file) => (readPrivateText(file) === null ? [] : readAuthority(file)))
  return all.find(({ certificate }) => keyHash(certificate) === id)?.key ?? null
}

interface Renewed {
  pair: KeyedCertificate
  isNew: boolean
}

/**
 * Returns the certificate in `file`, first replacing it if necessary with one for all wanted names that the CA permits. Returns null
 * if there is none and this node cannot issue one.
 */
async function renewed(
  file: string,
  authority: FacilityAuthority,
  wanted: NodeNames & { nowMs: number; clockMs?: number },
): Promise<Renewed | null> {
  const request = { ...wanted, ...permittedOf(authority.certificate, wanted) }
  const pair = readPrivateText(file) === null ? null : loadIssued(file, authority)
  const isGood =
    pair !== null &&
    serves(pair.certificate, authority.certificate, request) &&
    fitsClock(pair.certificate, authority.certificate, request)
  const { certificate, key } = authority
  if (isGood || key === null) return pair && { pair, isNew: false }
  const fresh = await newNodeCertificate({ certificate, key }, request)
  await writePair(file, fresh)
  return { pair: fresh, isNew: true }
}

/** Whether a node certificate is valid now, is not due for renewal, and covers all the names and addresses. */
export function serves(
  certificate: string,
  authority: string,
  request: NodeNames & { nowMs: number },
): boolean {
  const parsed = new X509Certificate(certificate)
  // No certificate outlasts its CA, so renewal cannot extend one that expires with the CA.
  const isLast = parsed.validTo === new X509Certificate(authority).validTo
  const permitted = permittedNames(authority)
  return (
    request.nowMs >= parsed.validFromDate.getTime() &&
    (isLast || !renewalDue(certificate, request.nowMs)) &&
    !(hasUriName(certificate) && permitted !== null) &&
    hostsOf(certificate).every((host) => permits(permitted, host)) &&
    request.hostnames.every((name) => parsed.checkHost(domainToASCII(name)) !== undefined) &&
    request.ipAddresses.every((address) => parsed.checkIP(address) !== undefined)
  )
}

/** A certificate for `key`, or for a new one. */
export async function newNodeCertificate(
  authority: KeyedCertificate,
  request: NodeNames & { nowMs: number; clockMs?: number; isInternal?: boolean },
  key = createKeyPair().privateKey,
): Promise<KeyedCertificate> {
  const publicKey = createPublicKey(key).export({ type: 'spki', format: 'pem' }).toString()
  const { certificate } = await issueNodeCertificate(authority, { ...request, publicKey })
  return { certificate, key }
}

/** A file without a key is that of a node that does not vote yet. */
function readAuthority(file: string): FacilityAuthority {
  const text = readPrivateText(file) ?? ''
  const certificate = certificatePattern.exec(text)?.[0]
  return certificate === undefined || text.includes('PRIVATE KEY')
    ? readPair(file)
    : { certificate: `${certificate}\n`, key: null }
}

function loadIssued(file: string, authority: FacilityAuthority): KeyedCertificate {
  const pair = readPair(file)
  if (issuedBy(pair.certificate, authority.certificate)) return pair
  throw new TrustFileError(
    'not-issued-here',
    file,
    `${file} was not issued by the CA in ${join(dirname(file), 'ca.pem')}: restore both from the same backup`,
  )
}

export function readPair(file: string): KeyedCertificate {
  const text = readPrivateText(file)
  if (text === null) {
    const fix = "restore it from a backup, or create a new node with 'holdfast init'"
    throw new TrustFileError('missing', file, `${file} is missing: ${fix}`)
  }
  const certificate = certificatePattern.exec(text)?.[0]
  const key = keyPattern.exec(text)?.[0]
  if (certificate === undefined || key === undefined) {
    const part = certificate === undefined ? 'certificate' : 'private key'
    throw new TrustFileError('malformed', file, `${file} contains no ${part}: restore it from a backup`)
  }
  const pair = { certificate: `${certificate}\n`, key: `${key}\n` }
  if (!matches(file, pair)) {
    throw new TrustFileError(
      'mismatch',
      file,
      `${file} contains a key that does not match its certificate: restore it from a backup`,
    )
  }
  return pair
}

function matches(file: string, pair: KeyedCertificate): boolean {
  try {
    return keyMatches(pair.certificate, pair.key)
  } catch (error) {
    throw new TrustFileError('malformed', file, `${file} is damaged: restore it from a backup`, {
      cause: error,
    })
  }
}

export function checkDates(file: string, pair: Pick<KeyedCertificate, 'certificate'>, nowMs: number): void {
  const { from, until } = validity(pair.certificate)
  if (nowMs < from) {
    throw new TrustFileError(
      'not-yet-valid',
      file,
      `${file} is not valid until ${day(from)}, and the system time is ${day(nowMs)}: set this machine's clock`,
    )
  }
  if (nowMs > until) {
    const subject = new X509Certificate(pair.certificate).subject.replaceAll('\n', ', ')
    throw new TrustFileError(
      'expired',
      file,
      `the certificate of ${subject} in ${file} expired on ${day(until)}, and the system time is ${day(nowMs)}: set the clock, or renew the certificate`,
    )
  }
}

/** Atomically writes a certificate and its key, if any, to one file. */
export async function writePair(file: string, pair: FacilityAuthority): Promise<void> {
  await writePrivately(file, pair.certificate + (pair.key ?? ''))
}

/** ISO 8601, to the minute. */
function day(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`
}
