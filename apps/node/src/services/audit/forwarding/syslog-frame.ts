/** An audit event as a syslog message (RFC 5424, section 6), framed by octet counting (RFC 5425, section 4.3). */
import type { AuditRow } from '../../../data/audit-files/segment-format.ts'
import { auditView } from '../view.ts'

const logAuditFacility = 13
const severities = { done: 5, refused: 4 } as const
/** Holdfast has no private enterprise number; RFC 5612 reserves 32473 for examples. */
const structuredDataId = 'holdfast@32473'
const maxHostnameChars = 255

/** Section 6.3.3. Control characters are replaced, so that a name cannot start a line in the receiver's file. */
const paramValue = (value: string | number): string =>
  String(value)
    .replace(/["\\\]]/g, '\\$&')
    .replace(/\p{Cc}/gu, '\ufffd')

/** The text has no byte order mark, so that it is exactly the bytes that the hash covers. */
export function syslogFrame(row: AuditRow, nodeName: string): string {
  const { at, action, actor, actorName, outcome, hash } = auditView(row)
  const params = Object.entries({ seq: row.seq, action, actor, actorName, outcome, hash })
    .map(([name, value]) => `${name}="${paramValue(value)}"`)
    .join(' ')
  const priority = logAuditFacility * 8 + severities[outcome]
  const timestamp = new Date(at).toJSON() ?? '-'
  const hostname = nodeName.replace(/[^!-~]/g, '-').slice(0, maxHostnameChars) || '-'
  const message = `<${priority}>1 ${timestamp} ${hostname} holdfast - audit [${structuredDataId} ${params}] ${row.event}`
  return `${Buffer.byteLength(message)} ${message}`
}
