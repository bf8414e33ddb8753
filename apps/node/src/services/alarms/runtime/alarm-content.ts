/** The current text of a stored alarm. */

import { limits } from '@holdfast/api/contract/limits'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Alarm } from '../../../state/alarms/alarm.ts'
import type { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { alarmLimits } from '../../../state/alarms/alarm-states.ts'
import { alarmText } from '../../../state/alarms/alarm-view.ts'

/** The newest messages that are read for an alarm without `reportedAt`. */
const groupedMessages = 200
const moreText = msg`… The channel has more messages of this alarm.`
const moreNote = inEnglish(moreText)

export interface AlarmContent {
  body: string
  data?: MessageData
  /** Of its message; absent if it combines several. */
  clientId?: string
}

/** Undefined: an edge node has not received the message yet. */
export function storedContent(rows: AlarmRows, alarm: Alarm): AlarmContent | undefined {
  const { channelNo, seq, textSeq, closed, grouped, reportedAt } = alarm
  const content = rows.message(channelNo, textSeq ?? seq)
  if (content === undefined || grouped === 0) return content
  if (reportedAt === null) return closed === null ? allTexts(rows, alarm, content) : content
  // After a deletion, the newest remaining report is the current one.
  return content.body === ''
    ? rows.message(channelNo, rows.remainingReports(alarm, 1)[0] ?? textSeq ?? seq)
    : content
}

/** The texts that an alarm shows. */
export function alarmTexts(
  content: AlarmContent | undefined,
  earlier: readonly (AlarmContent | undefined)[],
): { text: string; earlierTexts: string[]; nodeTexts: NodeText[] } {
  const text = alarmText(content)
  const shown = earlierTexts(earlier, text)
  const written = [...[content, ...earlier].flatMap((each) => each?.data?.nodeText ?? []), moreText]
  const nodeTexts = [text, ...shown].flatMap(
    (english) => written.find((each) => inEnglish(each) === english) ?? [],
  )
  return { text, earlierTexts: shown, nodeTexts }
}

/** The different texts among an alarm's earlier messages, newest first, as far as they fit the size of a message. */
function earlierTexts(contents: readonly (AlarmContent | undefined)[], current: string): string[] {
  const texts = [...new Set(contents.map(alarmText).reverse())].filter(
    (text) => text !== '' && text !== current,
  )
  const shown = fitting(texts)
  return shown.length < texts.length || contents.length >= alarmLimits.earlierTexts
    ? [...shown, moreNote]
    : shown
}

function fitting(texts: readonly string[]): string[] {
  let bytes = 0
  return texts.filter((text, index) => {
    bytes += Buffer.byteLength(text) + 2
    return index === 0 || bytes <= limits.bodyBytes
  })
}

/** An alarm without `reportedAt` may group different faults, so it lists them, newest first. */
function allTexts(
  rows: AlarmRows,
  alarm: Alarm,
  { data: { format: _, ...data } = {} }: AlarmContent,
): AlarmContent {
  const seqs = [...rows.joinedSeqs(alarm, groupedMessages), alarm.seq]
  const texts = [...new Set(seqs.map((seq) => alarmText(rows.message(alarm.channelNo, seq))))].filter(Boolean)
  const shown = fitting(texts)
  if (shown.length < texts.length || alarm.grouped > groupedMessages) shown.push(moreNote)
  return { body: shown.join('\n\n'), data }
}
