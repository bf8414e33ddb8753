/**
 * Tests a backup of this node's folder with a trial restore, one at a time.
 *
 * 1. The request is refused unless the key opens the backup and the disk has space.
 * 2. `backup.testStarted` records the test, so that no member prunes the backup.
 * 3. The restore thread decrypts into DATA/backup-test. Only that thread keeps the key.
 * 4. The folder is deleted, and `backup.testEnded` records the result.
 *
 * After a crash, the next start deletes the folder, and the job records the test as interrupted.
 */
import { rmSync } from 'node:fs'
import { mkdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type {
  BackupTestFailedInput,
  BackupTestFault,
  RestoreStep,
  RunningBackupTest,
} from '@holdfast/api/contract/backup-test'
import type { BackupTestInput } from '@holdfast/api/contract/backups'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { sizeText } from '@holdfast/api/contract/size-text'
import type Database from 'better-sqlite3'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Log } from '../../../log/log.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { diskBounds, diskSpace } from '../../../platform/disk.ts'
import { removeGently } from '../../../platform/gentle-removal.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import { recoveryRecipient, type TestEnd, type TestResult } from '../../../state/apply/backup.ts'
import { type Actor, systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import type { KeptBackup, KeptBackups } from './kept-backups.ts'
import type { RecoveryKey } from './recovery-key.ts'
import { publicKeyHistory } from './test-history.ts'

/** A test leaves this much more disk space free than a restore does, because the node keeps storing messages. */
const reserveBytes = 3 * diskBounds.fullBytes
/** The interval at which a result is proposed again, such as after the loss of the quorum. */
const retryMs = 30_000

export interface BackupTestsOptions {
  folder: Pick<DataFolder, 'path' | 'clusterFile' | 'identity'>
  db: Database.Database
  directory: Directory
  proposer: Proposer
  log: Pick<Log, 'index'>
  /** Restores a backup into an empty folder, in another thread. Its errors have a `testFault`. */
  restore: (
    request: {
      file: string
      key: RecoveryKey
      folder: string
      allowUnsigned: boolean
      isTrial: true
      reserveBytes: number
    },
    running: { signal: AbortSignal; say: (text: string, step: RestoreStep) => void },
  ) => Promise<TestResult>
  liveQueries: { changed(topic: 'backup'): void }
  clock: Clock
  logger: Logger
}

export class BackupTests {
  readonly job = new Job({
    name: 'backup-test',
    everyMs: retryMs,
    runsAtStart: true,
    run: () => this.recordLeftover(),
  })
  readonly #o: BackupTestsOptions
  readonly #kept: Pick<KeptBackups, 'find'>
  readonly #workFolder: string
  readonly #abort = new AbortController()
  #running: RunningBackupTest | null = null
  /** Set from the arrival of a request until its test has ended. */
  #work: Promise<void> | null = null
  #unrecorded: (TestEnd & { actor: Actor }) | null = null

  constructor(options: BackupTestsOptions, kept: Pick<KeptBackups, 'find'>) {
    this.#o = options
    this.#kept = kept
    this.#workFolder = join(options.folder.path, 'backup-test')
  }

  get running(): RunningBackupTest | null {
    return this.#running
  }

  start(): void {
    rmSync(this.#workFolder, { recursive: true, force: true })
  }

  async stop(): Promise<void> {
    this.#abort.abort()
    await this.#work
  }

  /** @throws HoldfastError `conflict`, `not-found`, `wrong-key`, `disk-full`; the proposer's errors */
  async begin(input: BackupTestInput, actor: Actor): Promise<RunningBackupTest> {
    if (this.#abort.signal.aborted) throw new HoldfastError('shutting-down', 'This node is shutting down.')
    if (this.#work !== null)
      throw new HoldfastError(
        'conflict',
        msg`This node is already testing a backup. Wait until that test has finished.`,
      )
    const started = Promise.withResolvers<RunningBackupTest>()
    this.#work = this.#test(input, actor, started.resolve)
      .catch(started.reject)
      .finally(() => {
        this.#work = null
        this.#show(null)
      })
    return await started.promise
  }

  async #test(
    input: BackupTestInput,
    actor: Actor,
    onStarted: (test: RunningBackupTest) => void,
  ): Promise<void> {
    const { proposer, folder, clock, logger } = this.#o
    const { file, allowUnsigned = false } = input
    using backup = await this.#kept.find(file)
    const key = await this.#keyFor(backup, input.key)
    if (!backup.about.signed && !allowUnsigned)
      throw new HoldfastError(
        'bad-request',
        msg`This backup is not signed. Confirm that you trust it, or test another backup.`,
      )
    await this.#checkSpace(backup)
    await this.#record()
    await proposer.propose('backup.testStarted', actor, { node: folder.identity.nodeId, file })
    const test: RunningBackupTest = { file, startedAt: clock.now(), step: 'checksum' }
    this.#show(test)
    onStarted(test)
    const result = await this.#restore({ file: backup.path, key, allowUnsigned }, test)
    if (this.#abort.signal.aborted) return
    this.#unrecorded = {
      result,
      actor,
      backup: { sha256: backup.sha256, index: this.#plausible(backup.about.index) },
    }
    await this.#record().catch((err: Error) =>
      logger.warn({ err, file }, 'the result of a backup test is not recorded yet'),
    )
  }

  /** Records that a backup failed a test on another computer. */
  async recordFailure(failure: BackupTestFailedInput, actor: Actor): Promise<void> {
    await this.#o.proposer.propose('backup.testFailed', actor, {
      ...failure,
      index: this.#plausible(failure.index),
    })
  }

  /** A forged backup, or one from before a restore, may state a log index that no new backup would reach. */
  #plausible(index: number): number {
    return Math.min(index, this.#o.log.index)
  }

  async #restore(
    request: { file: string; key: RecoveryKey; allowUnsigned: boolean },
    test: RunningBackupTest,
  ): Promise<TestResult> {
    const { restore, logger } = this.#o
    const [folder, { signal }] = [this.#workFolder, this.#abort]
    try {
      await mkdir(folder, { mode: 0o700 })
      signal.throwIfAborted()
      const say = (_text: string, step: RestoreStep) => this.#show({ ...test, step })
      return await restore({ ...request, folder, isTrial: true, reserveBytes }, { signal, say })
    } catch (error) {
      const { message, testFault = 'error' } = error as Error & { testFault?: BackupTestFault['fault'] }
      if (!signal.aborted) logger.warn({ file: test.file, reason: message }, 'a backup test failed')
      return { fault: testFault, lostFiles: 0 }
    } finally {
      await removeGently(join(folder, 'cluster.db'), signal)
        .finally(() => rm(folder, { recursive: true, force: true }))
        .catch((err: Error) =>
          logger.error({ err, folder }, 'the decrypted copy of a backup could not be deleted'),
        )
    }
  }

  async #keyFor({ about }: KeptBackup, text: string): Promise<RecoveryKey> {
    const { parseRecoveryKey } = await import('./recovery-key.ts')
    const key = await parseRecoveryKey(text).catch(({ message }: Error) => {
      throw new HoldfastError('wrong-key', message)
    })
    const history = publicKeyHistory(this.#o.db, recoveryRecipient(this.#o.directory))
    const [given, needed] = [history.lastIndexOf(key.recipient), history.lastIndexOf(about.recipient)]
    if (needed < 0 && about.facility !== this.#o.directory.settings.get('facility'))
      throw new HoldfastError(
        'bad-request',
        msg`This backup belongs to another facility (${about.facility}). Test it there.`,
      )
    if (key.recipient !== about.recipient) throw new HoldfastError('wrong-key', wrongKeyText(given, needed))
    return key
  }

  /** An estimate from the live database. The restore checks the exact size before it writes anything. */
  async #checkSpace({ content }: KeptBackup): Promise<void> {
    const { path, clusterFile } = this.#o.folder
    const databaseBytes = Math.max((await stat(clusterFile)).size, content.end - content.start)
    const neededBytes = databaseBytes * 1.5 + diskBounds.fullBytes + reserveBytes
    const { freeBytes } = await diskSpace(path)
    if (freeBytes < neededBytes)
      throw new HoldfastError(
        'disk-full',
        msg`The test needs about ${sizeText(neededBytes)} of disk space, but this node has only ${sizeText(freeBytes)} free. Delete old backups or enlarge the disk, then test again.`,
      )
  }

  /** Records the result of a test that a restart interrupted, or that the log refused. */
  async recordLeftover(): Promise<void> {
    if (this.#work === null) await this.#record()
  }

  /** Ends the test that the state lists for this node. Without a result, a restart has interrupted it. */
  async #record(): Promise<void> {
    const { directory, proposer, folder } = this.#o
    const { nodeId: node } = folder.identity
    if (this.#unrecorded === null && directory.settings.get('backup-tests')[node] === undefined) return
    const { actor, ...end } = this.#unrecorded ?? interrupted
    await proposer.propose('backup.testEnded', actor, { node, ...end })
    this.#unrecorded = null
  }

  #show(test: RunningBackupTest | null): void {
    this.#running = test
    this.#o.liveQueries.changed('backup')
  }
}

const interrupted = { result: { fault: 'interrupted', lostFiles: 0 }, actor: systemActor } as const

/** The parameters are positions in the history of keys; -1: the facility never had that key. */
function wrongKeyText(given: number, needed: number): NodeText {
  if (given < 0)
    return msg`This key does not belong to this facility. Use the key that was printed or saved when backups were set up.`
  return given < needed
    ? msg`This key was replaced before the backup was created. Use the newer key. If it is lost, create a new backup key and a new backup.`
    : msg`This backup was created before this key. Use the previous key, or test a newer backup.`
}
