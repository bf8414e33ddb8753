/** What people are told about their own account, so that they notice what somebody else did with it. */
import type { NoticeDetail, NoticeKind } from '@holdfast/api/contract/notices'
import type { Applying } from './applying.ts'

/** Notices that one person keeps; the oldest gives way. */
const maxNotices = 100

/** Leaves a notice for a person; call it where the thing happens, in the same command. */
export function tell<K extends NoticeKind>(
  applying: Applying,
  personId: string,
  kind: K,
  detail: NoticeDetail[K],
): void {
  applying.run(
    'INSERT INTO notice (personId, at, kind, detail) VALUES (?, ?, ?, ?)',
    personId,
    applying.at,
    kind,
    JSON.stringify(detail),
  )
  applying.run(
    'DELETE FROM notice WHERE personId = ? AND id <= (SELECT id FROM notice WHERE personId = ? ORDER BY id DESC LIMIT 1 OFFSET ?)',
    personId,
    personId,
    maxNotices,
  )
  applying.changed('notice', personId)
}
