import { redactUrls } from '../../../platform/credentials/redact.ts'
import { redactField, redactText } from '../../../platform/credentials/redact-text.ts'
import type { Report } from '../rules/report.ts'

/** Every report of equipment passes here before the rules, the recent inputs or the spool see it. */
export function redactReport<T extends Report>(report: T): T {
  if (report.nodeText !== undefined) return report
  const { key, parts } = report
  return {
    ...report,
    ...redactContent(report),
    // Keys that differ only in a field's value must stay different, so only their URLs change.
    ...(key !== undefined && { key: redactUrls(key) }),
    ...(parts && { parts: parts.map((part) => ({ ...part, fields: redactFields(part.fields) })) }),
  }
}

/** The envelope is no label, even if a topic ends in `/password`. */
const redactContent = ({
  text,
  envelopeLength = 0,
  fields,
}: Pick<Report, 'text' | 'envelopeLength' | 'fields'>) => ({
  text: text.slice(0, envelopeLength) + redactText(text.slice(envelopeLength)),
  fields: redactFields(fields),
})

const redactFields = (fields: Report['fields']): Report['fields'] =>
  fields && Object.fromEntries(Object.entries(fields).map(redactField))

/** A request has 2 further texts that its message may show. */
export function redactSubmission<
  T extends { report: Report; details?: string | undefined; decoded?: string | undefined },
>(submission: T): T {
  const { report, details, decoded } = submission
  return {
    ...submission,
    report: redactReport(report),
    details: details && redactText(details),
    decoded: decoded && redactText(decoded),
  }
}
