import { deadlineValue } from '@holdfast/api/contract/duration'
import { inEnglish, joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { utcValue } from '../../../platform/alerts.ts'

export const senderName = (name: string, address: string | undefined): string =>
  address === undefined ? name : `${name} (${address})`

export function alarmText(name: string, everyMs: number, beatAt: number | null): NodeText {
  const missing = msg`Heartbeat missing: ${name} has sent nothing for more than ${deadlineValue(everyMs)}.`
  return beatAt === null ? missing : joinTexts([missing, msg`The last beat was at ${utcValue(beatAt)}.`])
}

export const restoredText = (name: string): NodeText => msg`Heartbeat restored: ${name} is sending again.`

export const unmonitoredText = (name: string): NodeText =>
  msg`The heartbeat of ${name} is no longer monitored.`

export const failedText = (name: string, exitStatus: number | null): NodeText =>
  exitStatus === null
    ? msg`Heartbeat failed: ${name} has reported a failure.`
    : msg`Heartbeat failed: ${name} has reported exit status ${exitStatus}.`

export const succeededText = (name: string): NodeText =>
  msg`Heartbeat restored: ${name} has reported a success.`

/** The `text` of a failure is its English heading, followed by the program's own message. */
export const withHeading = ({
  text,
  heading,
}: {
  text: string
  heading?: NodeText | undefined
}): string | NodeText =>
  heading === undefined ? text : joinTexts([heading, text.slice(inEnglish(heading).length)], '')
