import type { AuditRow } from '../../data/audit-files/segment-format.ts'
import type { Part } from '../../data/part.ts'
import type { StateView } from '../../data/state-view.ts'
import { AlertSet } from '../../platform/alerts.ts'
import { AuditSegments, type AuditSegmentsOptions } from './segments.ts'

/** Writes the audit log's files from the rows that the state machine stores. */
export class AuditFiles implements Part {
  readonly name = 'audit files'
  readonly segments: AuditSegments
  readonly committed = { audit: (rows: readonly AuditRow[]) => this.segments.append(rows) }

  /** @param onRestored told when the files lacked events, which are written again */
  constructor(
    { db, folder, directory, clock, alerts, logger }: StateView,
    onRestored: NonNullable<AuditSegmentsOptions['onRestored']> = () => {},
  ) {
    const raised = new AlertSet(alerts)
    const rows = db.prepare('SELECT seq, event, hash FROM audit_event WHERE seq >= ? ORDER BY seq LIMIT +?')
    this.segments = new AuditSegments({
      folder: folder.auditFolder,
      readRows: (fromSeq, limit) => rows.all(fromSeq, limit) as AuditRow[],
      logger,
      onRestored,
      facility: () => directory.settings.get('facility'),
      clock,
      onAlert: (alert) => raised.replace(alert === null ? [] : [alert]),
    })
  }

  async start(): Promise<void> {
    await this.segments.start()
  }

  async stop(): Promise<void> {
    await this.segments[Symbol.asyncDispose]()
  }
}
