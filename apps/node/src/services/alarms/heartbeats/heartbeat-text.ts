import { formatDeadline } from '@holdfast/api/contract/deadline'
import { utc } from '../../../platform/alerts.ts'

export function alarmText(name: string, everyMs: number, beatAt: number | null): string {
  const sentences = [`Heartbeat missing: ${name} has sent nothing for more than ${formatDeadline(everyMs)}.`]
  if (beatAt !== null) sentences.push(`The last beat was at ${utc(beatAt)}.`)
  return sentences.join(' ')
}

export const restoredText = (name: string): string => `Heartbeat restored: ${name} is sending again.`

export const unmonitoredText = (name: string): string => `The heartbeat of ${name} is no longer monitored.`

export const failedText = (name: string, exitStatus: number | null): string =>
  exitStatus === null
    ? `Heartbeat failed: ${name} has reported a failure.`
    : `Heartbeat failed: ${name} has reported exit status ${exitStatus}.`

export const succeededText = (name: string): string => `Heartbeat restored: ${name} has reported a success.`
