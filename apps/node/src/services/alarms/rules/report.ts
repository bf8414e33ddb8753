/** A report is all that a protocol extracts from its input. The rules and everything after them see nothing else. */

import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import type { Priority } from '@holdfast/api/contract/names'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { FaultData } from '@holdfast/api/contract/operations'
import type { Severity } from '@holdfast/api/contract/source-rules'

/** Credentials are redacted. */
export type ReportFields = Record<string, string>

export interface Report
  extends Pick<FaultData, 'members' | 'resolved' | 'reporter' | 'isWholeGroup' | 'begins' | 'activeS'> {
  text: string
  /** The number of characters at the start of `text` that are the envelope: a syslog host name and tag, an MQTT topic or a trap's number. */
  envelopeLength?: number | undefined
  /** The node's remarks about the input, such as bytes that it could not decode. */
  notes?: NodeText[] | undefined
  /** The input could not be read as its sender meant it, so no rule may quiet it. */
  isUnreadable?: true | undefined
  /** `text` as an ID with values, if the node itself reports. */
  nodeText?: NodeText | undefined
  /** The priority of its message, unless a rule gives another. */
  priority: Priority
  /** The sender's own, where it differs from `priority`. */
  severity?: Severity | undefined
  /** The node cannot tell how severe it is, as with a vendor's trap, so `priority` is no reason to keep it from ringing. */
  isUnrated?: true | undefined
  /** The same on a finer scale, from 0 to 15, if the protocol has one. */
  level?: number | undefined
  fields?: ReportFields | undefined
  /** Of its attachments. A rule must account for them too, because the fault may be only there. */
  fileNames?: string[] | undefined
  /** The sender's name for the fault. */
  key?: string | undefined
  /** The sender's name for 1 period of the fault. */
  occurrence?: string | undefined
  /** The sender says explicitly, or by its format's specification, that the fault is over. */
  isClear?: boolean | undefined
  /** The sender asks for acknowledgement. */
  ack?: AckRequest | undefined
  /** The firing alerts of a group, which the rules decide separately. `fields` then has only those that they all share. */
  parts?: GroupPart[] | undefined
}

/** Usually 1 alert. */
export interface GroupPart extends Pick<Report, 'fields' | 'priority' | 'severity'> {
  /** The names of its alerts in `members`. */
  members: string[]
}

export const fieldLimits = { count: 60, nameLength: 100, valueLength: 200 } as const

/** The lines of the form `NAME: VALUE`. The first line with a name counts. */
export function fieldsOfLines(text: string): ReportFields {
  const fields = new Map<string, string>()
  for (const line of text.split('\n', 1000)) {
    const colon = line.search(/:[ \t]/)
    const [name, value] = [line.slice(0, colon).trim(), line.slice(colon + 1).trim()]
    if (colon > 0 && name !== '' && value !== '' && !fields.has(name)) fields.set(name, value)
  }
  return Object.fromEntries(fields)
}
