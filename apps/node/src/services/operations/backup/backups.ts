/** Makes this node's backups: when asked, and by the facility's schedule. */

import { join } from 'node:path'
import type { BackupTestFailedInput, RunningBackupTest } from '@holdfast/api/contract/backup-test'
import type {
  BackupFileInput,
  BackupKeyInput,
  BackupList,
  BackupMade,
  BackupProgress,
  BackupProofInput,
  BackupSettings,
  BackupSettingsInput,
  BackupStatus,
  BackupsApi,
  BackupTestInput,
} from '@holdfast/api/contract/backups'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError, textOfError } from '@holdfast/api/contract/errors'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Config } from '../../../config/config.ts'
import { readEnvironment } from '../../../config/env.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import { type Incidents, keptFor } from '../../../data/incidents.ts'
import { NodeValues } from '../../../data/node-values.ts'
import type { Part } from '../../../data/part.ts'
import type { Log } from '../../../log/log.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import type { SnapshotSource } from '../../../peer/snapshot-sender.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job, ReportedError } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import { wording } from '../../../platform/texts.ts'
import { type BackupIdentity, isBeingTested, isUnusable } from '../../../state/apply/backup.ts'
import { type Actor, callerActor, systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { settingUpdatedAt } from '../../../state/settings/settings.ts'
import { issuerOf, trustPaths } from '../../../trust/files.ts'
import { RekeyedFiles } from '../../../upgrade/rekeyed-files.ts'
import { needsPreviousCa, readFileKeys } from '../../files/store/stored-keys.ts'
import { BackupDisk } from './backup-disk.ts'
import { linkedFiles } from './backup-files.ts'
import { sweepTemporary } from './backup-folder.ts'
import { backupSettings, checkRecipient, noKey, signingKeyOf } from './backup-settings.ts'
import { BackupTests, type BackupTestsOptions } from './backup-tests.ts'
import { type CreatedBackup, createBackup, KeysReplacedError } from './create-backup.ts'
import { BackupInventory } from './inventory.ts'
import { type KeptBackup, KeptBackups } from './kept-backups.ts'
import { MemberCopies } from './member-copies.ts'
import { updateProtectionAlerts } from './protection-alerts.ts'
import { nextBackupAt } from './schedule.ts'
import { StickCopies } from './stick-copies.ts'
import { backupFolderOf } from './targets/node-folder.ts'
import { TargetCopies } from './targets/target-copies.ts'
import { TargetSettings } from './targets/target-settings.ts'
import { openFailure, testStatus, withTestResults } from './test-history.ts'
import { lastUsableCopy, locationOf, restoredFrom } from './usable-backups.ts'

/** How often the schedule is looked at. */
const tickMs = 30_000
/** A scheduled backup that failed is tried again after so long. */
const retryMs = 15 * 60_000
const alertCode = 'backup'

export interface BackupsOptions {
  folder: DataFolder
  config: Pick<Config, 'backupDir'>
  version: string
  db: Database.Database
  directory: Directory
  proposer: Proposer
  log: Log
  nodeCalls: NodeCalls
  snapshots: Pick<SnapshotSource, 'take'>
  restore: BackupTestsOptions['restore']
  /** Whether this node does what one node does for all. */
  leads: () => boolean
  alerts: Alerts
  incidents: Pick<Incidents, 'report' | 'clear'>
  liveQueries: { changed(topic: 'backup'): void }
  clock: Clock
  logger: Logger
}

export class Backups implements BackupsApi {
  readonly copies: TargetCopies
  readonly tests: BackupTests
  readonly memberCopies: MemberCopies
  private readonly inventory: BackupInventory
  private readonly o: BackupsOptions
  private readonly target: TargetSettings
  private readonly startedAt: number
  private readonly folder: string
  private readonly kept: KeptBackups
  private readonly rekeyed = new RekeyedFiles(() => readFileKeys(this.o.db, this.o.folder.path), linkedFiles)
  private readonly disk: BackupDisk
  private readonly sticks: StickCopies
  private readonly abort = new AbortController()
  readonly job = new Job({ name: 'backup', everyMs: tickMs, runsAtStart: true, run: () => this.tick() })
  private running: BackupProgress | null = null
  /** Without a quorum, the state does not record a backup. */
  private madeAt: number | null = null
  private work: Promise<void> | null = null
  private failure: BackupStatus['failure'] = null

  constructor(options: BackupsOptions) {
    this.o = options
    this.folder = backupFolderOf(options)
    const { folder, proposer, clock, logger } = options
    const folders = { backups: this.folder, data: folder.path }
    const values = new NodeValues(folder.nodeDb, clock)
    this.startedAt = clock.now()
    this.disk = new BackupDisk(values, folders)
    this.kept = new KeptBackups({ folder: this.folder, nodeId: folder.identity.nodeId, proposer, logger })
    const shared = { ...options, folder: this.folder, nodeId: folder.identity.nodeId }
    this.inventory = new BackupInventory({
      ...shared,
      onChange: () => {
        options.liveQueries.changed('backup')
        this.memberCopies.job.wake()
      },
    })
    this.memberCopies = new MemberCopies({
      ...shared,
      filesFolder: join(folder.path, 'files'),
      inventory: this.inventory,
      values,
      isInUse: (file) => this.isInUse(file),
    })
    this.tests = new BackupTests(options, this.kept)
    this.sticks = new StickCopies({
      paths: appliancePaths(readEnvironment().machineRoot),
      isOn: () => this.settings().stick && !isRestoreDrill(options.directory),
      alerts: options.alerts,
      logger,
      copied: (copy) => void this.kept.noteCopy(copy, systemActor),
    })
    this.target = new TargetSettings(options)
    this.copies = new TargetCopies({
      settings: this.target,
      kept: this.kept,
      values,
      newest: () => this.backupToCopy(),
      keep: () => this.settings().keep,
      onChange: () => {
        this.updateAlerts()
        options.liveQueries.changed('backup')
      },
      clock,
      logger,
    })
  }

  start(): void {
    const { logger } = this.o
    this.tests.start()
    Promise.all([
      sweepTemporary(this.folder, this.o.folder.identity.nodeId),
      this.memberCopies.sweep(),
    ]).catch((error: Error) => logger.warn({ err: error }, 'the backup folder could not be cleaned up'))
  }

  async stop(): Promise<void> {
    this.abort.abort()
    await Promise.all([this.work, this.tests.stop(), this.copies.job.stop()])
  }

  settings(): BackupSettings {
    return backupSettings(this.o.directory)
  }

  status(): BackupStatus {
    const { db, directory } = this.o
    const outside = lastUsableCopy(db, directory)
    return {
      settings: this.settings(),
      isDrill: isRestoreDrill(directory),
      folder: this.folder,
      running: this.running,
      failure: this.failure,
      last: this.inventory.last(),
      memberCopy: this.inventory.memberCopy(),
      restoredFrom: restoredFrom(db),
      stickLabel: this.sticks.label,
      outside,
      lastCopy: outside && { at: outside.createdAt, location: locationOf(outside) },
      nextAt: this.nextAt(),
      testing: this.tests.running,
      ...testStatus(db, directory),
    }
  }

  async list(): Promise<BackupList> {
    return this.rekeyed.correct(withTestResults(await this.inventory.list(), this.o.directory))
  }

  find(file: string): Promise<KeptBackup> {
    return this.kept.find(file)
  }

  async downloaded(backup: KeptBackup, caller: Caller): Promise<void> {
    const { file, sha256, about } = backup
    const { createdAt, index } = about
    const copy = { file, sha256, createdAt, index, to: 'download', place: '' } as const
    await this.kept.noteCopy(copy, callerActor(caller))
  }

  async remove({ file }: BackupFileInput, caller: Caller): Promise<void> {
    if (isBeingTested(this.o.directory, file))
      throw new HoldfastError(
        'conflict',
        msg`This backup is being tested. Delete it after the test has finished.`,
      )
    if (!(await this.inventory.list()).files.some((each) => each.file === file))
      throw new HoldfastError(
        'not-found',
        `There is no backup ${file} on this node; it may have been deleted.`,
      )
    await this.kept.remove(file, callerActor(caller))
    await this.inventory.scan()
  }

  async create(caller: Caller): Promise<BackupProgress> {
    return this.begin(callerActor(caller), false)
  }

  async configure({ version, ...change }: BackupSettingsInput, caller: Caller): Promise<BackupSettings> {
    const given = Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined))
    if (this.settings().recipient === null && change.schedule !== undefined && change.schedule.kind !== 'off')
      throw noKey()
    await this.o.proposer.propose('backup.configure', callerActor(caller), { version, change: given })
    return this.settings()
  }

  async setKey({ version, recipient, signingKey }: BackupKeyInput, caller: Caller): Promise<BackupSettings> {
    await checkRecipient(recipient)
    const [{ proposer }, actor] = [this.o, callerActor(caller)]
    if (signingKey === undefined)
      await proposer.propose('backup.configure', actor, { version, change: { recipient } })
    else await proposer.propose('backup.key', actor, { version, recipient, signingKey })
    return this.settings()
  }

  async markKeySaved(caller: Caller): Promise<void> {
    const { recipient, version } = this.settings()
    if (recipient === null || testStatus(this.o.db, this.o.directory).isKeySaved) return
    await this.o.proposer.propose('backup.configure', callerActor(caller), { version, change: { recipient } })
    this.updateAlerts()
    if (this.running === null) this.begin(systemActor, true)
  }

  test(value: BackupTestInput, caller: Caller): Promise<RunningBackupTest> {
    return this.tests.begin(value, callerActor(caller))
  }

  async testFailed(value: BackupTestFailedInput, caller: Caller): Promise<void> {
    await this.demandKnown(value)
    await this.tests.recordFailure(value, callerActor(caller))
  }

  async proven(value: BackupProofInput, caller: Caller): Promise<void> {
    await this.demandKnown(value)
    await this.o.proposer.propose('backup.proven', callerActor(caller), value)
  }

  async endDrill(caller: Caller): Promise<void> {
    await this.o.proposer.propose('backup.endDrill', callerActor(caller), {})
    this.copies.poll()
    this.updateAlerts()
  }

  /** @throws HoldfastError `conflict` when one is being made, or without a recovery key */
  private begin(actor: Actor, scheduled: boolean): BackupProgress {
    if (this.running !== null)
      throw new HoldfastError('conflict', 'A backup is already in progress. Wait until it has finished.')
    if (this.abort.signal.aborted) throw new HoldfastError('shutting-down', 'This node is shutting down.')
    const { recipient } = this.settings()
    if (recipient === null) throw noKey()
    const running: BackupProgress = {
      step: 'copying',
      startedAt: this.o.clock.now(),
      doneBytes: 0,
      totalBytes: 0,
    }
    this.running = running
    this.o.liveQueries.changed('backup')
    this.work = this.make(recipient, { actor, scheduled }).finally(() => {
      this.running = null
      this.work = null
      this.o.liveQueries.changed('backup')
      if (this.failure !== null) this.job.wake()
    })
    return running
  }

  private async make(recipient: string, by: { actor: Actor; scheduled: boolean }): Promise<void> {
    const { folder, directory, clock, incidents, logger, version } = this.o
    const { nodeId, nodeName } = folder.identity
    const fileKeys = this.o.db.prepare('SELECT max(no) FROM file_key').pluck()
    const fileKey = fileKeys.get()
    try {
      // A backup without the authority's key would make a node that no client trusts.
      issuerOf(folder.trust.authority)
      // A backup contains only the current CA, which must decrypt the files' keys.
      if (needsPreviousCa(this.o.db, folder.path))
        throw new HoldfastError('busy', 'The CA is being replaced; try again in a minute.')
      const created = await createBackup({
        folder: this.folder,
        clusterFile: folder.clusterFile,
        authorityFile: trustPaths(folder.path).authority,
        about: {
          facility: directory.settings.get('facility'),
          node: { id: nodeId, name: nodeName },
          version,
          createdAt: clock.now(),
          recipient,
        },
        signingKey: signingKeyOf(directory),
        filesFolder: this.settings().files ? join(folder.path, 'files') : null,
        keep: this.settings().keep,
        isInUse: (name) => this.isInUse(name),
        areKeysReplaced: () => fileKeys.get() !== fileKey && this.settings().recipient !== recipient,
        snapshots: this.o.snapshots,
        readIndex: () => this.o.log.readIndex(),
        revision: () => this.o.log.revision,
        signal: this.abort.signal,
        onProgress: (progress) => {
          if (this.running !== null) this.running = { ...this.running, ...progress }
        },
      })
      this.failure = null
      this.madeAt = clock.now()
      await this.inventory.scan()
      incidents.clear((code) => code === alertCode)
      if (created.isShortOfRoom)
        this.alert(
          'warning',
          msg`The latest backup omits attached files: the disk for ${this.folder} does not have enough space. Keep fewer backups, or set backupDir to another disk.`,
        )
      const { missing } = this.disk
      if (missing !== null) this.alert('alert', missing)
      logger.info({ file: created.file, bytes: created.bytes, index: created.index }, 'backup created')
      await this.note(created, by)
      this.copies.poll()
      this.updateAlerts()
      await this.sticks.ask(created.file)
    } catch (error) {
      if (this.abort.signal.aborted) return
      if (error instanceof KeysReplacedError) await this.make(this.settings().recipient ?? recipient, by)
      else await this.failed(error as Error, by)
    }
  }

  /** The alert describes the latest backup, so it stays until the next one. */
  private alert(level: 'warning' | 'alert', message: NodeText): void {
    this.o.incidents.report({ level, code: alertCode, message, keepMs: keptFor.untilCleared })
  }

  private async note(
    { file, bytes, index, sha256, caughtUp }: CreatedBackup,
    { actor, scheduled }: { actor: Actor; scheduled: boolean },
  ): Promise<void> {
    const { proposer, folder, logger } = this.o
    const { nodeId: node, nodeName } = folder.identity
    const fields = { node, nodeName, file, bytes, index, sha256, caughtUp, scheduled }
    await proposer.propose('backup.made', actor, fields).catch((error: Error) => {
      logger.warn({ err: error, file }, 'a backup was created but could not be recorded')
    })
  }

  private async failed(
    error: Error,
    { actor, scheduled }: { actor: Actor; scheduled: boolean },
  ): Promise<void> {
    const { clock, logger, proposer, folder } = this.o
    const { message } = error
    const cause = textOfError(error)
    this.failure = { at: clock.now(), ...wording(cause) }
    this.alert('alert', msg`The backup failed: ${cause}`)
    logger.error({ err: error }, 'backup failed')
    const { nodeId: node } = folder.identity
    await proposer
      .propose('backup.failed', actor, { node, reason: message, scheduled })
      .catch((why: Error) => logger.warn({ err: why }, 'a backup failure could not be recorded'))
  }

  private async tick(): Promise<void> {
    this.sticks.look()
    this.copies.poll()
    const nextAt = this.nextAt()
    if (nextAt !== null && nextAt <= this.o.clock.now() && this.running === null)
      this.begin(systemActor, true)
    await this.inventory.refresh()
    this.updateAlerts()
    if (this.failure !== null) throw new ReportedError(this.failure.message)
  }

  /** When this node makes the next one by itself. */
  private nextAt(): number | null {
    const { recipient, nodes } = this.settings()
    if (recipient === null || (nodes === 'leader' && !this.o.leads())) return null
    const made = this.made()
    const { nodeId } = this.o.folder.identity
    const counted = nodes === 'leader' ? made : made.filter((each) => each.node === nodeId)
    // What a wrong clock dated ahead says nothing about when the next one is due.
    const now = this.o.clock.now()
    const times = [...counted.map((each) => each.at), this.madeAt ?? Infinity].filter((at) => at <= now)
    const { schedule: chosen, scheduledAt = 0 } = this.o.directory.settings.get('backup')
    const due = nextBackupAt({
      chosen,
      chosenAt: scheduledAt <= now ? scheduledAt : 0,
      doneAt: times.length === 0 ? null : Math.max(...times),
      readyAt: this.readyAt(now),
    })
    if (due === null || this.failure === null) return due
    return Math.max(due, this.failure.at + retryMs)
  }

  /** The later of this node's start and the last change of the key or the settings. */
  private readyAt(now: number): number {
    const changedAt = settingUpdatedAt(this.o.db, 'backup') ?? 0
    return Math.max(0, ...[this.startedAt, changedAt].filter((at) => at <= now))
  }

  /** This node's newest backup, unless only the leader creates backups and another node has a newer one. */
  private backupToCopy(): string | null {
    const made = this.made()
    const own = made.find(({ node }) => node === this.o.folder.identity.nodeId)
    if (own === undefined || isRestoreDrill(this.o.directory) || isUnusable(this.o.directory, own))
      return null
    const isSuperseded = this.settings().nodes === 'leader' && made.some(({ at }) => at > own.at)
    return isSuperseded ? null : own.file
  }

  updateAlerts(): void {
    const { alerts, clock, db, directory, leads } = this.o
    const { recipient, schedule } = this.settings()
    const { target, setAt } = this.target.stored()
    const outside = lastUsableCopy(db, directory)
    updateProtectionAlerts(alerts, {
      now: clock.now(),
      leads: leads(),
      setUpAt: Math.min(...[...directory.nodes.values()].map(({ addedAt }) => addedAt)),
      hasKey: recipient !== null,
      isKeySaved: testStatus(db, directory).isKeySaved,
      hasBackup: this.inventory.last().length > 0,
      isFirstBackupDue: this.made().length === 0 && this.failure === null && this.nextAt() !== null,
      schedule,
      target,
      copiedAt: Math.max(setAt, outside?.createdAt ?? 0),
      failedTest: openFailure(directory),
      copyProblem: this.copies.problem,
      copyWarnings: this.copies.warnings,
      isDrill: isRestoreDrill(directory),
    })
  }

  /** A removed member's backups do not count, so the schedule replaces them at once. */
  private made(): BackupMade[] {
    const { settings, nodes } = this.o.directory
    return Object.values(settings.get('backup-made')).filter(({ node }) => nodes.has(node))
  }

  private isInUse(file: string): boolean {
    return this.kept.isInUse(file) || isBeingTested(this.o.directory, file)
  }

  /** @throws HoldfastError `not-found` */
  private async demandKnown(backup: BackupIdentity): Promise<void> {
    if (!(await this.inventory.knows(backup)))
      throw new HoldfastError('not-found', msg`${backup.file} is not a backup of this facility.`)
  }
}

export const backupsPart = (backups: Backups): Part => ({
  name: 'backups',
  api: { backups, backupTarget: backups.copies },
  jobs: [backups.job, backups.copies.job, backups.tests.job, backups.memberCopies.job],
  committed: {
    setting: (keys) => {
      if (keys.includes('backup-failures')) backups.updateAlerts()
      if (keys.includes('backup-made')) backups.job.wake()
      if (keys.includes('owner.backup-target')) backups.copies.poll()
    },
  },
  start: () => backups.start(),
  stop: () => backups.stop(),
})
