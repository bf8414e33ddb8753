/** What the state knows of backups: settings, the newest of each node, and the result of each backup's last test. */

import {
  type BackupTestFailedInput,
  type BackupTestFault,
  backupFaults,
} from '@holdfast/api/contract/backup-test'
import type {
  BackupCopy,
  BackupMade,
  BackupProofInput,
  BackupSettingsInput,
} from '@holdfast/api/contract/backups'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import type { Directory } from '../directory.ts'
import { isRestoreDrill } from '../restore-drill.ts'
import type { Setting } from '../settings/table.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'
import { beginTimeline } from '../timelines.ts'
import { forgetUnsent } from './files.ts'
import { type NewNode, takeOver } from './take-over.ts'

/** The public half of the recovery key on paper, for which backups and files are encrypted; null: there is none. */
export const recoveryRecipient = (directory: Pick<Directory, 'settings'>): string | null =>
  directory.settings.get('backup').recipient ?? null

/** Whether a member is testing this backup. Members may share a backup folder. */
export const isBeingTested = (
  { settings, nodes }: Pick<Directory, 'settings' | 'nodes'>,
  file: string,
): boolean =>
  Object.entries(settings.get('backup-tests')).some(([node, tested]) => tested === file && nodes.has(node))

export type BackupIdentity = Pick<BackupProofInput, 'file' | 'sha256' | 'index'>

/** A copy may have another name, and damage may alter the checksum that a file states. */
export const isSameBackup = (a: BackupIdentity, b: BackupIdentity): boolean =>
  a.sha256 === b.sha256 || (a.file === b.file && a.index === b.index)

/** Whether a test found that nothing can be restored from the backup. One that only lacks attached files is still usable. */
export const isUnusable = ({ settings }: Pick<Directory, 'settings'>, backup: BackupIdentity): boolean =>
  isUnusableBy(settings.get('backup-failures'), backup)

export const isUnusableBy = (failures: readonly BackupTestFailedInput[], backup: BackupIdentity): boolean =>
  failures.some((each) => isSameBackup(each, backup) && (each.fault === 'damaged' || each.fault === 'forged'))

/** Proofs that are kept, and as many failures: more than a facility keeps backups. */
export const keptProofs = 200

type Change = Omit<BackupSettingsInput, 'version'> & { recipient?: string }

const configure: Handler<{ version: number; change: Change }> = (applying, p, actor) => {
  if (applying.directory.settings.version('backup') !== p.version)
    refuse('conflict', 'Someone else changed the backup settings; reload them and try again.')
  const before: Record<string, unknown> = applying.directory.settings.get('backup')
  // The schedule counts from here on where no backup was made yet.
  const since = p.change.schedule === undefined ? {} : { scheduledAt: applying.at }
  storeSetting(applying, 'backup', { ...before, ...p.change, ...since })
  const { recipient } = p.change
  applying.audit(actor, {
    action: recipient === undefined ? 'backup.settings-changed' : 'backup.key-set',
    target: 'facility',
    detail: Object.fromEntries(
      Object.entries(p.change).map(([key, after]) => [key, { before: before[key] ?? null, after }]),
    ),
  })
}

/** A new recovery key. Its signing key stands apart from the settings, which are shown and audited. */
const key: Handler<Setting<'backup-signing'> & { version: number }> = (
  applying,
  { version, recipient, signingKey },
  actor,
) => {
  configure(applying, { version, change: { recipient } }, actor)
  storeSetting(applying, 'backup-signing', { recipient, signingKey })
}

/** A node made a backup. */
const made: Handler<Omit<BackupMade, 'at'> & { caughtUp: boolean; scheduled: boolean }> = (
  applying,
  { caughtUp, scheduled, ...p },
  actor,
) => {
  const known = applying.directory.settings.get('backup-made')
  const { nodes } = applying.directory
  const members = Object.entries(known).filter(([id]) => nodes.has(id))
  storeSetting(applying, 'backup-made', {
    ...Object.fromEntries(members),
    [p.node]: { ...p, at: applying.at },
  })
  applying.audit(actor, {
    action: 'backup.created',
    target: p.node,
    detail: { file: p.file, bytes: p.bytes, index: p.index, sha256: p.sha256, caughtUp, scheduled },
  })
}

const failed: Handler<{ node: string; reason: string; scheduled: boolean }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: 'backup.failed',
    target: p.node,
    detail: { reason: p.reason.slice(0, 500), scheduled: p.scheduled },
  })
}

const proven: Handler<BackupProofInput> = (applying, p, actor) => {
  const known = applying.directory.settings.get('backup-proofs')
  const all = Object.entries({ ...known, [p.sha256]: { at: applying.at, file: p.file, index: p.index } })
  const newest = all.toSorted(([, a], [, b]) => b.at - a.at).slice(0, keptProofs)
  storeSetting(applying, 'backup-proofs', Object.fromEntries(newest))
  const failures = applying.directory.settings.get('backup-failures')
  if (failures.length > 0)
    storeSetting(
      applying,
      'backup-failures',
      failures
        .filter((each) => !isSameBackup(each, p))
        .map((each) => (each.index <= p.index ? { ...each, isSuperseded: true } : each)),
    )
  applying.audit(actor, {
    action: 'backup.proven',
    target: p.sha256.slice(0, 16),
    detail: { file: p.file, sha256: p.sha256, index: p.index, auditSeq: p.auditSeq },
  })
}

const testStarted: Handler<{ node: string; file: string }> = (applying, { node, file }, actor) => {
  storeSetting(applying, 'backup-tests', { ...applying.directory.settings.get('backup-tests'), [node]: file })
  applying.audit(actor, { action: 'backup.test-started', target: node, detail: { file } })
}

const testFailed: Handler<BackupTestFailedInput> = (applying, p, actor) => {
  const others = applying.directory.settings.get('backup-failures').filter((each) => !isSameBackup(each, p))
  const failure = { ...p, at: applying.at, isSuperseded: false }
  storeSetting(applying, 'backup-failures', [failure, ...others].slice(0, keptProofs))
  applying.audit(actor, { action: 'backup.test-failed', target: p.sha256.slice(0, 16), detail: { ...p } })
}

export type TestResult = BackupTestFault | Omit<BackupProofInput, 'file'>

export interface TestEnd {
  result: TestResult
  /** Absent after a restart, which leaves only the file's name. */
  backup?: Omit<BackupIdentity, 'file'>
}

/** Does nothing if the node is testing no file, so that a retry records the result once. */
const testEnded: Handler<TestEnd & { node: string }> = (applying, { node, result, backup }, actor) => {
  const { [node]: file, ...others } = applying.directory.settings.get('backup-tests')
  if (file === undefined) return
  storeSetting(applying, 'backup-tests', others)
  if (!('fault' in result)) return proven(applying, { file, ...result }, actor)
  const fault = backupFaults.find((each) => each === result.fault)
  if (fault !== undefined && backup !== undefined)
    return testFailed(applying, { file, ...backup, ...result, fault }, actor)
  // A fault of the node says nothing about the backup, which keeps its previous result.
  applying.audit(actor, { action: 'backup.test-incomplete', target: node, detail: { file, ...result } })
}

/** A backup is outside the machine that made it; the newest such one is kept. */
const copied: Handler<Omit<BackupCopy, 'at' | 'by'>> = (applying, p, actor) => {
  const known = applying.directory.settings.get('backup-outside')
  // One that is dated ahead would hide how old all later ones are.
  const isNewest = known === null || known.createdAt <= p.createdAt || known.createdAt > applying.at
  if (isNewest && !isUnusable(applying.directory, p))
    storeSetting(applying, 'backup-outside', { ...p, at: applying.at, by: actor.name })
  applying.audit(actor, {
    action: 'backup.copied',
    target: p.sha256.slice(0, 16),
    detail: { file: p.file, sha256: p.sha256, createdAt: p.createdAt, to: p.to, place: p.place },
  })
}

const deleted: Handler<{ node: string; file: string; sha256: string }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: 'backup.deleted',
    target: p.node,
    detail: { file: p.file, sha256: p.sha256 },
  })
}

export interface RestoredPayload {
  node: NewNode
  /** When and where the backup was made, and what it holds. */
  createdAt: number
  madeBy: string
  index: number
  auditSeq: number
  sha256: string
  isDrill?: boolean
}

/**
 * The state goes on alone on other hardware: its node is the only one, nobody is signed in. Sessions end because those
 * that were ended after the backup would be open again; devices keep their certificates. What came after the backup is
 * lost and its sequences are given again: the node's new id names the branch on which they are.
 */
const restored: Handler<RestoredPayload> = (applying, p, actor) => {
  if (applying.directory.nodes.has(p.node.id))
    refuse('conflict', 'A backup must be restored under a new node id.')
  const { removed, sessions } = takeOver(applying, p.node)
  storeSetting(applying, 'backup-made', {})
  if (p.isDrill) storeSetting(applying, 'restore-drill', { since: applying.at })
  else deleteSetting(applying, 'restore-drill')
  beginTimeline(applying.db, { id: p.node.id, at: applying.at })
  applying.changed('branch', p.node.id)
  forgetUnsent(applying)
  applying.audit(actor, {
    action: 'backup.restored',
    target: p.node.id,
    detail: {
      name: p.node.name,
      createdAt: p.createdAt,
      madeBy: p.madeBy,
      index: p.index,
      auditSeq: p.auditSeq,
      sha256: p.sha256,
      removed: removed.map((node) => node.name).join(', '),
      copyOf: removed.map((node) => node.id).join(', '),
      sessionsEnded: sessions,
      ...(p.isDrill && { drill: true }),
    },
  })
}

const endDrill: Handler<Record<string, never>> = (applying, _, actor) => {
  if (!isRestoreDrill(applying.directory)) return
  deleteSetting(applying, 'restore-drill')
  applying.audit(actor, { action: 'backup.drill-ended', target: 'facility', detail: {} })
}

export const backupHandlers = {
  'backup.configure': { apply: configure, by: 'person' },
  'backup.key': { apply: key, by: 'person' },
  'backup.made': { apply: made, by: 'node' },
  'backup.failed': { apply: failed, by: 'node' },
  'backup.proven': { apply: proven, by: 'person' },
  'backup.testStarted': { apply: testStarted, by: 'person' },
  'backup.testEnded': { apply: testEnded, by: 'node' },
  'backup.testFailed': { apply: testFailed, by: 'person' },
  'backup.copied': { apply: copied, by: 'node' },
  'backup.deleted': { apply: deleted, by: 'node' },
  'backup.restored': { apply: restored, by: 'node' },
  'backup.endDrill': { apply: endDrill, by: 'person' },
} satisfies Handlers
