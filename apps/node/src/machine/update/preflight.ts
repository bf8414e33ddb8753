/** The checks before an update is installed. Each finding says what is wrong and how to fix it. */

import { existsSync, readdirSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { sizeText } from '@holdfast/api/contract/size-text'
import { bytesOf } from '../../platform/partial-file.ts'
import { sentence } from '../../platform/sentence.ts'
import { whyTooOld } from '../../platform/version-window.ts'
import { compareVersions } from '../../platform/versions.ts'
import type { Bundle, BundleContents } from '../bundle/bundle.ts'
import { BundleError } from '../bundle/bundle-errors.ts'
import type { NodeReadiness } from '../local-node.ts'
import type { Release } from '../release.ts'
import type { OtherNode } from './other-nodes.ts'

export interface PreflightFinding {
  check: 'machine' | 'version' | 'slot' | 'health' | 'space' | 'backup' | 'quorum' | 'members'
  /**
   * `stop` prevents the update, and `confirm` does until the person who installs it confirms it. `warn` only informs.
   */
  level: 'ok' | 'warn' | 'confirm' | 'stop'
  found: string
  /** What to do; null when nothing. */
  mend: string | null
}

/** What the checks look at; gathered by the updater, or made up by a test. */
export interface PreflightFacts {
  release: Release
  /** What this installation takes out of a bundle; null: it cannot install one by itself. */
  wanted: { kind: 'image'; compatible: string } | { kind: 'deb'; arch: string } | null
  readiness: NodeReadiness
  /** Whether an earlier update is not settled yet. */
  pending: boolean
  /** Bytes of the databases that a new version may change. */
  databaseBytes: number
  /** Bytes that installing needs beside the databases' copies. */
  workBytes: number
  freeBytes: number
  /** Migrations that the databases have, by database. */
  applied: Readonly<Record<string, readonly string[]>>
  /** Hours since the newest backup; null: none is known. */
  backupAgeHours: number | null
  /** Nodes of the cluster that vote, and how many of them answer; null: a single node. */
  cluster: VoterCount | null
  /** Versions of the other nodes that get the bundle too. */
  others: readonly string[]
  otherNodes: readonly OtherNode[]
}

export interface VoterCount {
  voters: number
  healthy: number
}

/** Copies of databases, and some room for the node to start in. */
const spareBytes = 256 * 1024 * 1024
const oldBackupHours = 48

/** Kind of machine that bundles are for, beside its Debian packages. */
export const compatibleAppliance = 'holdfast-x86_64'

export function preflight(bundle: Bundle, facts: PreflightFacts): PreflightFinding[] {
  return [
    machine(bundle, facts),
    versionPath(bundle, facts),
    ...versionGaps(bundle.version, facts.otherNodes),
    pending(facts),
    health(facts),
    space(bundle, facts),
    backup(facts),
    quorum(facts.cluster),
  ]
}

/** Whether the new version changes a database, so that a rollback needs a copy of it. */
export function changesDatabases(bundle: Bundle, applied: PreflightFacts['applied']): boolean {
  return Object.entries(bundle.contents.migrations).some(([database, known]) =>
    known.some((migration) => !(applied[database] ?? []).includes(migration)),
  )
}

const ok = (check: PreflightFinding['check'], found: string): PreflightFinding => ({
  check,
  level: 'ok',
  found,
  mend: null,
})

function machine({ compatible, contents }: Bundle, { wanted, release }: PreflightFacts): PreflightFinding {
  const stop = (found: string, mend: string): PreflightFinding => ({
    check: 'machine',
    level: 'stop',
    found,
    mend,
  })
  const mend = 'Use the bundle for this machine type.'
  if (wanted === null)
    return stop(
      release.kind === 'container'
        ? 'A container cannot replace itself.'
        : 'Only the appliance and the Debian package can install bundles.',
      release.kind === 'container'
        ? 'Unpack the new image with holdfast update unpack, and start it in place of this one.'
        : 'Update it with the method that you used to install it.',
    )
  if (wanted.kind === 'image')
    return compatible === wanted.compatible
      ? ok('machine', `for ${compatible}`)
      : stop(`The bundle is for ${compatible}, but this machine is ${wanted.compatible}.`, mend)
  return debOf(contents, wanted.arch) === null
    ? stop(`The bundle contains no package for this machine (${wanted.arch}).`, mend)
    : ok('machine', `a package for ${wanted.arch}`)
}

/** The Debian package in a bundle for machines of an architecture. */
export function debOf(contents: BundleContents, arch: string): BundleContents['artefacts'][number] | null {
  return contents.artefacts.find((each) => each.kind === 'deb' && each.arch === arch) ?? null
}

/** Whether the bundle's version may follow the one that runs. */
export function versionPath(
  bundle: Bundle,
  { release, others }: Pick<PreflightFacts, 'release' | 'others'>,
): PreflightFinding {
  const { minVersion } = bundle.contents
  const order = compareVersions(bundle.version, release.version)
  if (order === 0 && others.some((version) => compareVersions(version, bundle.version) < 0))
    return ok('version', `${bundle.version} already runs here; other nodes will get it`)
  if (order === 0)
    return {
      check: 'version',
      level: 'stop',
      found: `Version ${bundle.version} is already running.`,
      mend: 'There is nothing to do.',
    }
  if (order < 0)
    return {
      check: 'version',
      level: 'stop',
      found: `Version ${bundle.version} is older than ${release.version}, which this machine runs.`,
      mend: 'An older version may be unable to read the current data. To downgrade, reinstall the older version and restore a backup.',
    }
  if (compareVersions(release.version, minVersion) < 0)
    return {
      check: 'version',
      level: 'stop',
      found: `Version ${bundle.version} needs ${minVersion} or newer first; this machine runs ${release.version}.`,
      mend: `Install ${minVersion} first.`,
    }
  return ok('version', `${release.version} to ${bundle.version}`)
}

/** A node across a link only warns: it loses nothing, and its recorded version may be out of date. */
export function versionGaps(version: string, nodes: readonly OtherNode[]): PreflightFinding[] {
  return nodes.flatMap((node): PreflightFinding[] => {
    const tooOld = whyTooOld(node, version)
    if (tooOld === null) return []
    const found = inEnglish(tooOld)
    if (node.isMember) return [{ check: 'version', level: 'stop', found, mend: null }]
    return [
      { check: 'version', level: 'warn', found, mend: 'Otherwise the link stays down until its update.' },
    ]
  })
}

function pending({ pending: isPending }: PreflightFacts): PreflightFinding {
  if (!isPending) return ok('slot', 'no other update is in progress')
  return {
    check: 'slot',
    level: 'stop',
    found: 'Another update is still in progress.',
    mend: 'Wait until it is confirmed or rolled back, or restart the machine to resolve it.',
  }
}

export function health({ readiness }: Pick<PreflightFacts, 'readiness'>): PreflightFinding {
  if (readiness.ready) return ok('health', 'the node is serving')
  return {
    check: 'health',
    level: 'stop',
    found: sentence(`The node is not serving: ${readiness.reason}`),
    mend: 'Fix that first (holdfast doctor), so that a fault of the new version is not confused with an old one.',
  }
}

const makeRoom = 'Remove old uploads, shorten the retention of channels, or enlarge the disk.'

function space(bundle: Bundle, facts: PreflightFacts): PreflightFinding {
  const copies = changesDatabases(bundle, facts.applied) ? facts.databaseBytes : 0
  const needed = spareBytes + facts.workBytes + copies
  const shown = `${sizeText(facts.freeBytes)} free, ${sizeText(needed)} needed`
  if (facts.freeBytes >= needed) return ok('space', shown)
  return { check: 'space', level: 'stop', found: `The disk has too little space: ${shown}.`, mend: makeRoom }
}

/** Before a bundle is copied to where it is installed from. @throws BundleError `preflight` */
export function mustHaveRoom(bytes: number, freeBytes: number): void {
  const needed = spareBytes + bytes
  if (freeBytes >= needed) return
  throw new BundleError(
    'preflight',
    `The disk has too little space for a copy of the bundle: ${sizeText(freeBytes)} free, ${sizeText(needed)} needed. ${makeRoom}`,
  )
}

function backup({ backupAgeHours }: PreflightFacts): PreflightFinding {
  const mend =
    'Create a backup and copy it to another machine: the update keeps copies of the databases, but on the same disk.'
  if (backupAgeHours === null)
    return { check: 'backup', level: 'warn', found: 'No backup is recorded.', mend }
  if (backupAgeHours > oldBackupHours)
    return {
      check: 'backup',
      level: 'warn',
      found: `The newest backup is ${Math.round(backupAgeHours)} hours old.`,
      mend,
    }
  return ok('backup', `${Math.round(backupAgeHours)} hours old`)
}

/** What happens to the cluster without this node, or, in an update of the whole cluster, without any one node. */
export function quorum(cluster: VoterCount | null): PreflightFinding {
  if (cluster === null || cluster.voters < 2)
    return {
      check: 'quorum',
      level: 'warn',
      found: 'This is a single node: clients wait while it restarts.',
      mend: null,
    }
  const without = Math.max(0, cluster.healthy - 1)
  if (without > cluster.voters / 2)
    return ok('quorum', `${without} of ${cluster.voters} nodes stay available`)
  if (mayPause(cluster))
    return {
      check: 'quorum',
      level: 'confirm',
      found: 'A cluster of 2 is read-only while either node restarts.',
      mend: 'The pause lasts 1 to 2 minutes per node, or about 10 minutes if the new version fails its health check. Confirm it in the browser, or with --allow-pause.',
    }
  return {
    check: 'quorum',
    level: 'stop',
    found: `Without this node, ${without} of ${cluster.voters} nodes would remain, too few for a quorum.`,
    mend: 'Bring the other nodes back online first.',
  }
}

/** Whether the cluster can go on after a pause without a node: of two, both are there. */
export function mayPause({ voters, healthy }: VoterCount): boolean {
  return voters === 2 && healthy === voters
}

/** Bytes free for others than root at `path`. */
export function freeBytesAt(path: string): number {
  const { bavail, bsize } = statfsSync(path)
  return bavail * bsize
}

/** Bytes of the databases in a node's data folder. */
export function databaseBytesIn(folder: string): number {
  if (!existsSync(folder)) return 0
  return readdirSync(folder)
    .filter((name) => /^(cluster|node)\.db(-wal|-shm)?$/.test(name))
    .reduce((sum, name) => sum + bytesOf(join(folder, name)), 0)
}
