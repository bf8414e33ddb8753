import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { lru } from '../../../platform/lru.ts'

const maxCachedGroups = 1000

type Membership = [personId: string, groupId: string | null, since: number]
type GroupEvent = Row<'audit_event', 'action' | 'at'> & { personId: string }
type AuditHead = Row<'audit_event', 'seq' | 'at'>

/**
 * The times at which a channel's members joined it, for receipts. Only the audit log records when a user entered a group.
 * Edge nodes have none of these times, so the creation of the account is the lower limit.
 */
export class JoinTimes {
  readonly #memberships: Database.Statement<[{ channelId: string }], Membership>
  readonly #ofPerson: Database.Statement<[{ channelId: string; personId: string }], Membership>
  readonly #events: Database.Statement<[string, number, number], GroupEvent>
  readonly #head: Database.Statement<[], AuditHead>
  /** By group ID: its members' entry times up to the audit event `seq`, so that each event is read once. */
  readonly #groups = lru<string, { seq: number; enteredAt: Map<string, number> }>(maxCachedGroups)

  constructor(db: Database.Database) {
    const memberships = `SELECT personId, groupId, max(addedAt, p.createdAt) FROM (
         SELECT personId, NULL AS groupId, addedAt FROM channel_member WHERE channelId = +@channelId AND origin IS NULL
         UNION ALL SELECT personId, groupId, addedAt FROM channel_group JOIN group_member USING (groupId) WHERE channelId = +@channelId
       ) JOIN person p ON p.id = personId`
    this.#memberships = db.prepare(memberships)
    this.#ofPerson = db.prepare(`${memberships} WHERE personId = +@personId`)
    this.#events = db.prepare(
      `SELECT action, at, value AS personId FROM audit_event, json_each(iif(json_valid(event), event, NULL), '$.detail.members')
       WHERE target = ? AND seq > ? AND seq <= ? AND +action IN ('group.created', 'group.members-added', 'group.members-removed')
       ORDER BY seq`,
    )
    this.#head = db.prepare('SELECT seq, at FROM audit_event ORDER BY seq DESC LIMIT 1')
  }

  /** By person ID, for these people or all members. */
  of(channelId: string, people?: readonly string[]): Map<string, number> {
    const head = this.#head.get() ?? { seq: 0, at: 0 }
    const times = new Map<string, number>()
    const rows =
      people?.flatMap((personId) => this.#ofPerson.raw().all({ channelId, personId })) ??
      this.#memberships.raw().all({ channelId })
    for (const [personId, groupId, since] of rows) {
      const enteredAt = groupId === null ? 0 : (this.#enteredAt(groupId, head.seq).get(personId) ?? 0)
      // Audit events keep their times when a clock that was ahead is corrected.
      const joinedAt = enteredAt > head.at ? since : Math.max(since, enteredAt)
      times.set(personId, Math.min(joinedAt, times.get(personId) ?? joinedAt))
    }
    return times
  }

  #enteredAt(groupId: string, headSeq: number): Map<string, number> {
    const { seq = 0, enteredAt = new Map<string, number>() } = this.#groups.get(groupId) ?? {}
    if (seq === headSeq) return enteredAt
    for (const { action, at, personId } of this.#events.iterate(groupId, seq, headSeq)) {
      if (action === 'group.members-removed') enteredAt.delete(personId)
      else if (!enteredAt.has(personId)) enteredAt.set(personId, at)
    }
    this.#groups.set(groupId, { seq: headSeq, enteredAt })
    return enteredAt
  }
}
