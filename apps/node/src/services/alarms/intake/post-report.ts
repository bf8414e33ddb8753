import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { Caller } from '@holdfast/api/contract/calls'
import type { MessagePost, MessagesApi, PostedView } from '@holdfast/api/contract/messages'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../platform/clock.ts'
import type { TimelineRecorder } from '../timeline/recorder.ts'
import type { Received } from './alarm.ts'
import { listedId } from './spool/unstored-list.ts'

/** Every report of a device passes through the spool. A shorter wait is not worth an event. */
const spooledFromMs = 1000

export type ReportPost = MessagePost & { nodeText?: NodeText | undefined }

export interface PostReportOptions {
  messages: Pick<MessagesApi, 'post'>
  timeline: Pick<TimelineRecorder, 'note' | 'onStored'>
  clock: Pick<Clock, 'monotonic' | 'now'>
}

/** Posts a report's message, and gives its alarm's timeline the time of receipt and the rule that matched. */
export async function postReport(
  { messages, timeline, clock }: PostReportOptions,
  report: Received,
  message: ReportPost,
  caller: Caller,
): Promise<PostedView> {
  const { programId: from, protocol, terms, receivedAt } = report
  const waitedMs = clock.monotonic() - receivedAt
  const at = clock.now() - waitedMs
  const posted = await messages.post(message, caller)
  if (message.ack === undefined || posted.duplicate) return posted
  const id = alarmId({ from, id: posted.id })
  // After a restart, this node may store a report that it has rung without listing it again.
  if (report.isRestored) timeline.onStored(alarmId({ from, id: listedId(report, message.channel) }), id)
  const rule = terms?.rule ?? { origin: 'alarm-rule' }
  const details = {
    ...(protocol !== 'node' && { protocol }),
    ...('position' in rule && { rule: rule.position }),
    ...('preset' in rule && { preset: rule.preset }),
  }
  timeline.note(id, { event: 'received', reason: rule.origin, ...details }, at)
  if (waitedMs >= spooledFromMs) timeline.note(id, { event: 'spooled', reason: null }, at)
  return posted
}
