/**
 * Tells the targets of an escalation that its alarm was corrected, cancelled or deleted. A person who has acknowledged a copy acts on
 * its text, and no alarm waits for them any more. An urgent message rings them, and stays even if someone else acknowledges the alarm.
 */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { priorities } from '@holdfast/api/contract/names'
import { inEnglish, joinTexts, msg, type NodeText, personValue } from '@holdfast/api/contract/node-text'
import { type Alarm, isAnswerable, senderIdOf } from '../alarms/alarm.ts'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import { stateOf } from '../alarms/alarm-states.ts'
import type { Applying } from '../applying.ts'
import { messageKey } from '../keys.ts'
import { nodeTextData } from '../node-text-data.ts'
import { CurrentCopy, contentOf, correctedQuote } from '../references/current-copy.ts'
import { fitted, quoteOf, subjectsOf } from '../references/text-parts.ts'
import { append } from './entries.ts'

/** The withdrawal of an ended alarm rings for this long after its acknowledgement. Later, it is only housekeeping. */
const recentMs = 86_400_000

interface Update {
  /** Begins the client ID, so that a retry posts nothing. */
  name: string
  /** The message to quote. */
  seq?: number
  /** @param quote undefined: the target may not receive the text */
  parts(
    source: { sender: ReturnType<typeof personValue>; channel: string },
    quote?: Quote,
  ): (NodeText | undefined)[]
}

interface Quote {
  subject: string
  text: string | NodeText
}

/** @param alarm after the edit of the message `seq` */
export function announceCorrection(applying: Applying, alarm: Alarm, seq: number): void {
  const rows = new AlarmRows(applying)
  // With its step, the alarm keeps ringing the targets through new copies.
  const copies = alarm.step > 0 ? takenCopies(rows, alarm) : rows.escalationsOf(alarm.id)
  post(applying, alarm, copies, {
    name: `corrected-${alarm.revisionSeq}`,
    seq,
    parts: ({ sender, channel }, quote) => [
      quote && quoteOf(quote.subject, correctedQuote(quote.text)),
      msg`An escalated alarm from ${sender} in #${channel} was corrected.`,
    ],
  })
}

/** @param alarm before its cancellation */
export function announceCancellation(applying: Applying, alarm: Alarm): void {
  const rows = new AlarmRows(applying)
  const seq = alarm.textSeq ?? alarm.seq
  post(applying, alarm, copiesInProgress(applying, rows, alarm), {
    name: 'cancelled',
    seq: rows.message(alarm.channelNo, seq)?.body ? seq : (rows.remainingReports(alarm, 1)[0] ?? seq),
    parts: ({ sender, channel }, quote) => [
      msg`An escalated alarm from ${sender} in #${channel} was cancelled.`,
      quote && quoteOf(quote.subject, quote.text),
    ],
  })
}

/** Call it while the copies still have their texts. @param alarm before the deletion of its message `seq` */
export function announceDeletion(applying: Applying, alarm: Alarm, seq: number, isLast: boolean): void {
  const rows = new AlarmRows(applying)
  const subject = alarmId({ from: senderIdOf(alarm), id: rows.message(alarm.channelNo, seq)?.clientId ?? '' })
  const copies = copiesInProgress(applying, rows, alarm).filter((copy) => {
    const text = rows.message(copy.channelNo, copy.seq)?.data?.nodeText
    return isLast || text === undefined || subjectsOf(text).includes(subject)
  })
  post(applying, alarm, copies, {
    name: `deleted-${seq}`,
    parts: ({ sender, channel }) => [
      isLast
        ? msg`An escalated alarm from ${sender} in #${channel} was deleted.`
        : msg`A message of an escalated alarm from ${sender} in #${channel} was deleted.`,
    ],
  })
}

const takenCopies = (rows: AlarmRows, { id }: Alarm): Alarm[] =>
  rows.escalationsOf(id).filter((copy) => copy.handedBack === null && rows.countAcknowledged(copy.id) > 0)

/** The copies on which someone may still be acting. */
const copiesInProgress = ({ at }: Applying, rows: AlarmRows, alarm: Alarm): Alarm[] =>
  isAnswerable(alarm) && (stateOf(alarm) !== 'ended' || at - (alarm.closed?.at ?? at) < recentMs)
    ? takenCopies(rows, alarm)
    : []

/** Posts 1 message in each channel that has one of the copies. */
function post(applying: Applying, alarm: Alarm, copies: readonly Alarm[], update: Update): void {
  const { directory } = applying
  const source = directory.channelsByNo.get(alarm.channelNo)
  const sender = directory.peopleByNo.get(alarm.senderNo)
  if (source === undefined || sender === undefined) return
  const key = messageKey(source.no, update.seq ?? 0)
  const sql = "SELECT clientId, body, data FROM message WHERE key = ? AND body <> ''"
  const row = applying.get<{ clientId: string; body: string; data: string | null }>(sql, key)
  for (const copy of new Map(copies.map((each) => [each.channelNo, each])).values()) {
    const channel = directory.channelsByNo.get(copy.channelNo)
    const person = directory.peopleByNo.get(copy.senderNo)
    if (channel?.archivedAt !== null || person === undefined) continue
    const quote =
      row && new CurrentCopy(applying, { channelId: channel.id, body: '', data: {} }).mayReceive(key)
        ? { subject: alarmId({ from: sender.id, id: row.clientId }), text: contentOf(row) }
        : undefined
    const parts = update.parts({ sender: personValue(sender), channel: source.name ?? '' }, quote)
    const text = fitted(
      joinTexts(
        parts.flatMap((part) => part ?? []),
        '\n\n',
      ),
    )
    const body = inEnglish(text)
    const ref = { channel: source.id, from: sender.id, id: alarm.id.slice(sender.id.length + 1) }
    // With `escalates`, its quote follows the original like that of any other copy.
    const data: MessageData = {
      ...nodeTextData(body, text),
      ...(quote && { escalates: { ...ref, step: copy.step, seq: alarm.seq } }),
    }
    append(applying, {
      ...{ channel, person, body, stored: body, kind: 'text', target: null, files: null },
      clientId: `${update.name}-${copy.channelNo}-${copy.seq}`,
      priority: priorities.indexOf('urgent'),
      data: JSON.stringify(data),
    })
  }
}
