/** Turns a request's message into the report that a source's rules see. */
import type { MessagePost } from '@holdfast/api/contract/messages'
import type { Remarks } from '../../platform/decoder.ts'
import type { Submission } from '../../services/alarms/intake/submit.ts'
import { fieldsOfLines } from '../../services/alarms/rules/report.ts'
import type { Notification } from './notification.ts'

/** What the request says beyond its message. `key` and `occurrence` count even without `ack`, because a rule may make it ring. */
export interface HookFacts extends Omit<Notification, 'text' | 'format'>, Remarks {
  /** The fields that an ordinary message leaves out, as lines of text. */
  details?: string
  /** The fields of a form that an ordinary message shows unparsed, as lines of text. */
  decoded?: string
  /** The request asks for no priority, so the sender's severity is the priority. */
  followsLevel?: boolean
}

export function submissionOf(
  { channel, text, priority = 'normal', id, format, reply, files, ack, allClear, ...post }: MessagePost,
  { level, details, decoded, members, resolved, fields, parts, ...facts }: HookFacts,
): Omit<Submission, 'protocol'> {
  const { reporter, isWholeGroup, begins, followsLevel } = facts
  return {
    ...{ channel, id, format, reply, files, details, decoded, asksToClear: allClear },
    report: {
      ...{ text, priority, ack, members, resolved, reporter, isWholeGroup, begins },
      ...{ notes: facts.notes, isUnreadable: facts.isUnreadable },
      severity: level === 'resolved' ? undefined : level,
      fields: parts
        ? fields
        : { ...fields, ...fieldsOfLines(decoded ?? `${text}\n${details ?? ''}`), ...fields },
      parts: parts?.map(({ level: own, ...part }) => {
        const severity = own === 'resolved' ? undefined : own
        return { ...part, severity, priority: (followsLevel && severity) || priority }
      }),
      key: post.alarmKey ?? facts.key,
      occurrence: post.occurrence ?? facts.occurrence,
      isClear: allClear === true || level === 'resolved',
    },
  }
}
