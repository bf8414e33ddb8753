/** The checks of a node's data folder. */
import { existsSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { userInfo } from 'node:os'
import { join, resolve } from 'node:path'
import { acquireLock, errorMessage, LockedError, openDatabase } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { readEnvironment } from '../../config/env.ts'
import { keptTime } from '../../data/kept-time.ts'
import { MembershipFile } from '../../data/membership.ts'
import { NodeValues } from '../../data/node-values.ts'
import { systemClock } from '../../platform/clock.ts'
import { diskLevel, diskSpace, isShortOfFiles } from '../../platform/disk.ts'
import { doubtedOffMs } from '../../services/cluster/time/clock-alert.ts'
import { alertMs as wentBackAlertMs } from '../../services/messaging/messages/lost-entries.ts'
import { encryptionVerdict } from '../../services/operations/security/findings.ts'
import { machineSecurity } from '../../services/operations/security/machine-security.ts'
import { wentBackAction } from '../../state/apply/went-back.ts'
import { fingerprint, renewalDue, validity } from '../../trust/certificates.ts'
import { trustPaths } from '../../trust/files.ts'
import { bytes } from '../output.ts'
import { causeOutside, isGone, placeFault } from './doctor-causes.ts'
import { type Finding, ok, warning, wrong } from './doctor-finding.ts'
import { nameCollisions } from './doctor-names.ts'

const anybodyElse = 0o077
/** How far the newest event may be ahead of this clock: other nodes of a cluster write too. */
const clockToleranceMs = 60_000

const restoreBackup = 'Stop the node and restore the latest backup.'
const replaceMember =
  'The other nodes have the data. Remove this node from the cluster (holdfast cluster remove), then join it again with an empty data folder.'
const renewNodeDb =
  'This database contains no messages. Stop the node, move node.db* out of the folder, and start the node. Only its local settings are lost. An edge node must join again.'

/** Looks at the folder; stops early where there is nothing to look at. */
export async function* checkData(folder: string): AsyncGenerator<Finding> {
  const path = resolve(folder)
  if (isGone(join(path, 'cluster.db'))) {
    yield wrong(
      'data folder',
      `${path} contains no node.`,
      'Specify the correct folder, or create a node in it: holdfast init --data DIR …, or holdfast serve --data DIR',
    )
    return
  }
  if (!existsSync(join(path, 'cluster.db'))) {
    yield wrong(
      'data folder',
      `${path} was not checked: this user has no permission to access it.`,
      'Run this as root, or as the user that runs Holdfast.',
    )
    return
  }
  yield await checkOwner(path)
  yield await checkSecrets(path)
  yield await checkDisk(path)
  const encryption = encryptionVerdict(await machineSecurity(readEnvironment().machineRoot, path))
  // Never a failure: encryption is optional, and the storage may provide it unseen.
  if (encryption.level === 'ok') yield ok('disk encryption', encryption.summary)
  if (encryption.level === 'warning')
    yield warning('disk encryption', encryption.summary, encryption.remedy ?? '')
  yield checkLock(path)
  for (const name of ['authority', 'node'] as const) yield await checkCertificate(path, name)
  const hasPeers = (db: Database.Database) => (new MembershipFile(db).read()?.peers.length ?? 0) > 0
  const isMember = readNodeDb(join(path, 'node.db'), hasPeers) ?? existsSync(join(path, 'etcd'))
  yield checkDatabase(join(path, 'cluster.db'), isMember ? replaceMember : restoreBackup)
  yield checkDatabase(join(path, 'node.db'), isMember ? replaceMember : renewNodeDb)
  yield* checkMembership(join(path, 'node.db'))
  yield* checkClockAgainst(join(path, 'cluster.db'))
  yield* checkTimeOff(join(path, 'node.db'))
  yield* checkWentBack(join(path, 'cluster.db'))
  yield* readNodeDb(join(path, 'cluster.db'), nameCollisions) ?? []
}

async function checkOwner(path: string): Promise<Finding> {
  const check = 'data folder'
  const { uid, mode } = await stat(path)
  const me = userInfo()
  if (me.uid !== 0 && uid !== me.uid)
    return wrong(
      check,
      `${path} belongs to user ${uid}, and you are ${me.username} (${me.uid}).`,
      `Run this as its owner, or change its owner to the user that runs Holdfast: chown -R USER ${path}`,
    )
  if ((mode & anybodyElse) !== 0)
    return warning(
      check,
      `${path} is accessible to other users (mode ${modeText(mode)}).`,
      `Restrict access: chmod 700 ${path}`,
    )
  return ok(check, `${path} is accessible only to its owner.`)
}

async function checkSecrets(path: string): Promise<Finding> {
  const check = 'keys'
  const { folder } = trustPaths(path)
  let open: string[]
  try {
    open = await openFiles(folder)
  } catch (error) {
    return unusable(check, folder, error, 'Restore it from a backup. Without it, no client trusts the node.')
  }
  if (open.length === 0) return ok(check, `Only the owner can read ${folder}.`)
  return wrong(
    check,
    `Other users can read ${open.join(', ')}.`,
    `Restrict access: chmod -R go= ${folder}. If other people have used this machine, treat the keys as compromised.`,
  )
}

/** Files of a folder, and the folder, that others may read. */
async function openFiles(folder: string): Promise<string[]> {
  const paths = [folder, ...(await readdir(folder)).map((name) => join(folder, name))]
  const modes = await Promise.all(paths.map(async (each) => (await stat(each)).mode))
  return paths.filter((_, i) => (modes[i]! & anybodyElse) !== 0)
}

async function checkDisk(path: string): Promise<Finding> {
  const check = 'disk'
  const space = await diskSpace(path)
  const found = `${bytes(space.freeBytes)} of ${bytes(space.totalBytes)} are free.`
  const fix = 'Free some space: delete old backups, shorten retention, or enlarge the disk.'
  const level = diskLevel(space, 'ok')
  const place = placeFault(join(path, 'cluster.db'))
  if (place !== null) return wrong(check, `${path} cannot be used: ${place.found}.`, place.mend)
  if (level !== 'ok' && isShortOfFiles(space)) {
    const files = `There is room for ${space.files?.free} more files (inodes).`
    const remove = 'Delete unneeded files, including small ones. df -i shows inode usage.'
    return level === 'full'
      ? wrong(check, `${files} The node rejects new messages.`, remove)
      : warning(check, files, remove)
  }
  if (level === 'full') return wrong(check, `${found} The node rejects new messages.`, fix)
  return level === 'low' ? warning(check, found, fix) : ok(check, found)
}

function checkLock(path: string): Finding {
  const check = 'lock'
  try {
    acquireLock(path).release()
    return ok(check, 'No node is using this folder.')
  } catch (error) {
    if (error instanceof LockedError)
      return ok(check, `A node is using this folder (process ${error.holderPid ?? 'unknown'}).`)
    return unusable(check, path, error, "Check the folder's owner and write permissions.")
  }
}

async function checkCertificate(path: string, name: 'authority' | 'node'): Promise<Finding> {
  const check = name === 'authority' ? 'CA certificate' : "node's certificate"
  const file = trustPaths(path)[name]
  let pem: string
  try {
    pem = await readFile(file, 'utf8')
    fingerprint(pem)
  } catch (error) {
    if (name === 'authority') return unusable(check, file, error, `Restore ${file} from a backup.`)
    return isGone(file)
      ? warning(check, `${file} is missing.`, 'The node creates a new certificate when it next starts.')
      : unusable(
          check,
          file,
          error,
          'Move the file out of the folder. The node creates a new certificate when it next starts.',
        )
  }
  const { from, until } = validity(pem)
  const now = Date.now()
  const dates = `The certificate is valid from ${new Date(from).toISOString()} to ${new Date(until).toISOString()}`
  if (now < from)
    return wrong(
      check,
      `${dates}, so it is not valid yet.`,
      "This machine's clock is behind. Set the correct time.",
    )
  if (now > until)
    return wrong(
      check,
      `${dates}, so it has expired.`,
      name === 'node'
        ? 'Restart the node to renew the certificate.'
        : 'Correct the clock if it is wrong. Otherwise, create a new CA and install it on every client.',
    )
  if (name === 'node' && renewalDue(pem, now))
    return warning(check, `${dates}.`, 'Restart the node soon to renew the certificate.')
  return ok(check, `${dates}, SHA-256 ${fingerprint(pem).colons}.`)
}

/** @param fix what to do when its content is lost */
function checkDatabase(file: string, fix: string): Finding {
  const check = file.slice(file.lastIndexOf('/') + 1)
  try {
    const db = openDatabase(file, { role: 'reader', readonly: true })
    try {
      const rows = db.pragma('quick_check') as { quick_check: string }[]
      const faults = rows.map((row) => row.quick_check).filter((text) => text !== 'ok')
      if (faults.length === 0) return ok(check, 'The database passed the integrity check.')
      return wrong(check, `The database is damaged: ${faults.slice(0, 3).join('; ')}.`, fix)
    } finally {
      db.close()
    }
  } catch (error) {
    return unusable(check, file, error, fix)
  }
}

/** Says what keeps a file from being used. @param restore what to do when its content is lost, and only then */
function unusable(check: string, file: string, error: unknown, restore: string): Finding {
  const cause = causeOutside(file, error)
  return cause === null
    ? wrong(check, `${file} cannot be used: ${errorMessage(error)}.`, restore)
    : wrong(check, `${file} was not checked: ${cause.found}.`, cause.mend)
}

/** A node that was taken out of its cluster keeps out by itself, and its data is sound all the same. */
function* checkMembership(file: string): Generator<Finding> {
  const why = readNodeDb(file, (db) => new MembershipFile(db).read()?.fencedBecause)
  if (why !== null)
    yield wrong(
      'cluster',
      `The node is fenced and serves no clients: ${why}`,
      'If it joins again with this data folder, messages that only this node accepted are returned to their senders as undelivered.',
    )
}

/** Null when there is nothing, or the database cannot be read: what is wrong with it is a finding of its own. */
export function readNodeDb<T>(file: string, read: (db: Database.Database) => T | null | undefined): T | null {
  try {
    const db = openDatabase(file, { role: 'reader', readonly: true })
    try {
      return read(db) ?? null
    } finally {
      db.close()
    }
  } catch {
    return null
  }
}

/** A machine with an empty clock battery starts with an old time: stored events are then in the future. */
function* checkClockAgainst(file: string): Generator<Finding> {
  const newest = newestEventAt(file)
  const now = Date.now()
  if (newest === null || newest <= now + clockToleranceMs) return
  yield wrong(
    'clock',
    `The time is ${new Date(now).toISOString()} on this machine, but the node's latest event is dated ${new Date(newest).toISOString()}.`,
    "This machine's clock is behind, or was ahead when that event was written. Set the correct time before the node continues.",
  )
}

/** A clock that is ahead looks like a long time off. */
function* checkTimeOff(file: string): Generator<Finding> {
  const lastAt = readNodeDb(file, (db) => keptTime(new NodeValues(db, systemClock))?.at)
  const now = Date.now()
  if (lastAt === null || now - lastAt <= doubtedOffMs) return
  yield warning(
    'clock',
    `The time is ${new Date(now).toISOString()} on this machine, and the node last ran at ${new Date(lastAt).toISOString()}.`,
    "If that gap is wrong, this machine's clock is ahead. Correct it, because it sets the timestamps of new messages.",
  )
}

/** Told for as long as the node itself does. */
function* checkWentBack(file: string): Generator<Finding> {
  const at = newestEventAt(file, wentBackAction)
  if (at === null || at < Date.now() - wentBackAlertMs) return
  yield warning(
    'state',
    `A rollback of this node was detected at ${new Date(at).toISOString()}: messages that users had received are lost.`,
    `To list them, run "holdfast status" or: holdfast audit search --action ${wentBackAction}. Keep any copy of the data that still contains them.`,
  )
}

/** Milliseconds since 1970 of the newest audit event; null without one, or when the database cannot be read. */
function newestEventAt(file: string, action?: string): number | null {
  try {
    const db = openDatabase(file, { role: 'reader', readonly: true })
    try {
      const at = db
        .prepare(
          'SELECT at FROM audit_event WHERE @action IS NULL OR action = @action ORDER BY seq DESC LIMIT 1',
        )
        .pluck()
        .get({ action: action ?? null })
      return at === undefined ? null : Number(at)
    } finally {
      db.close()
    }
  } catch {
    // What is wrong with the database is a finding of its own.
    return null
  }
}

function modeText(mode: number): string {
  return (mode & 0o777).toString(8)
}
