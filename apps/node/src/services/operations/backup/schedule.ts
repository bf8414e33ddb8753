import type { BackupSchedule } from '@holdfast/api/contract/backups'

const hourMs = 3600_000

/** Applies once a backup key exists, until a user chooses a schedule. */
export const defaultSchedule = { kind: 'daily', at: '02:30' } as const satisfies BackupSchedule
/** Leaves time to finish a set-up, a restore or an update, or to choose another schedule. */
export const settleMs = 5 * 60_000

export interface ScheduleFacts {
  /** The schedule that a user chose, and when; undefined: the default applies. */
  chosen: BackupSchedule | undefined
  chosenAt: number
  /** When a current member last created a backup; null: never. */
  doneAt: number | null
  /** The later of the node's start and the last change of the key or the settings. */
  readyAt: number
}

/** A facility without a backup does not wait for its schedule. Null: never. */
export function nextBackupAt({ chosen, chosenAt, doneAt, readyAt }: ScheduleFacts): number | null {
  const due = dueAt(chosen ?? defaultSchedule, Math.max(chosenAt, doneAt ?? 0))
  if (due === null) return null
  const settledAt = readyAt + settleMs
  if (chosen === undefined) return doneAt === null ? settledAt : Math.max(due, settledAt)
  return doneAt === null ? Math.min(due, settledAt) : due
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
