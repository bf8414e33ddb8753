/** Builds the report that an example would be as real input. */
import type { SourceExample } from '@holdfast/api/contract/source-rules'
import { fieldsOfLines, type Report, type ReportFields } from '../rules/report.ts'
import { alarmOfMessage } from './mqtt-payload.ts'

/** With a topic, the text is an MQTT payload, whose JSON may state its own fields, key and severity. */
export function reportOfExample({ text, severity = 'normal', fields = {} }: SourceExample): Report {
  const own = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name.toLowerCase(), value]))
  const report =
    own.topic === undefined ? reportOfText(text, own) : alarmOfMessage(own.topic, Buffer.from(text))
  return {
    ...report,
    // The first field with a name counts.
    fields: { ...own, ...report.fields, ...own },
    ...(severity !== 'normal' && { severity, priority: severity === 'low' ? 'normal' : severity }),
  }
}

/** A rule's phrases may include the envelope. */
function reportOfText(text: string, { trap = '', host, tag }: ReportFields): Report {
  const isVendorTrap = /^[\d.]+$/.test(trap)
  const sender = isVendorTrap ? `Trap ${trap}` : tag && [host, tag].filter(Boolean).join(' ')
  const envelope = sender ? `${sender}: ` : ''
  const body = text.startsWith(envelope) ? text.slice(envelope.length) : text
  return {
    text: envelope + body,
    envelopeLength: envelope.length,
    priority: 'normal',
    ...(isVendorTrap && { isUnrated: true }),
    fields: fieldsOfLines(body),
  }
}
