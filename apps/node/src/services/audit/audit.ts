import type {
  AuditCheckpoint,
  AuditEventExport,
  AuditEventPage,
  AuditExport,
  AuditProof,
  AuditQuery,
  AuditVerdict,
  AuditView,
  CheckpointStatus,
} from '@holdfast/api/contract/audit'
import type { Caller, Page } from '@holdfast/api/contract/calls'
import { isReversed, reversedRangeText } from '@holdfast/api/contract/date-text'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { type Incidents, keptFor } from '../../data/incidents.ts'
import type { Log } from '../../log/log.ts'
import type { Proposer } from '../../log/proposer.ts'
import { callerActor } from '../../state/commands.ts'
import type { AuditReader } from './audit-reader.ts'
import type { AuditCheckpoints } from './checkpoints.ts'
import type { AuditSegments } from './segments.ts'
import type { OwnKey } from './verify-checkpoints.ts'
import { auditView } from './view.ts'

/** Searching, proving and taking away the audit log. Looking at it is itself not an event; exporting and verifying is. */
export class AuditService {
  private readonly reader: AuditReader
  private readonly proposer: Proposer
  private readonly log: Pick<Log, 'readIndex'>
  private readonly incidents: Pick<Incidents, 'report'>
  private readonly folder: string
  private readonly database: string
  private readonly key: OwnKey
  private readonly segments: Pick<AuditSegments, 'flush' | 'status'>
  private readonly checkpoints: Pick<AuditCheckpoints, 'status' | 'take' | 'prove'>

  constructor(options: {
    reader: AuditReader
    proposer: Proposer
    log: Pick<Log, 'readIndex'>
    incidents: Pick<Incidents, 'report'>
    folder: string
    database: string
    key: OwnKey
    segments: Pick<AuditSegments, 'flush' | 'status'>
    checkpoints: Pick<AuditCheckpoints, 'status' | 'take' | 'prove'>
  }) {
    this.reader = options.reader
    this.proposer = options.proposer
    this.log = options.log
    this.incidents = options.incidents
    this.folder = options.folder
    this.database = options.database
    this.key = options.key
    this.segments = options.segments
    this.checkpoints = options.checkpoints
  }

  async search(query: AuditQuery, _caller: Caller): Promise<Page<AuditView>> {
    if (isReversed(query)) throw new HoldfastError('bad-request', reversedRangeText)
    const { rows, total } = await this.reader.ask('search', query)
    return { rows: await this.withTargetNames(rows.map(auditView)), total }
  }

  async get({ seq }: { seq: number }, _caller: Caller): Promise<AuditView> {
    const [row] = await this.reader.ask('rows', { fromSeq: seq, limit: 1 })
    if (row?.seq !== seq) throw new HoldfastError('not-found', `There is no audit event ${seq}.`)
    const view = auditView(row)
    const [named = view] = await this.withTargetNames([view])
    return named
  }

  private async withTargetNames(events: AuditView[]): Promise<AuditView[]> {
    const names = await this.reader.ask(
      'names',
      events.map(({ target }) => target),
    )
    return events.map((event) => {
      const targetName = names.get(event.target)
      return targetName === undefined ? event : { ...event, targetName }
    })
  }

  async verify(caller: Caller, against?: string): Promise<AuditVerdict> {
    // The checkpoint may be of a member that is further. Without a majority the record of this check is refused below.
    if (against !== undefined) await this.log.readIndex().catch(() => {})
    const settledSeq = await this.segments.flush()
    const verdict = await this.reader.ask('verify', {
      folder: this.folder,
      database: this.database,
      key: this.key,
      // Files that do not follow the database have to be told as faults, however far they came.
      ...(this.segments.status().state === 'following' && { settledSeq }),
      ...(against !== undefined && { against }),
    })
    const differsFrom = verdict.against?.differs && verdict.against.size
    await this.proposer.propose('audit.used', callerActor(caller), {
      action: 'audit.verified',
      detail: {
        ok: verdict.ok,
        events: verdict.events,
        faults: verdict.faults.length,
        ...(differsFrom !== undefined && { differsFrom }),
      },
    })
    if (differsFrom !== undefined)
      this.incidents.report({
        level: 'alert',
        code: 'checkpoint-differs',
        message: msg`The audit log does not match the checkpoint signed at event ${differsFrom}. Either a snapshot, data folder or backup was restored and later messages are lost, or someone rewrote the log. Investigate the cause.`,
        keepMs: keptFor.day,
      })
    return verdict
  }

  checkpoint(value: AuditCheckpoint, _caller: Caller): Promise<CheckpointStatus> {
    return this.checkpoints.status(value)
  }

  takeCheckpoint(_caller: Caller): Promise<CheckpointStatus> {
    return this.checkpoints.take()
  }

  prove(value: { seq: number }, _caller: Caller): Promise<AuditProof> {
    return this.checkpoints.prove(value)
  }

  async export(
    { fromSeq, limit }: AuditExport,
    caller: Caller,
  ): Promise<{ lines: string; nextSeq: number | null }> {
    const rows = await this.reader.ask('rows', { fromSeq, limit })
    const last = rows.at(-1)
    // One event for the whole export: its first page.
    if (fromSeq <= 1)
      await this.proposer.propose('audit.used', callerActor(caller), {
        action: 'audit.exported',
        detail: { fromSeq },
      })
    const lines = rows.map((row) => `${Buffer.from(row.hash).toString('hex')} ${row.event}\n`).join('')
    return { lines, nextSeq: rows.length === limit && last ? last.seq + 1 : null }
  }

  async exportEvents(
    { fromSeq, cursor, limit, ...filter }: AuditEventExport,
    caller: Caller,
  ): Promise<AuditEventPage> {
    if (isReversed(filter)) throw new HoldfastError('bad-request', reversedRangeText)
    const rows = await this.reader.ask('matching', { filter, fromSeq: cursor ?? fromSeq, limit })
    // The page derives these from the text, and there can be hundreds.
    const { textActions: _, ...entered } = filter
    if (cursor === null)
      await this.proposer.propose('audit.used', callerActor(caller), {
        action: 'audit.exported',
        detail: { fromSeq, filter: entered },
      })
    const last = rows.at(-1)
    return { rows: rows.map(auditView), nextCursor: rows.length === limit && last ? last.seq + 1 : null }
  }
}
