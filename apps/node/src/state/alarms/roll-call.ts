/**
 * The reports that have joined a source's roll call. A new one rings everyone without starting a revision: a revision would discard the
 * answers, and would refuse "I am safe" from an older notification for as long as further detectors report.
 */
import { hash } from 'node:crypto'
import { foldKey } from '@holdfast/api/contract/key-case'
import { type Alarm, type AlarmMessage, type JoinedReport, subkeySeparator } from './alarm.ts'

/** Beyond it, a repeat of the oldest report rings again. */
const maxJoinedReports = 100

const shortHash = (text: string): string => hash('sha256', text, 'base64url').slice(0, 11)

/** The first line of the key, which every all-clear of the fault has too. */
const nameOf = ({ alarmKey = '' }: AlarmMessage): string =>
  shortHash(foldKey(alarmKey).split(subkeySeparator)[0] ?? '')
const contentOf = ({ alarmKey = '', digest }: AlarmMessage): string =>
  shortHash(`${digest} ${foldKey(alarmKey)}`)

/** Only a report with the key and text of an earlier one is a repeat, and only if it is no worse. */
export function isNewToRollCall({ fault }: Alarm, message: AlarmMessage): boolean {
  if (message.hasFormerRules) return false
  const content = contentOf(message)
  const known = fault?.joined?.find((each) => each.content === content)
  if (known === undefined || message.fault?.begins) return true
  return message.priority > known.priority || (message.fault?.severity ?? 0) > (known.severity ?? Infinity)
}

/** @param alarm absent: the report opens the roll call, or asks everyone again */
export function joinedWith(message: AlarmMessage, alarm?: Alarm): JoinedReport[] {
  const { at, priority, fault, clientId } = message
  const report = {
    name: nameOf(message),
    content: contentOf(message),
    at,
    priority,
    severity: fault?.severity,
  }
  if (alarm === undefined) return [report]
  const others = alarm.fault?.joined?.filter(({ content }) => content !== report.content) ?? []
  return [...others, { ...report, message: shortHash(clientId) }].slice(-maxJoinedReports)
}

/** The reports that an all-clear leaves, so that the return of its fault is news. */
export const joinedAfter = ({ fault }: Alarm, allClear: AlarmMessage): JoinedReport[] | undefined => {
  const name = nameOf(allClear)
  return fault?.joined?.filter((each) => each.name !== name)
}

/** Whether the sender's message with this client ID must also ring those who have answered the roll call. */
export function isAnnounced({ fault }: Alarm, clientId: string): boolean {
  const message = fault?.joined && shortHash(clientId)
  return fault?.joined?.some((each) => each.message === message) ?? false
}
