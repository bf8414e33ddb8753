import { msg } from '@holdfast/api/contract/node-text'
import type { Authority } from '../../data/authority.ts'
import type { Listeners } from '../../data/changes.ts'
import { keptFor } from '../../data/incidents.ts'
import type { Part } from '../../data/part.ts'
import type { Standing } from '../../data/standing.ts'
import type { JobRunner } from '../../platform/jobs/job-runner.ts'
import { systemActor } from '../../state/commands.ts'
import { AuditService } from './audit.ts'
import { AuditFiles } from './audit-files.ts'
import { auditKeyFile } from './audit-key.ts'
import { AuditReader } from './audit-reader.ts'
import { AuditTree } from './audit-tree.ts'
import { checkpointState } from './checkpoint-state.ts'
import { AuditCheckpoints } from './checkpoints.ts'

/** Audit events that a crash may keep from the files; more were taken away. */
const crashEvents = 100

/** The audit log of a serving node: its files, its checkpoints, and the answers about it. */
export class AuditLog implements Part {
  readonly name = 'audit'
  readonly service = 'audit'
  /** Otherwise the files of a stopped node could lack an event, and would not verify. */
  readonly outlastsJobs = true
  readonly api: { audit: AuditService }
  readonly committed: Listeners
  readonly #core: Authority
  readonly #files: AuditFiles
  readonly #reader: AuditReader
  readonly #checkpoints: AuditCheckpoints

  constructor({ core, standing, jobRunner }: { core: Authority; standing: Standing; jobRunner: JobRunner }) {
    const { folder, db, directory, proposer, alerts, clock, logger } = core
    this.#core = core
    this.#reader = new AuditReader(folder.clusterFile, logger)
    this.#files = new AuditFiles(core, (lacked) => this.#restored(lacked))
    this.#checkpoints = new AuditCheckpoints({
      dataDir: folder.path,
      node: folder.identity.nodeId,
      caFingerprint: () => folder.caFingerprint.hex,
      state: checkpointState(db, directory),
      reader: this.#reader,
      tree: new AuditTree(db),
      proposer,
      jobRunner,
      isLeader: standing.leads,
      alerts,
      clock,
      logger,
    })
    const audit = new AuditService({
      reader: this.#reader,
      proposer,
      log: core.log,
      incidents: core.incidents,
      folder: folder.auditFolder,
      database: folder.clusterFile,
      key: { node: folder.identity.nodeId, file: auditKeyFile(folder.path) },
      segments: this.#files.segments,
      checkpoints: this.#checkpoints,
    })
    this.api = { audit }
    const { committed } = this.#checkpoints
    this.committed = {
      ...committed,
      audit: (rows) => {
        committed.audit(rows)
        this.#files.committed.audit(rows)
      },
    }
  }

  start(): void {
    // Both never throw, and nobody waits for them.
    void this.#files.start()
    void this.#checkpoints.start()
  }

  async stop(): Promise<void> {
    await this.#checkpoints.stop()
    await this.#files.stop()
    await this.#reader.stop()
  }

  /** Files that lacked events were cut by a crash, which leaves a few, or by somebody, who has to be asked about it. */
  #restored(lacked: { fromSeq: number; events: number }): void {
    const { proposer, incidents, logger, folder } = this.#core
    // A state that was just taken from another node brings its whole history.
    if (lacked.events > crashEvents && !folder.installation.installed)
      incidents.report({
        level: 'warning',
        code: 'audit-restored',
        message: msg`${lacked.events} events were missing from the audit files, starting at event ${lacked.fromSeq}, and were restored from the database. Find out who removed them.`,
        keepMs: keptFor.week,
      })
    proposer
      .propose('audit.used', systemActor, { action: 'audit.restored', detail: lacked })
      .catch((error: Error) => logger.warn({ err: error }, 'the repair of the audit files was not recorded'))
  }
}
