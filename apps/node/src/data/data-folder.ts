import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { hostOf } from '@holdfast/api/contract/domain'
import {
  acquireLock,
  clusterMigrations,
  type FolderLock,
  migrate,
  nodeMigrations,
  OpenError,
  openDatabase,
} from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Clock } from '../platform/clock.ts'
import { makeRoomToStart } from '../platform/disk-guard.ts'
import { newId } from '../platform/random.ts'
import type { KnownNames } from '../state/ca-change.ts'
import { readSetting } from '../state/settings/settings.ts'
import { fingerprint } from '../trust/certificates.ts'
import { TrustFileError } from '../trust/errors.ts'
import {
  createTrust,
  dropKeylessAuthority,
  followAuthority,
  forgetFormerTrust,
  hasAuthority,
  limitTrust,
  loadOrRenewTrust,
  readPair,
  type Trust,
  trustPaths,
} from '../trust/files.ts'
import { type Interconnect, loadOrRenewInterconnect } from '../trust/interconnect.ts'
import { permits, permittedNames } from '../trust/name-constraints.ts'
import { upgradeState } from '../upgrade/upgrade.ts'
import { coreAddress } from './core-address.ts'
import { displaceNewerAudit } from './displaced-audit.ts'
import { type Installation, installIncoming } from './install-incoming.ts'
import { installRestored } from './install-restored.ts'
import { keptTime, timeAtStart } from './kept-time.ts'
import { MembershipFile } from './membership.ts'
import { NodeValues } from './node-values.ts'
import { domainNames, ownNames, ownPublicNames, safeHostname, withRelays } from './own-names.ts'
import { previousFolder, setNodeAside } from './previous-node.ts'

export interface NodeIdentity {
  nodeId: string
  nodeName: string
  /** Empty until the node is set up. */
  facility: string
}

/** An opened data folder: locked, migrated, with keys and identity. */
export interface DataFolder {
  path: string
  clusterFile: string
  searchFile: string
  /** Of an edge node: what waits for the line. */
  outboxFile: string
  auditFolder: string
  /** What etcd keeps, while the node belongs to a cluster. */
  etcdFolder: string
  nodeDb: Database.Database
  identity: NodeIdentity
  membership: MembershipFile
  trust: Trust
  /** Keys between the nodes; null on a single node. */
  interconnect: Interconnect | null
  /** SHA-256 of the CA certificate as people compare it, and as hex. */
  caFingerprint: { colons: string; hex: string }
  /** A state of another node that was put in place just now. */
  installation: Installation
  saveIdentity(identity: NodeIdentity): void
  /** Writes another id, by which this node is known from the next start on. */
  renewId(): string
  /** Names and addresses of this machine, as its certificates carry them. */
  names(): { hostnames: string[]; ipAddresses: string[] }
  /** Those of them that an authority has to permit: what the settings name, and the machine's IPv4 addresses. */
  publicNames(): string[]
  /**
   * Lets the facility's authority issue for these names, and what the node has now, and for nothing else that is public. Only
   * before the facility exists: the authority has another fingerprint then.
   */
  limitTrust(names: readonly string[], nowMs: number): Promise<void>
  /** Names of the settings for which the facility's authority must not issue. */
  foreignNames(): string[]
  /** Issues new certificates when the old ones are due or lack a name; says whether it did. */
  renewTrust(nowMs: number, known: KnownNames, isFormerNeeded?: () => boolean): Promise<boolean>
  close(): void
}

export interface DataFolderOptions {
  dataDir: string
  /** For the CA's name, when it is made now. */
  facility: string
  nodeName: string | null
  publicNames: readonly string[]
  clock: Clock
}

/** Where a restore makes a node ready; while it is there the folder is none yet. */
export function restoringFolder(dataDir: string): string {
  return join(dataDir, 'restoring')
}

/**
 * Opens the folder, making what is missing.
 * @throws LockedError, OpenError, MigrationError, TrustFileError: each in one line that says how to fix it
 */
export async function openDataFolder(options: DataFolderOptions): Promise<DataFolder> {
  const path = resolve(options.dataDir)
  mkdirSync(path, { recursive: true, mode: 0o700 })
  if (existsSync(restoringFolder(path)))
    throw new OpenError(
      path,
      `${path} contains a restore that is in progress or was interrupted: run holdfast backup restore again, then start the node`,
    )
  await makeRoomToStart(path)
  const lock = acquireLock(path)
  try {
    return await openLocked(path, lock, options)
  } catch (error) {
    lock.release()
    throw error
  }
}

async function openLocked(path: string, lock: FolderLock, options: DataFolderOptions): Promise<DataFolder> {
  const { clock } = options
  await setNodeAside(path)
  await installRestored(path)
  const clusterFile = join(path, 'cluster.db')
  const installation = await installIncoming(path)
  const cluster = openDatabase(clusterFile, { role: 'writer' })
  let held: HeldFacility
  try {
    migrate(cluster, clusterMigrations, () => clock.now())
    upgradeState(cluster)
    held = heldFacility(cluster)
  } finally {
    cluster.close()
  }
  const nodeDb = openDatabase(join(path, 'node.db'), { role: 'writer' })
  try {
    migrate(nodeDb, nodeMigrations)
    if (options.nodeName === null && held.isSetUp) recallIdentity(path, nodeDb, held, clock.now())
    const nodeName = options.nodeName ?? safeHostname()
    const publicNames = [...options.publicNames, ...addressOf(new MembershipFile(nodeDb))]
    const clockAtStart = clock.now()
    const startedAt = timeAtStart(keptTime(new NodeValues(nodeDb, clock)), clockAtStart)
    const request = { nodeName, ...ownNames(publicNames), nowMs: startedAt }
    // Only a folder that never was a node gets an authority: making another one would end every client's trust.
    const known = nodeDb.prepare('SELECT nodeName, facility FROM identity').get() as NodeIdentity | undefined
    const isUnused = known?.facility === '' && !held.isSetUp
    // A join that was cut off between the certificates and the note of it leaves an authority without its key.
    const isCutOff = isUnused && new MembershipFile(nodeDb).read() === null && dropKeylessAuthority(path)
    const fresh = isCutOff || (!known && !existsSync(trustPaths(path).authority))
    const permitted = ownPublicNames(options.publicNames)
    if (fresh) await createTrust(path, { ...request, facility: options.facility, publicNames: permitted })
    else if (isUnused) await permitOwnNames(path, permitted, startedAt)
    const trust = await loadOrRenewTrust(path, {
      ...request,
      clockMs: clockAtStart,
      ...facilityNames(path, known?.nodeName ?? nodeName, {
        ...held,
        // Until the time is known again, what is there of a former authority counts.
        isOverlap: [trustPaths(path).formerAuthority, trustPaths(path).former].some(existsSync),
      }),
    })
    const follows =
      new MembershipFile(nodeDb).read() !== null || coreAddress(new NodeValues(nodeDb, clock)) !== null
    // A member's database may end before its audit files after a power cut, until the Raft log is replayed.
    if (!follows) await displaceNewerAudit(path, clockAtStart)
    if (held.isSetUp) rmSync(previousFolder(path), { recursive: true, force: true })
    if (trust.authority.key === null && !follows)
      throw new TrustFileError(
        'malformed',
        trustPaths(path).authority,
        `${trustPaths(path).authority} contains no private key: restore it from a backup`,
      )
    const nodePrint = fingerprint(trust.node.certificate)
    nodeDb
      .prepare(
        'INSERT INTO identity (id, nodeId, nodeName, facility, fingerprint, createdAt) VALUES (1, ?, ?, ?, ?, ?) ON CONFLICT (id) DO UPDATE SET fingerprint = excluded.fingerprint',
      )
      .run(newId('n'), nodeName, '', nodePrint.hex, clock.now())
    const identity = nodeDb
      .prepare('SELECT nodeId, nodeName, facility FROM identity WHERE id = 1')
      .get() as NodeIdentity
    const membership = new MembershipFile(nodeDb)
    const names = (shared?: string) =>
      ownNames([...options.publicNames, ...addressOf(membership), ...(shared ? [shared] : [])])
    const renewInterconnect = (nowMs: number) =>
      // The machine's own etcd checks it by the machine's clock.
      loadOrRenewInterconnect(path, {
        nodeName: identity.nodeId,
        ...names(),
        nowMs: Math.max(nowMs, clock.now()),
      })
    /** Whether one was renewed that nobody was told of, because the other one could not be. */
    let untold = false
    let wasOverlap = trust.former !== null
    const folder: DataFolder = {
      path,
      clusterFile,
      searchFile: join(path, 'search.db'),
      outboxFile: join(path, 'outbox.db'),
      auditFolder: join(path, 'audit'),
      etcdFolder: join(path, 'etcd'),
      nodeDb,
      identity,
      membership,
      installation,
      trust,
      interconnect: membership.read() === null ? null : await renewInterconnect(startedAt),
      get caFingerprint() {
        return fingerprint(folder.trust.authority.certificate)
      },
      saveIdentity: ({ nodeName: name, facility }) => {
        nodeDb.prepare('UPDATE identity SET nodeName = ?, facility = ? WHERE id = 1').run(name, facility)
        identity.nodeName = name
        identity.facility = facility
      },
      renewId: () => {
        const id = newId('n')
        nodeDb.prepare('UPDATE identity SET nodeId = ? WHERE id = 1').run(id)
        return id
      },
      limitTrust: async (chosen, nowMs) => {
        await limitTrust(path, [...ownPublicNames(options.publicNames), ...chosen], nowMs)
        folder.trust = await loadOrRenewTrust(path, { nodeName, ...names(), nowMs })
        untold = true
      },
      foreignNames: () => {
        const permitted = permittedNames(folder.trust.authority.certificate)
        return [...options.publicNames, ...addressOf(membership)].filter((name) => !permits(permitted, name))
      },
      renewTrust: async (nowMs, inForce, isFormerNeeded = () => false) => {
        if (inForce.ca !== null) await followAuthority(path, inForce.ca)
        // What is not served any more is told too.
        untold ||= wasOverlap && !inForce.isOverlap
        wasOverlap = inForce.isOverlap
        const isKept = inForce.isOverlap || (existsSync(trustPaths(path).formerAuthority) && isFormerNeeded())
        if (!isKept && forgetFormerTrust(path)) untold = true
        const { renewed, ...current } = await loadOrRenewTrust(path, {
          nodeName,
          ...withRelays(names(inForce.sharedAddress), inForce.relays ?? []),
          ...facilityNames(path, identity.nodeName, inForce),
          nowMs,
          // A clock that jumps ahead while the node runs replaces no certificate.
          clockMs: Math.min(clock.now(), clockAtStart),
        })
        folder.trust = current
        untold ||= renewed
        const between = folder.interconnect === null ? null : await renewInterconnect(nowMs)
        if (between?.renewed) {
          folder.interconnect = { authority: between.authority, node: between.node }
          untold = true
        }
        const told = untold
        untold = false
        return told
      },
      names,
      publicNames: () => ownPublicNames([...options.publicNames, ...addressOf(membership)]),
      close: () => {
        nodeDb.close()
        lock.release()
      },
    }
    return folder
  } catch (error) {
    nodeDb.close()
    throw error
  }
}

interface HeldFacility extends Pick<KnownNames, 'domain' | 'ca'> {
  isSetUp: boolean
  name: string | null
  nodes: { id: string; name: string }[]
}

/**
 * A single node that lost node.db is the one that its state names. A member has lost its membership with it, and would go on
 * alone beside its cluster. @throws OpenError for a member
 */
function recallIdentity(path: string, nodeDb: Database.Database, held: HeldFacility, nowMs: number): void {
  if (nodeDb.prepare('SELECT 1 FROM identity').get() !== undefined) return
  const [own, other] = held.nodes
  if (other !== undefined || existsSync(join(path, 'etcd')))
    throw new OpenError(
      path,
      `${join(path, 'node.db')} was lost, and with it this node's cluster membership: keep this folder, run holdfast cluster remove on another node, then join this node again with an empty folder`,
    )
  // An edge node has the state of its core.
  if (own === undefined || existsSync(join(path, 'outbox.db'))) return
  nodeDb
    .prepare(
      "INSERT INTO identity (id, nodeId, nodeName, facility, fingerprint, createdAt) VALUES (1, ?, ?, ?, '', ?)",
    )
    .run(own.id, own.name, held.name ?? '', nowMs)
}

/**
 * The node's names in the facility's domain, and the authority before while it counts. A node that has no key of the present
 * authority yet goes on as before.
 */
function facilityNames(path: string, nodeName: string, { domain, ca, isOverlap, relays = [] }: KnownNames) {
  const present = [
    ...domainNames(domain, nodeName),
    ...(domain === null ? [] : relays.map(({ name }) => hostOf(name, domain))),
  ]
  if (ca === null) return { domainNames: present }
  const former = domainNames(ca.formerDomain, nodeName)
  if (!hasAuthority(path, ca.certificate)) return { domainNames: former }
  return {
    domainNames: present,
    before: isOverlap ? { certificate: ca.former, domainNames: former } : null,
  }
}

/** What the state in the folder says of its facility, before anybody follows it. */
function heldFacility(cluster: Database.Database): HeldFacility {
  return {
    isSetUp: cluster.prepare('SELECT 1 FROM person LIMIT 1').get() !== undefined,
    name: readSetting(cluster, 'facility') || null,
    nodes: cluster.prepare('SELECT id, name FROM node').all() as HeldFacility['nodes'],
    domain: readSetting(cluster, 'domain'),
    ca: readSetting(cluster, 'ca'),
  }
}

/** Nobody trusts the authority of a node without a facility yet: it follows the settings, and one without limits gets them. */
async function permitOwnNames(path: string, publicNames: readonly string[], nowMs: number): Promise<void> {
  const { certificate } = readPair(trustPaths(path).authority)
  const permitted = permittedNames(certificate)
  if (permitted === null || publicNames.some((name) => !permits(permitted, name)))
    await limitTrust(path, publicNames, nowMs)
}

/** The address at which the other members reach this node belongs into its certificate. */
function addressOf(membership: MembershipFile): string[] {
  const address = membership.read()?.address
  return address === undefined ? [] : [address]
}
