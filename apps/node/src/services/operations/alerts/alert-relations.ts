/** How alerts relate to each other, so that each subject notifies by itself and an outage rings once. */
import { baseCode, summaryCodeOf } from '@holdfast/api/contract/alerts'
import type { OpenAlert } from './collector.ts'

const outageCodes: ReadonlySet<string> = new Set([
  'quorum',
  'node-unreachable',
  'site-disconnected',
  'node-downtime',
])
const consequenceCodes: ReadonlySet<string> = new Set([
  'alarm-unanswered',
  'device-offline',
  'duty-unreachable',
  'input-delayed',
  'slow',
])

/** The alert, and its summary: a mute of either covers it. */
export function withSummary(alert: OpenAlert): OpenAlert[] {
  const code = summaryCodeOf(alert.code)
  return code === null ? [alert] : [alert, { ...alert, code }]
}

/** `input-delayed` stays as a warning when nothing waits any more. */
export const isOver = ({ code, level, hasEnded }: OpenAlert): boolean =>
  hasEnded === true || (baseCode(code) === 'input-delayed' && level !== 'alert')

/** A current holder has an alert of their own, so the role's alert alone is about holders whose duty has not begun. */
export const needsNoRing = (alert: OpenAlert): boolean =>
  isOver(alert) || /^duty-unreachable:[^:]+$/.test(alert.code)

export const isOutage = ({ code }: OpenAlert): boolean => outageCodes.has(baseCode(code))

const channelOf = ({ code }: OpenAlert): string | undefined => /^alarm-unanswered:[^:]+/.exec(code)?.[0]

/** Whether the alarm about `main` lists `other`, which then does not ring while `main` lasts. */
export function lists(main: OpenAlert, other: OpenAlert): boolean {
  if (main === other) return false
  if (isOutage(main) && consequenceCodes.has(baseCode(other.code))) return true
  if (baseCode(other.code) === 'node-downtime') return baseCode(main.code) === 'node-downtime'
  return channelOf(main) !== undefined && channelOf(main) === channelOf(other)
}
