/**
 * Turns a backup file into a data folder that a node can be served from; restoring does it in place, proving it in a folder
 * that is thrown away.
 *
 * 1 the file is read whole and compared with its last line · 2 it is decrypted and unpacked, the manifest against its signature and each part against its hash ·
 * 3 the database is brought to this version, checked page by page, loaded by the state machine, and compared with the
 * manifest: index, state chain, head of the audit log, density of every channel · 4 the files of messages that came with it are
 * copied and checked · 5 a node of its own takes it over, alone, with a new id and certificate · 6 the audit files are written
 * from the rows and the chain is verified.
 */

import { X509Certificate } from 'node:crypto'
import { basename, join } from 'node:path'
import type { AuditVerdict } from '@holdfast/api/contract/audit'
import type { RestoreStep } from '@holdfast/api/contract/backup-test'
import { type BackupContent, unsignedBackupText } from '@holdfast/api/contract/backups'
import { clusterMigrations, MigrationError, migrate, openDatabase } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { openDataFolder } from '../../data/data-folder.ts'
import { writeRestoredNote } from '../../data/install-restored.ts'
import { keepTime } from '../../data/kept-time.ts'
import { systemClock } from '../../platform/clock.ts'
import { createLogger } from '../../platform/logger.ts'
import { verifyAudit } from '../../services/audit/verify.ts'
import { filesOf, lengthOfAll } from '../../services/operations/backup/backup-files.ts'
import { BackupError } from '../../services/operations/backup/errors.ts'
import type { Manifest } from '../../services/operations/backup/format.ts'
import { type BackupHead, checkOuter } from '../../services/operations/backup/read-backup.ts'
import type { RecoveryKey } from '../../services/operations/backup/recovery-key.ts'
import { type LostFiles, restoreFiles } from '../../services/operations/backup/restore-files.ts'
import { unpack } from '../../services/operations/backup/unpack-backup.ts'
import { certainTime } from '../../state/agreed-time.ts'
import { builtInPrograms } from '../../state/built-in-programs.ts'
import { systemActor } from '../../state/commands.ts'
import { messageKey } from '../../state/keys.ts'
import { StateMachine } from '../../state/machine.ts'
import { fingerprint } from '../../trust/certificates.ts'
import { upgradeState } from '../../upgrade/upgrade.ts'
import { workOffline } from '../offline.ts'

const stepTexts: Record<RestoreStep, string> = {
  checksum: "verifying the file's SHA-256",
  decrypt: 'decrypting',
  database: 'checking the database',
  files: 'copying and checking attached files',
  adopt: 'adopting the restored data',
  audit: 'verifying the audit log',
}

export interface PreparedNode {
  head: BackupHead
  manifest: Manifest
  messages: number
  people: number
  files: BackupContent
  /** The reasons for `files.missing`. */
  lostFiles: LostFiles[]
  nodeId: string
  nodeName: string
  caFingerprint: string
  audit: AuditVerdict
}

/**
 * @param folder an empty folder that only its owner can enter
 * @param say called with each step before it begins
 * @throws BackupError, RestoreRefusedError; the data folder's errors
 */
export async function prepareNode(options: {
  file: string
  key: RecoveryKey
  folder: string
  /** By default the name of the node that made the backup. */
  nodeName?: string
  /** The folder is thrown away: the files of messages are checked and not kept. */
  isTrial?: boolean
  /** The person trusts the backup although it is not signed. */
  allowUnsigned?: boolean
  /** The node starts with its outgoing connections paused. */
  isDrill?: boolean
  /** Disk space that must stay free, beyond the usual reserve. */
  reserveBytes?: number
  say?: (text: string, step: RestoreStep) => void
}): Promise<PreparedNode> {
  const { file, key, folder, isTrial = false, isDrill = false, reserveBytes = 0 } = options
  const say = (step: RestoreStep) => options.say?.(stepTexts[step], step)
  const name = basename(file)
  say('checksum')
  const head = await checkOuter(file)
  // A forger leaves the signature out.
  if (!head.about.signed && !options.allowUnsigned)
    throw new BackupError('unsigned', `${name} is not signed. ${unsignedBackupText}`)
  say('decrypt')
  const locations = await filesOf(file, head)
  const attached = [...(locations?.values() ?? [])]
  // A trial keeps one attached file at a time.
  const fileBytes = isTrial
    ? attached.reduce((most, { bytes }) => Math.max(most, bytes), 0)
    : lengthOfAll(attached)
  const manifest = await unpack(file, { head, key, folder, fileBytes: fileBytes + reserveBytes })
  say('database')
  const counts = checkCopy(join(folder, 'cluster.db'), { manifest, name })
  if (locations !== null) say('files')
  const { files, lostFiles } = await restoreFiles(locations, { folder, key, isTrial })
  say('adopt')
  const nodeName = options.nodeName ?? manifest.node.name
  const taken = await takeOver(folder, { manifest, nodeName, sha256: head.sha256, isDrill })
  await writeRestoredNote(folder, {
    upTo: manifest.createdAt,
    at: Date.now(),
    missingFiles: files.missing,
  })
  say('audit')
  const audit = await verifyAudit({ folder: join(folder, 'audit'), database: join(folder, 'cluster.db') })
  if (!audit.ok)
    throw new BackupError('unsound', `The audit log in ${name} failed verification: ${audit.faults[0]}.`)
  return { head, manifest, ...counts, files, lostFiles, ...taken, nodeName, audit }
}

/** Compares the database with what the manifest says of it, and frees it from its cluster. */
function checkCopy(path: string, { manifest, name }: { manifest: Manifest; name: string }) {
  const unsound = (what: string) => new BackupError('unsound', `${name} cannot be used: ${what}.`)
  const db = openDatabase(path, { role: 'writer' })
  try {
    migrateCopy(db, name)
    const faults = db.pragma('integrity_check(3)', { simple: true })
    if (faults !== 'ok') throw unsound(`its database is damaged (${String(faults).slice(0, 200)})`)
    upgradeState(db)
    const machine = new StateMachine(db)
    machine.load()
    const applied = db
      .prepare('SELECT auditSeq AS seq, lower(hex(auditHash)) AS hash FROM applied WHERE id = 1')
      .get() as { seq: number; hash: string }
    const found = {
      index: machine.index,
      'state chain': machine.chain.toString('hex'),
      'number of audit events': applied.seq,
      'hash of the newest audit event': applied.hash,
      generation: machine.position?.generation ?? '',
    }
    const notes = [
      manifest.index,
      manifest.chain,
      manifest.audit.seq,
      manifest.audit.hash,
      manifest.generation,
    ]
    for (const [i, [what, value]] of Object.entries(found).entries())
      if (value !== notes[i])
        throw unsound(`the ${what} of its database is ${value}, but its manifest says ${notes[i]}`)
    checkDensity(db, machine, unsound)
    machine.leave()
    const messages = db.prepare('SELECT count(*) FROM message').pluck().get() as number
    const { directory } = machine
    return { messages, people: directory.people.size - builtInPrograms(directory).length }
  } finally {
    db.close()
  }
}

function migrateCopy(db: Database.Database, name: string): void {
  try {
    migrate(db, clusterMigrations)
  } catch (error) {
    if (error instanceof MigrationError && error.fault === 'newer')
      throw new BackupError(
        'newer',
        `${name} was created by a newer version (it has the migration ${error.migration}): install that version, then restore.`,
        { cause: error },
      )
    throw error
  }
}

/** Every channel has each of its sequences from floor to head. */
function checkDensity(db: Database.Database, machine: StateMachine, unsound: (what: string) => Error): void {
  const count = db.prepare('SELECT count(*) FROM message WHERE key BETWEEN ? AND ?').pluck()
  for (const channel of machine.directory.channels.values()) {
    const { no, floor, head, id } = channel
    const wanted = Math.max(0, head - floor + 1)
    const there = count.get(messageKey(no, floor), messageKey(no, head)) as number
    if (there !== wanted)
      throw unsound(`the channel ${id} has ${there} of its ${wanted} entries from ${floor} to ${head}`)
  }
}

/** A node of its own takes the state over; nobody can reach it meanwhile. */
async function takeOver(
  path: string,
  {
    manifest,
    nodeName,
    sha256,
    isDrill,
  }: { manifest: Manifest; nodeName: string; sha256: string; isDrill: boolean },
): Promise<{ nodeId: string; caFingerprint: string }> {
  const { facility } = manifest
  const folder = await openDataFolder({
    dataDir: path,
    facility,
    nodeName,
    publicNames: [],
    clock: systemClock,
  })
  return await workOffline(folder, { logger: createLogger({ level: 'error' }) }, async (core) => {
    const { proposer, values, clock, directory } = core
    // The next entry carries what this machine's clock says, which a start would take for certain, and delete by it.
    const certain = Math.min(clock.certain(), certainTime(directory) || Number.POSITIVE_INFINITY)
    keepTime(values, { boot: '', upMs: 0, at: systemClock.now(), certain })
    const { certificate } = folder.trust.node
    await proposer.propose('backup.restored', systemActor, {
      node: {
        id: folder.identity.nodeId,
        name: nodeName,
        fingerprint: fingerprint(certificate).hex,
        certificate: new X509Certificate(certificate).toString(),
      },
      createdAt: manifest.createdAt,
      madeBy: manifest.node.name,
      index: manifest.index,
      auditSeq: manifest.audit.seq,
      sha256,
      isDrill,
    })
    folder.saveIdentity({ ...folder.identity, nodeName, facility })
    return { nodeId: folder.identity.nodeId, caFingerprint: folder.caFingerprint.colons }
  })
}
