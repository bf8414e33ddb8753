/** A facility in a data folder, and backups of it, for tests. */
import { hash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { writersInThisThread } from '../../../log/writer-fixture.ts'
import { SnapshotMaker } from '../../../peer/snapshot-maker.ts'
import { snapshotsInThisThread } from '../../../peer/snapshot-task-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { newId } from '../../../platform/random.ts'
import { initNode } from '../../../roles/init-node.ts'
import { identityOf } from '../../../trust/age-format.ts'
import { trustPaths } from '../../../trust/files.ts'
import { SegmentFile } from '../../files/store/segment-file.ts'
import { type CreatedBackup, type CreateRequest, createBackup } from './create-backup.ts'
import { newRecoveryKey, type RecoveryKey } from './recovery-key.ts'
import { writeBackup } from './write-backup.ts'

/** The SHA-256 of every file below a folder, by path. */
export const hashesIn = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((path) => [path, hash('sha256', readFileSync(path))]),
  )

async function initMill(dataDir: string): Promise<string> {
  using _ = writersInThisThread()
  const owner = { admin: 'olga', adminPassword: 'correct-horse-battery' }
  return (await initNode({ dataDir, facility: 'Mill', nodeName: 'mill-1', ...owner })).nodeId
}

export class TestFacility implements AsyncDisposable {
  readonly path: string
  readonly dataDir: string
  readonly backups: string
  readonly nodeId: string
  readonly key: RecoveryKey
  /** The facility's own, for files of messages. */
  readonly fileKey: RecoveryKey
  readonly snapshots: SnapshotMaker
  /** Every restore starts a writer. */
  readonly #writers = writersInThisThread()
  readonly #snapshotTasks = snapshotsInThisThread()

  private constructor(made: { path: string; nodeId: string; key: RecoveryKey; fileKey: RecoveryKey }) {
    this.path = made.path
    this.dataDir = join(made.path, 'data')
    this.backups = join(made.path, 'backups')
    this.nodeId = made.nodeId
    this.key = made.key
    this.fileKey = made.fileKey
    const logger = createLogger({ level: 'silent' })
    this.snapshots = new SnapshotMaker({ dataFolder: this.dataDir, logger, shareMs: 0 })
  }

  static async make(): Promise<TestFacility> {
    const path = mkdtempSync(join(tmpdir(), 'holdfast-backup-'))
    const nodeId = await initMill(join(path, 'data'))
    return new TestFacility({ path, nodeId, key: await newRecoveryKey(), fileKey: await newRecoveryKey() })
  }

  /** Text that fills pages of the database, under a setting. */
  grow(bytes: number): void {
    const db = openDatabase(join(this.dataDir, 'cluster.db'), { role: 'writer' })
    db.prepare("INSERT OR REPLACE INTO setting (key, value, updatedAt) VALUES ('ballast', ?, 0)").run(
      JSON.stringify(Array.from({ length: bytes / 20 }, () => Math.random().toString(36)).join('')),
    )
    db.close()
  }

  /** A file as the node has it that received it. @returns its id */
  /** @param isSent whether a message carries it */
  async addFile(content: Uint8Array, isSent = true): Promise<string> {
    const db = openDatabase(join(this.dataDir, 'cluster.db'), { role: 'writer' })
    try {
      const id = newId('f')
      const path = join(this.dataDir, 'files', id)
      mkdirSync(dirname(path), { recursive: true })
      await SegmentFile.create(path, [this.fileKey.recipient, this.key.recipient])
      const file = await SegmentFile.open(path, [identityOf(this.fileKey.secret)], true)
      await file.append(content.length, content)
      const digest = Buffer.from(await file.digest(content.length), 'hex')
      await file.close()
      db.prepare('INSERT OR IGNORE INTO file_key (secret, recipient, at) VALUES (?, ?, 0)').run(
        this.fileKey.secret,
        this.fileKey.recipient,
      )
      db.prepare(
        "INSERT INTO file (id, size, digest, name, type, personNo, at) VALUES (?, ?, ?, 'a', 'b', 1, 0)",
      ).run(id, content.length, digest)
      if (isSent) db.prepare('INSERT INTO file_use (key, fileId) VALUES (1, ?)').run(id)
      return id
    } finally {
      db.close()
    }
  }

  forgetFiles(): void {
    const db = openDatabase(join(this.dataDir, 'cluster.db'), { role: 'writer' })
    db.exec('DELETE FROM file_use; DELETE FROM file')
    db.close()
  }

  create(
    changes: Partial<CreateRequest> & { version?: string; createdAt?: number } = {},
  ): Promise<CreatedBackup> {
    const { version = '0.0.1', createdAt = Date.UTC(2026, 2, 1), ...rest } = changes
    return createBackup({
      folder: this.backups,
      clusterFile: join(this.dataDir, 'cluster.db'),
      authorityFile: trustPaths(this.dataDir).authority,
      about: {
        facility: 'Mill',
        node: { id: this.nodeId, name: 'mill-1' },
        version,
        createdAt,
        recipient: this.key.recipient,
      },
      signingKey: this.key.signingKey,
      filesFolder: join(this.dataDir, 'files'),
      keep: 7,
      snapshots: this.snapshots,
      readIndex: () => Promise.resolve(),
      revision: () => 0,
      signal: new AbortController().signal,
      onProgress: () => {},
      write: (request) => writeBackup(request),
      ...rest,
    })
  }

  /** A new, empty folder. */
  folder(name: string): string {
    const path = join(this.path, name)
    mkdirSync(path, { mode: 0o700 })
    return path
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#writers[Symbol.dispose]()
    this.#snapshotTasks[Symbol.dispose]()
    await this.snapshots[Symbol.asyncDispose]()
    rmSync(this.path, { recursive: true, force: true })
  }
}
