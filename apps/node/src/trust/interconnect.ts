/**
 * The keys for connections between cluster members. A dedicated cluster CA signs nothing else, so that a device or browser certificate
 * can never authenticate to etcd. The CA is rotated whenever a node is removed (cluster/key-rotation/rotation-steps.ts):
 *
 * - The previous CA cross-signs the new one (`bridge`). A node presents the cross-certificate after its own, so that members that
 *   trust only the previous CA accept its new certificate.
 * - A node also trusts the previous CA (`former`) until it is told that no member presents a certificate from it any more.
 * - Only voters hold the CA's key. A node's own key never changes, because the other members identify the node by it.
 */
import { rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { createAuthority, crossSign, type KeyedCertificate } from './ca.ts'
import { issuedBy, keyHash } from './certificates.ts'
import { TrustFileError } from './errors.ts'
import {
  certificatePattern,
  keyPattern,
  type NodeNames,
  newNodeCertificate,
  readPair,
  serves,
  type TrustPaths,
  writePair,
} from './files.ts'
import { ensurePrivateFolder, readPrivateText, writePrivately } from './private-files.ts'

/** All PEM. */
export interface InterconnectAuthority {
  certificate: string
  /** Null on a node that is not a voter. */
  key: string | null
  /** This CA's cross-certificate, signed by the previous CA. Null if there was no previous CA. */
  bridge: string | null
  /** The previous CA, for as long as it is still trusted. */
  former: string | null
}

export interface Interconnect {
  authority: InterconnectAuthority
  /** This node's key and certificate chain: its certificate, followed by the cross-certificate. */
  node: KeyedCertificate
}

type Request = NodeNames & { nowMs: number }

export function interconnectPaths(dataFolder: string): TrustPaths & { next: string } {
  const folder = join(resolve(dataFolder), 'secrets')
  return {
    folder,
    authority: join(folder, 'interconnect-ca.pem'),
    node: join(folder, 'interconnect.pem'),
    next: join(folder, 'interconnect-next.pem'),
  }
}

/** The id of a CA in the replicated state. */
export const authorityId = ({ certificate }: { certificate: string }): string => keyHash(certificate)

/** All trusted CAs, as one PEM text. */
export const accepted = ({ certificate, former }: InterconnectAuthority): string =>
  certificate + (former ?? '')

/** The ids of the CAs in a PEM text. */
export function authorityIds(pem: string): string[] {
  return (pem.match(new RegExp(certificatePattern, 'g')) ?? []).map((certificate) => keyHash(certificate))
}

/** Creates the CA of a new cluster and its first node's certificate, replacing those of any earlier cluster. */
export async function createInterconnect(
  dataFolder: string,
  request: Request & { facility: string },
): Promise<Interconnect> {
  const made = await createAuthority(nodesAuthority(request))
  return adoptInterconnect(dataFolder, { ...made, bridge: null, former: null }, request)
}

/**
 * Stores a CA that was received from another member, and this node's certificate from it: either `issued`, or a new one for `key`.
 * After a crash between the 2 writes, `loadOrRenewInterconnect` completes the change.
 */
export async function adoptInterconnect(
  dataFolder: string,
  authority: InterconnectAuthority,
  request: Request & { key?: string; issued?: string | null },
): Promise<Interconnect> {
  const paths = interconnectPaths(dataFolder)
  const { key, issued } = request
  await ensurePrivateFolder(paths.folder)
  await writeAuthority(paths.authority, authority)
  if (key === undefined || !issued) return { authority, node: await issueOwn(paths, authority, request, key) }
  const node = { certificate: issued + (authority.bridge ?? ''), key }
  await writePair(paths.node, node)
  return { authority, node }
}

/**
 * Loads the keys, and issues a new certificate if the current one is due for renewal, lacks a name, or is from the previous CA. The
 * certificate's name is the node id. A node that is not a voter cannot issue certificates, and keeps the one it has.
 * @throws TrustFileError as for the facility's keys
 */
export async function loadOrRenewInterconnect(
  dataFolder: string,
  request: Request,
): Promise<Interconnect & { renewed: boolean }> {
  const paths = interconnectPaths(dataFolder)
  const authority = readAuthority(paths.authority)
  const node = readPrivateText(paths.node) === null ? null : readPair(paths.node)
  const isCurrent = node !== null && issuedBy(node.certificate, authority.certificate)
  if (
    node !== null &&
    (authority.key === null || (isCurrent && serves(node.certificate, authority.certificate, request)))
  ) {
    const certificate = node.certificate + (isCurrent ? (authority.bridge ?? '') : '')
    return { authority, node: { ...node, certificate }, renewed: false }
  }
  return { authority, node: await issueOwn(paths, authority, request, node?.key), renewed: true }
}

/** Stops trusting the previous CA. etcd applies the change at its next start. */
export async function forgetFormerAuthority(
  dataFolder: string,
  current: Interconnect,
): Promise<Interconnect> {
  const authority = { ...current.authority, former: null }
  await writeAuthority(interconnectPaths(dataFolder).authority, authority)
  return { ...current, authority }
}

/** Creates the next CA, and stores it separately until the other members know of it. */
export async function prepareNextAuthority(
  dataFolder: string,
  { certificate, key }: InterconnectAuthority,
  request: { facility: string; nowMs: number },
): Promise<InterconnectAuthority> {
  if (key === null) throw new Error('Only a voter can replace the CA.')
  const made = await createAuthority(nodesAuthority(request))
  const next = {
    ...made,
    bridge: await crossSign({ certificate, key }, made.certificate),
    former: certificate,
  }
  await writeAuthority(interconnectPaths(dataFolder).next, next)
  return next
}

/** The next CA that this node created most recently, or null if there is none. */
export function readNextAuthority(dataFolder: string): InterconnectAuthority | null {
  const { next } = interconnectPaths(dataFolder)
  return readPrivateText(next) === null ? null : readAuthority(next)
}

/** Deletes the stored next CA once this node has adopted it, so that its key exists in only one file. */
export async function forgetNextAuthority(dataFolder: string, taken: InterconnectAuthority): Promise<void> {
  const next = readNextAuthority(dataFolder)
  if (next !== null && authorityId(next) === authorityId(taken)) await rm(interconnectPaths(dataFolder).next)
}

/** The cluster CA has no name constraints: users do not install it, and it must cover any address that a node has. */
const nodesAuthority = ({ facility, nowMs }: { facility: string; nowMs: number }) => ({
  facility: `${facility} nodes`,
  permitted: null,
  nowMs,
})

async function issueOwn(
  paths: TrustPaths,
  authority: InterconnectAuthority,
  request: Request,
  key?: string,
): Promise<KeyedCertificate> {
  const fresh = await newNodeCertificate(
    issuerOf(paths.authority, authority),
    { ...request, isInternal: true },
    key,
  )
  const node = { ...fresh, certificate: fresh.certificate + (authority.bridge ?? '') }
  await writePair(paths.node, node)
  return node
}

function issuerOf(file: string, { certificate, key }: InterconnectAuthority): KeyedCertificate {
  if (key !== null) return { certificate, key }
  throw new TrustFileError('malformed', file, `${file} contains no private key: join this node again`)
}

/**
 * The CA's certificate comes first in the file. Of the others, the cross-certificate has the same public key and the previous CA does
 * not.
 */
function readAuthority(file: string): InterconnectAuthority {
  const text = readPrivateText(file)
  if (text === null)
    throw new TrustFileError('missing', file, `${file} is missing: join this node to its cluster again`)
  const all = text.match(new RegExp(certificatePattern, 'g'))?.map((each) => `${each}\n`) ?? []
  const [certificate] = all
  if (certificate === undefined)
    throw new TrustFileError('malformed', file, `${file} contains no certificate: join this node again`)
  // `readPair` also checks that the key matches the certificate.
  const key = keyPattern.test(text) ? readPair(file).key : null
  const id = keyHash(certificate)
  return {
    certificate,
    key,
    bridge: all.slice(1).find((each) => keyHash(each) === id) ?? null,
    former: all.slice(1).find((each) => keyHash(each) !== id) ?? null,
  }
}

async function writeAuthority(file: string, authority: InterconnectAuthority): Promise<void> {
  const { certificate, key, bridge, former } = authority
  await writePrivately(file, certificate + (key ?? '') + (bridge ?? '') + (former ?? ''))
}
