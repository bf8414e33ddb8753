/** The text of an escalation: the alarm's whole text, then the reason for the escalation as far as it fits. */
import { fileNames } from '@holdfast/api/contract/file-name'
import { limits } from '@holdfast/api/contract/limits'
import type { HelpRequest } from '../../../state/alarms/alarm.ts'
import type { Directory } from '../../../state/directory.ts'
import type { BoardAlarm } from './alarm-board.ts'

interface Reason {
  step: number
  help: HelpRequest | null
  /** The recipients who have not answered. */
  missing: readonly number[]
}

/** Leaves room in a pager's notification of 4,096 bytes for the text. */
const maxNames = 100

export function escalationText(
  directory: Directory,
  { alarm, text: latest, earlierTexts, files, acknowledged }: BoardAlarm,
  { step, help, missing }: Reason,
): string {
  const text = [latest, ...earlierTexts.map((each) => `• ${each}`)].join('\n')
  const nameOf = (personNo: number) => directory.peopleByNo.get(personNo)?.displayName ?? 'Unknown'
  const channel = directory.channelsByNo.get(alarm.channelNo)?.name
  const source = `from ${nameOf(alarm.senderNo)} in #${channel} (escalation step ${step}).`
  if (help !== null)
    return fit(`${nameOf(help.personNo)} needs help.\n\n${text}`, [`Answer to an alarm ${source}`])
  const notes = [`Unacknowledged alarm ${source}`]
  if (files.length > 0)
    notes.unshift(`Not included: ${fileNames(files)}. Open #${channel} or ask ${nameOf(alarm.senderNo)}.`)
  if (alarm.grouped > 0) notes.push(`It has ${alarm.grouped + 1} messages.`)
  if (alarm.ack.from === 'all' && missing.length > 0) {
    const names = missing.map(nameOf).sort().slice(0, maxNames).join(', ')
    const more = missing.length > maxNames ? ` and ${missing.length - maxNames} more` : ''
    notes.unshift(
      `No answer from ${missing.length} of ${missing.length + acknowledged.size} when this was sent: ${names}${more}.`,
    )
  }
  return fit(text, notes)
}

function fit(text: string, notes: readonly string[]): string {
  const whole = `${text}\n\n${notes.join('\n')}`.trimStart()
  const room = limits.bodyBytes - Buffer.byteLength('…')
  const textBytes = Buffer.byteLength(text)
  if (Buffer.byteLength(whole) <= limits.bodyBytes) return whole
  if (textBytes > room && textBytes <= limits.bodyBytes) return text
  // A streaming decoder drops a character that the cut has split.
  return `${new TextDecoder().decode(Buffer.from(whole).subarray(0, room), { stream: true })}…`
}
