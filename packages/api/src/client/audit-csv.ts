import type { AuditEventPage, AuditFilter, AuditView } from '../contract/audit.ts'
import type { Api } from './api.ts'
import { byteOrderMark } from './byte-order-mark.ts'
import { type CsvValue, csvLines } from './csv-lines.ts'

const columns: Record<string, (event: AuditView) => CsvValue> = {
  seq: ({ seq }) => seq,
  // Null for a time that is out of range, which only an altered row has.
  time: ({ at }) => new Date(at).toJSON(),
  actor: ({ actor }) => actor,
  actorName: ({ actorName }) => actorName,
  action: ({ action }) => action,
  target: ({ target }) => target,
  outcome: ({ outcome }) => outcome,
  remote: ({ remote }) => remote,
  detail: ({ detail }) => JSON.stringify(detail),
  hash: ({ hash }) => hash,
}

/** The matching audit events as CSV, oldest first, one page at a time. */
export async function* auditCsv(
  api: Pick<Api, 'audit'>,
  filter: AuditFilter & { fromSeq?: number },
  options: { signal?: AbortSignal } = {},
): AsyncGenerator<{ text: string; events: number; isLast: boolean }> {
  let header = byteOrderMark + csvLines([Object.keys(columns)])
  let cursor: number | null = null
  do {
    const page: AuditEventPage = await api.audit.exportEvents.query({ ...filter, cursor }, options)
    const records = page.rows.map((event) => Object.values(columns).map((value) => value(event)))
    cursor = page.nextCursor
    yield { text: header + csvLines(records), events: records.length, isLast: cursor === null }
    header = ''
  } while (cursor !== null)
}
