import type { BackupSchedule } from '@holdfast/api/contract/backups'

const hourMs = 3600_000

/** Applies once a backup key exists, until a user chooses a schedule. */
export const defaultSchedule = { kind: 'daily', at: '02:30' } as const satisfies BackupSchedule
/** Leaves time to finish a set-up, a restore or an update, or to choose another schedule. */
const defaultDelayMs = 30 * 60_000

/** As `dueAt`, for the default schedule. @param readyAt when the key was set or the node started */
export function defaultDueAt(doneAt: number, readyAt: number): number {
  return Math.max(dueAt(defaultSchedule, doneAt) ?? 0, readyAt + defaultDelayMs)
}

/**
 * When the next scheduled backup is due, in milliseconds since 1970; a time that has passed was missed and is made up at
 * once. Null: never.
 * @param doneAt when the newest backup was made; where there is none, when the schedule was set
 */
export function dueAt(schedule: BackupSchedule, doneAt: number): number | null {
  if (schedule.kind === 'off') return null
  if (schedule.kind === 'hours') return doneAt + schedule.every * hourMs
  const [hour = 0, minute = 0] = schedule.at.split(':').map(Number)
  const due = new Date(doneAt)
  due.setHours(hour, minute, 0, 0)
  // The calendar's next day, which has 23 or 25 hours where clocks are put forward or back. Its hour is set again: today's may
  // be one that does not exist.
  if (due.getTime() <= doneAt) {
    due.setDate(due.getDate() + 1)
    due.setHours(hour, minute)
  }
  return due.getTime()
}
