import type { BackupSchedule, BackupStatus } from '@holdfast/api/contract/backups'
import { age, count } from '../output.ts'

/** A line of `holdfast status`; the newest backup of any node. */
export function newestText({ last, settings, failedTest }: BackupStatus, nowMs: number): string {
  const [newest] = last
  if (newest !== undefined) return `${age(newest.at, nowMs)} ago (${scheduleText(settings.schedule)})`
  if (failedTest) return 'none that can be restored'
  return settings.recipient === null ? 'none; no backup key' : `none (${scheduleText(settings.schedule)})`
}

export function scheduleText(value: BackupSchedule): string {
  if (value.kind === 'off') return 'off'
  return value.kind === 'daily' ? `every day at ${value.at}` : `every ${count(value.every, 'hour')}`
}

/** The newest backup that would survive the loss of its node. */
export function outsideText(outside: BackupStatus['outside']): string {
  if (outside === null) return 'none known; download a backup, or run holdfast backup target set'
  const { to, place, by } = outside
  const where = to === 'download' ? `downloaded by ${by}` : `on ${to === 'stick' ? 'USB stick ' : ''}${place}`
  return `${age(outside.createdAt)} old, ${where}`
}
