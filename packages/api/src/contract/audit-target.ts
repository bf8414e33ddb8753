/** The name of an audit event's target, which the page shows and the search finds. */
import type { AuditView } from './audit.ts'

/** The name as the event recorded it, or else the target's ID. */
export function recordedTargetName({ action, actor, actorName, target, detail }: AuditView): string {
  const names = [action.startsWith('backup.') && detail.file, detail.name, target === actor && actorName]
  return names.find((name): name is string => typeof name === 'string' && name !== '') ?? target
}

/** The current name, except that an event about a backup shows its file. */
export const shownTargetName = (event: AuditView): string =>
  (event.action.startsWith('backup.') ? undefined : event.targetName) ?? recordedTargetName(event)
