/**
 * The text of an escalation: the alarm's whole text, then the reason for the escalation as far as it fits. Each copied message is a
 * part of its own, which the core replaces when that message changes (state/references/DESIGN.md).
 */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { fileNames } from '@holdfast/api/contract/file-name'
import { limits } from '@holdfast/api/contract/limits'
import {
  inEnglish,
  joinTexts,
  msg,
  type NodeText,
  personValue,
  type TextValue,
} from '@holdfast/api/contract/node-text'
import type { HelpRequest } from '../../../state/alarms/alarm.ts'
import { alarmText } from '../../../state/alarms/alarm-view.ts'
import { unansweredRoles } from '../../../state/alarms/role-answers.ts'
import type { Directory } from '../../../state/directory.ts'
import { fileQuoteOf, fitted, quoteOf } from '../../../state/references/text-parts.ts'
import type { BoardAlarm } from './alarm-board.ts'
import type { AlarmContent } from './alarm-content.ts'

interface Reason {
  step: number
  help: HelpRequest | null
  /** The recipients who have not answered. */
  missing: readonly number[]
}

/** Leaves room in a pager's notification of 4,096 bytes for the text. */
const maxNames = 100

/** @param messages those whose texts the alarm shows, the current one first */
export function escalationText(
  directory: Directory,
  { alarm, ref, text: latest, earlierTexts, nodeTexts, files, acknowledged }: BoardAlarm,
  messages: readonly AlarmContent[],
  { step, help, missing }: Reason,
): NodeText {
  const idOf = (message: AlarmContent | undefined) =>
    alarmId({ from: ref.from, id: message?.clientId ?? ref.id })
  const quotes = [latest, ...earlierTexts].map((english, at) => {
    const message = at === 0 ? messages[0] : messages.find((each) => alarmText(each) === english)
    const text = nodeTexts.find((each) => inEnglish(each) === english) ?? english
    return at === 0 || message ? quoteOf(idOf(message), text) : text
  })
  const text = joinTexts(quotes, '\n• ')
  const person = (personNo: number): TextValue => {
    const known = directory.peopleByNo.get(personNo)
    return known ? personValue(known) : msg`Unknown`
  }
  const [sender, channel] = [person(alarm.senderNo), directory.channelsByNo.get(alarm.channelNo)?.name ?? '']
  if (help !== null)
    return fit(joinTexts([msg`${person(help.personNo)} needs help.`, text], '\n\n'), [
      msg`Answer to an alarm from ${sender} in #${channel} (escalation step ${step}).`,
    ])
  const notes = [msg`Unacknowledged alarm from ${sender} in #${channel} (escalation step ${step}).`]
  if (files.length > 0)
    notes.unshift(
      joinTexts([
        msg`Not included: ${fileQuoteOf(idOf(messages[0]), fileNames(files))}.`,
        msg`Open #${channel} or ask ${sender}.`,
      ]),
    )
  if (alarm.grouped > 0) notes.push(msg`It has ${alarm.grouped + 1} messages.`)
  const roles = alarm.ack.eachRole ? unansweredRoles(directory, alarm).map(({ name }) => name) : []
  if (roles.length > 0)
    notes.unshift(msg`No answer for these duty roles when this was sent: ${joinTexts(roles, ', ')}.`)
  else if (alarm.ack.from === 'all' && missing.length > 0) {
    const people = missing
      .map(person)
      .sort((a, b) => Number(inEnglish(a) > inEnglish(b)) - Number(inEnglish(a) < inEnglish(b)))
    const [names, more] = [joinTexts(people.slice(0, maxNames), ', '), missing.length - maxNames]
    const total = missing.length + acknowledged.size
    notes.unshift(
      more > 0
        ? msg`No answer from ${missing.length} of ${total} when this was sent: ${names} and ${more} more.`
        : msg`No answer from ${missing.length} of ${total} when this was sent: ${names}.`,
    )
  }
  return fit(text, notes)
}

function fit(text: NodeText, notes: readonly NodeText[]): NodeText {
  const bytes = Buffer.byteLength(inEnglish(text))
  // The mark of shortened notes must not displace the end of the text.
  if (bytes <= limits.bodyBytes && bytes + Buffer.byteLength('…') > limits.bodyBytes) return text
  return fitted(joinTexts([text, joinTexts(notes, '\n')], bytes === 0 ? '' : '\n\n'))
}
