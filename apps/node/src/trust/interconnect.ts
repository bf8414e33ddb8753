/**
 * Keys between the nodes of a cluster. An authority of their own signs nothing else, so that no certificate of a device
 * or a browser ever opens etcd. It is replaced whenever a node is removed (cluster/key-rotation/rotation-steps.ts):
 *
 * - The one before vouches for the new one (`bridge`). A node shows that together with its certificate, so that the new
 *   certificate is accepted by members that accept only the old authority.
 * - A node accepts the `former` authority too until it is told that nobody shows its certificates any more.
 * - The authority's own key is only with nodes that vote. The key of a node never changes: the others know it by that.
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
  /** Null with a node that does not vote. */
  key: string | null
  /** Its certificate by the authority before; null: there was none. */
  bridge: string | null
  /** The authority before, as long as its certificates are accepted. */
  former: string | null
}

export interface Interconnect {
  authority: InterconnectAuthority
  /** Of this node; the bridge follows the certificate. */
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

/** What names an authority in the replicated state. */
export const authorityId = ({ certificate }: { certificate: string }): string => keyHash(certificate)

/** Every authority whose certificates are accepted, PEM. */
export const accepted = ({ certificate, former }: InterconnectAuthority): string =>
  certificate + (former ?? '')

/** The same by their ids. */
export function authorityIds(pem: string): string[] {
  return (pem.match(new RegExp(certificatePattern, 'g')) ?? []).map((certificate) => keyHash(certificate))
}

/** Makes the authority of a new cluster and its first node's certificate; an earlier cluster's are replaced. */
export async function createInterconnect(
  dataFolder: string,
  request: Request & { facility: string },
): Promise<Interconnect> {
  const made = await createAuthority(nodesAuthority(request))
  return adoptInterconnect(dataFolder, { ...made, bridge: null, former: null }, request)
}

/**
 * Writes an authority that came from another member, and the certificate of this node by it: the one that was `issued`, or a new
 * one for `key`. Cut off in between, `loadOrRenewInterconnect` completes it.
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
 * Loads the keys; issues a new certificate when the old one is due, lacks a name, or is of the authority before. The node's id is
 * its name. A node that does not vote cannot issue and keeps what it has.
 * @throws TrustFileError as for the facility's own keys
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

/** The authority before is not accepted any more from the next start of etcd on. */
export async function forgetFormerAuthority(
  dataFolder: string,
  current: Interconnect,
): Promise<Interconnect> {
  const authority = { ...current.authority, former: null }
  await writeAuthority(interconnectPaths(dataFolder).authority, authority)
  return { ...current, authority }
}

/** Makes the authority that is to replace this one, and keeps it until the others know of it. */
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

/** The authority that this node has made last, to replace another one; null: none. */
export function readNextAuthority(dataFolder: string): InterconnectAuthority | null {
  const { next } = interconnectPaths(dataFolder)
  return readPrivateText(next) === null ? null : readAuthority(next)
}

/** This node has taken that authority; its key is in one file only. */
export async function forgetNextAuthority(dataFolder: string, taken: InterconnectAuthority): Promise<void> {
  const next = readNextAuthority(dataFolder)
  if (next !== null && authorityId(next) === authorityId(taken)) await rm(interconnectPaths(dataFolder).next)
}

/** Nobody installs it: it may issue for every address that a node has. */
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

/** The authority comes first in its file; what else is there is told apart by its key. */
function readAuthority(file: string): InterconnectAuthority {
  const text = readPrivateText(file)
  if (text === null)
    throw new TrustFileError('missing', file, `${file} is missing: join this node to its cluster again`)
  const all = text.match(new RegExp(certificatePattern, 'g'))?.map((each) => `${each}\n`) ?? []
  const [certificate] = all
  if (certificate === undefined)
    throw new TrustFileError('malformed', file, `${file} contains no certificate: join this node again`)
  // Checks, too, that the key is that of the certificate.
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
