/** Grants as the state machine changes them. One is good as long as the owner who gave it is one. */
import type { Row } from '@holdfast/db'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { dropGrantedEdges } from './edges.ts'

/** Grants that can be used at the same time. */
const openGrants = 200
/** A grant that ended is listed for so long. */
const keptMs = 30 * 24 * 60 * 60_000

/** Within a query of grants: how many invitations that were made with one are open at the time `@at`. */
export const openInvitationsSql = `(SELECT count(*) FROM invitation i WHERE i.grantId = "grant".id AND i.usedAt IS NULL AND i.expiresAt >= @at)
  + (SELECT count(*) FROM edge e WHERE e.grantId = "grant".id AND e.key IS NULL AND e.expiresAt >= @at)`

export type GrantRow = Omit<Row<'grant'>, 'hash'>

interface GrantPayload {
  id: string
  hash: string
  action: string
  input: unknown
  uses: number
  lifeMs: number
}

function demandOwner(applying: Applying, actor: Actor, what: string): void {
  const by = applying.directory.people.get(actor.id)
  if (by?.role !== 'owner' || by.status !== 'active') refuse('forbidden', what)
}

const create: Handler<GrantPayload> = (applying, p, actor) => {
  demandOwner(applying, actor, 'Only an owner can create grants.')
  if (actor.grant !== undefined) refuse('forbidden', 'A grant cannot create another grant.')
  if (![p.uses, p.lifeMs].every((each) => Number.isSafeInteger(each) && each > 0))
    refuse('bad-request', 'A grant needs a number of uses and a lifetime in ms.')
  const open = applying.get<{ n: number }>(
    'SELECT count(*) AS n FROM "grant" WHERE used < uses AND expiresAt >= ?',
    applying.at,
  )
  if ((open?.n ?? 0) >= openGrants)
    refuse('too-many', `There are ${openGrants} open grants; revoke one first.`)
  applying.run('DELETE FROM "grant" WHERE expiresAt < ?', applying.at - keptMs)
  const expiresAt = applying.at + p.lifeMs
  applying.run(
    'INSERT INTO "grant" (id, hash, action, input, createdBy, createdAt, expiresAt, uses) VALUES (?, ?, ?, ?, ?, ?, ?, ?)',
    p.id,
    p.hash,
    p.action,
    JSON.stringify(p.input),
    actor.id,
    applying.at,
    expiresAt,
    p.uses,
  )
  const { action, input, uses } = p
  applying.audit(actor, { action: 'grant.created', target: p.id, detail: { action, input, uses, expiresAt } })
}

/** Its open invitations end with it, also when it is used up: a thief of its code may have made them. */
const revoke: Handler<{ id: string }> = (applying, { id }, actor) => {
  const sql = `DELETE FROM "grant" WHERE id = @id AND (used < uses OR ${openInvitationsSql} > 0)`
  const { changes } = applying.run(sql, { id, at: applying.at })
  if (changes === 0) refuse('not-found', 'There is no open grant with this id.')
  applying.run('DELETE FROM invitation WHERE grantId = ? AND usedAt IS NULL', id)
  dropGrantedEdges(applying, id)
  applying.audit(actor, { action: 'grant.revoked', target: id })
}

const use: Handler<{ id: string }> = (applying, { id }, actor) => {
  const grant = applying.get<GrantRow>('SELECT * FROM "grant" WHERE id = ?', id)
  if (grant === undefined || grant.createdBy !== actor.id)
    return refuse('wrong-code', 'This grant was revoked.')
  if (grant.expiresAt < applying.at) refuse('wrong-code', 'This grant has expired.')
  if (grant.used >= grant.uses) refuse('wrong-code', 'This grant has been used up.')
  demandOwner(applying, actor, 'The person who created this grant is no longer an owner.')
  applying.run('UPDATE "grant" SET used = used + 1, usedAt = ? WHERE id = ?', applying.at, id)
  applying.audit(actor, {
    action: 'grant.used',
    target: id,
    detail: { action: grant.action, left: grant.uses - grant.used - 1 },
  })
}

export const grantHandlers = {
  'grant.create': { apply: create, by: 'person' },
  'grant.revoke': { apply: revoke, by: 'person' },
  'grant.use': { apply: use, by: 'person' },
} satisfies Handlers
