/** Recovers the origin of a membership from the audit log. */
import { maySpeakForServices, type Role } from '@holdfast/api/contract/policy'
import type { Directory } from './directory.ts'

export interface History {
  directory: Directory
  all<T>(sql: string, ...args: unknown[]): T[]
}

export interface Addition {
  seq: number
  actor: string
}

export const lists = (list: 'members' | 'groups', id: string): string =>
  `json_valid(event) AND EXISTS (SELECT 1 FROM json_each(event, '$.detail.${list}') WHERE value = ${id})`
export const additionActions =
  "+action IN ('channel.created', 'channel.members-added', 'group.created', 'group.members-added')"

export const additions = (
  { all }: History,
  target: string,
  list: 'members' | 'groups',
  id: string,
): Addition[] =>
  all(
    `SELECT seq, actor FROM audit_event WHERE target = ? AND ${additionActions} AND ${lists(list, '?')}`,
    target,
    id,
  )

/** The actor's role at that time, which may have ended since. */
export function roleOf({ all, directory }: History, { seq, actor }: Addition): Role | null {
  const [latest] = all<{ role: Role | null }>(
    `SELECT coalesce(event ->> '$.detail.after', event ->> '$.detail.role') AS role FROM audit_event
     WHERE target = ? AND seq < ? AND +action IN ('person.added', 'person.role') AND json_valid(event) ORDER BY seq DESC LIMIT 1`,
    actor,
    seq,
  )
  return latest?.role ?? directory.people.get(actor)?.role ?? null
}

/** Whether an owner or security officer put the program into the group. */
export const isChosenForGroup = (history: History, groupId: string, programId: string): boolean =>
  additions(history, groupId, 'members', programId).some((addition) => {
    const role = roleOf(history, addition)
    return role !== null && maySpeakForServices(role)
  })
