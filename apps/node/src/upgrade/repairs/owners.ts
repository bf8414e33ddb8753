/** Before 0.6.0, a resource had no owner. The audit log shows who would have become it. */
import type { ResourceKind } from '@holdfast/api/contract/ownership'
import { setOwner } from '../../state/apply/ownership.ts'
import type { Handler } from '../../state/applying.ts'
import type { History } from '../../state/membership-origins.ts'
import { ownerOf, type Resource, resourcesOf } from '../../state/ownership.ts'

const tokenActions = ['token.created', 'token.rotated']

/** The audit events that make their actor the owner. */
const actions: Record<ResourceKind, readonly string[]> = {
  program: tokenActions,
  webhook: tokenActions,
  'delivery-rule': ['alert.rule-saved'],
  'mail-relay': ['alert.relay-changed'],
  'audit-forwarding': ['audit.forwarding-set'],
  'backup-target': ['backup.target-changed'],
}

function authorOf({ all }: History, { id, kind }: Resource): string | undefined {
  const newestFirst = all<{ actor: string; recipients: string }>(
    `SELECT actor, json_extract(event, '$.detail.to', '$.detail.channel') AS recipients FROM audit_event
     WHERE target = ? AND +action IN (SELECT value FROM json_each(?))
       AND json_valid(event) AND event ->> '$.outcome' = 'done' ORDER BY seq DESC`,
    id === kind ? 'facility' : id,
    JSON.stringify(actions[kind]),
  )
  if (kind !== 'delivery-rule') return newestFirst[0]?.actor
  // A rule belongs to the person who chose its recipients, even if others have edited it since.
  return newestFirst.find((event, n) => event.recipients !== newestFirst[n + 1]?.recipients)?.actor
}

/** The resources without an owner whose author is known, each with that person's ID. */
export const unrecordedOwners = (history: History): [resourceId: string, personId: string][] =>
  resourcesOf(history.directory).flatMap((resource) => {
    if (ownerOf(history.directory, resource.id) !== undefined) return []
    const author = authorOf(history, resource) ?? ''
    return history.directory.people.has(author) ? [[resource.id, author] as [string, string]] : []
  })

export const recordOwners: Handler<Record<string, never>> = (applying) => {
  const history: History = {
    directory: applying.directory,
    all: (sql, ...args) => applying.all(sql, ...args),
  }
  for (const [resourceId, id] of unrecordedOwners(history)) setOwner(applying, resourceId, { id })
}
