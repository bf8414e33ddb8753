/** Edge nodes: which may follow this state, with which key, and what they get of it. */
import { type LineSettings, lineSettings } from '@holdfast/api/contract/edges'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { EdgeRecord } from '../directory.ts'
import type { Setting } from '../settings/table.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'
import { grantOf } from './grant-of.ts'
import { awayMs, endSessionsThrough, formerEdge, markSince, nextEdgeNo, rememberEdge } from './lost-edges.ts'
import { noteShown } from './session-locations.ts'

/** Edge nodes of a facility, invited ones included. */
export const maxEdges = 500

const keyPattern = /^[\w-]{43}$/

interface InvitePayload {
  id: string
  name: string
  /** SHA-256 of the secret of the invitation, hex. */
  hash: string
  channels: string[] | null
  /** Absent: of none. */
  groups?: string[] | null
  days: number | null
  isRelay?: boolean
  isGateway?: boolean
  lifeMs: number
}

const noEdge = () => refuse('not-found', 'There is no such edge node.')
const edgeOf = (applying: Applying, id: string): EdgeRecord => applying.directory.edges.get(id) ?? noEdge()

/** One that has not joined yet can be invited again, under the same name. */
const invite: Handler<InvitePayload> = (applying, p, actor) => {
  const { people, edges, channels, groups } = applying.directory
  if (people.get(actor.id)?.role !== 'owner') refuse('forbidden', 'Only an owner can invite an edge node.')
  if (!Number.isSafeInteger(p.lifeMs)) refuse('bad-request', "An invitation's lifetime must be in ms.")
  for (const id of p.channels ?? []) if (!channels.has(id)) refuse('not-found', 'There is no such channel.')
  for (const id of p.groups ?? []) if (!groups.has(id)) refuse('not-found', 'There is no such group.')
  const grantId = grantOf(applying, actor)
  const before = [...edges.values()].find(({ name }) => name === p.name)
  if (before !== undefined && before.key !== null)
    refuse('name-taken', `An edge node named ${p.name} already exists; to replace it, remove it first.`)
  if (before !== undefined) forgetEdge(applying, before.id)
  else if (edges.size >= maxEdges) refuse('too-many', `The limit of ${maxEdges} edge nodes is reached.`)
  const expiresAt = applying.at + p.lifeMs
  applying.run(
    'INSERT INTO edge (id, no, name, channels, groups, days, hash, createdBy, createdAt, expiresAt, isRelay, isGateway, grantId) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    p.id,
    nextEdgeNo(applying),
    p.name,
    p.channels === null ? null : JSON.stringify(p.channels),
    p.groups ? JSON.stringify(p.groups) : null,
    p.days,
    p.hash,
    actor.name,
    applying.at,
    expiresAt,
    Number(p.isRelay === true),
    Number(p.isGateway === true),
    grantId,
  )
  applying.changed('edge', p.id)
  applying.audit(actor, {
    action: 'edge.invited',
    target: p.id,
    detail: {
      name: p.name,
      channels: p.channels,
      groups: p.groups ?? null,
      days: p.days,
      expiresAt,
      ...(p.isRelay && { relay: true }),
      ...(p.isGateway && { gateway: true }),
    },
  })
  return expiresAt
}

/** Names and addresses of one relay. */
const maxNames = 50

/** Asked again with the same key, as after an answer that was lost, it is the same join. */
const join: Handler<{ hash: string; key: string; version: string; names?: string[] }> = (
  applying,
  p,
  actor,
) => {
  if (!keyPattern.test(p.key)) refuse('bad-request', "The edge node's key must be given as a thumbprint.")
  const row = applying.get<{ id: string }>('SELECT id FROM edge WHERE hash = ?', p.hash)
  if (row === undefined) return refuse('wrong-code', 'The invitation is unknown; create a new one.')
  const edge = edgeOf(applying, row.id)
  if (edge.key === p.key) return edge.id
  if (edge.key !== null) refuse('wrong-code', 'The invitation was already used; create a new one.')
  if (edge.expiresAt < applying.at) refuse('wrong-code', 'The invitation has expired; create a new one.')
  applying.run(
    'UPDATE edge SET key = ?, version = ?, joinedAt = ?, names = ? WHERE id = ?',
    p.key,
    p.version,
    applying.at,
    JSON.stringify(edge.isRelay ? (p.names ?? []).slice(0, maxNames) : []),
    edge.id,
  )
  applying.changed('edge', edge.id)
  applying.audit(actor, { action: 'edge.joined', target: edge.id, detail: { name: edge.name, key: p.key } })
  return edge.id
}

interface MetPayload {
  id: string
  node: string
  isOpen: boolean
  version: string
  remote: string
  /** When the link closed, if that could not be recorded at once. */
  closedAt?: number | undefined
}

/** Its line to a node was opened or cut; told by that node, and not worth an event. */
const met: Handler<MetPayload> = (applying, p) => {
  const edge = edgeOf(applying, p.id)
  // It may have come to another node before this one noticed that it had gone.
  if (!p.isOpen && edge.node !== p.node) return
  const isLate = !p.isOpen && Number.isSafeInteger(p.closedAt)
  const wasAway = p.isOpen && edge.node === null && edge.metAt !== null && applying.at - edge.metAt >= awayMs
  applying.run(
    'UPDATE edge SET node = ?, version = ?, remote = ?, metAt = ?, awayAt = ? WHERE id = ?',
    p.isOpen ? p.node : null,
    p.version,
    p.remote,
    isLate ? Math.min(applying.at, Math.max(p.closedAt ?? 0, edge.metAt ?? 0)) : applying.at,
    wasAway ? edge.metAt : edge.awayAt,
    p.id,
  )
  applying.changed('edge', p.id)
}

/** Somebody signed in through the edge node: it gets what it needs to serve this session, and can speak for it. */
const shown: Handler<{ edge: string; session: string }> = (applying, p, actor) => {
  // A use without a quorum is recorded late, perhaps after the gateway's removal.
  const former = formerEdge(applying, p.edge)
  if (former === undefined) edgeOf(applying, p.edge)
  noteShownAtEdge(applying, p.session, p.edge)
  if (former?.lostAt != null) endSessionsThrough(applying, former, actor)
}

export function noteShownAtEdge(applying: Applying, sessionId: string, edgeId: string): void {
  noteShown(applying, sessionId, edgeId)
  applying.run(
    'INSERT OR IGNORE INTO edge_person (edgeId, personId) SELECT ?, personId FROM session WHERE id = ?',
    edgeId,
    sessionId,
  )
}

/** The edge node's latest report on who can sign in there during an outage. */
const offlineUsers: Handler<{ id: string; report: Setting<'offline-users:'> }> = (applying, p) => {
  storeSetting(applying, `offline-users:${edgeOf(applying, p.id).id}`, p.report)
}

/** What its line carries. */
const line: Handler<{ id: string; line: LineSettings }> = (applying, p, actor) => {
  const { name } = edgeOf(applying, p.id)
  const settings =
    lineSettings.safeParse(p.line).data ?? refuse('bad-request', 'The link settings are not valid.')
  applying.run('UPDATE edge SET line = ? WHERE id = ?', JSON.stringify(settings), p.id)
  applying.changed('edge', p.id)
  applying.audit(actor, { action: 'edge.line', target: p.id, detail: { name, ...settings } })
}

interface RemovePayload {
  id: string
  /** Somebody else may have it. */
  isLost: boolean
  /** From when on, ms since 1970; null: it was in good hands all the time. Absent: as its line tells. */
  since?: number | null
}

/**
 * Its key is worth nothing from now on. If somebody else may have it, the sessions that it saw end as well, and what came through it since is
 * marked; that can also be said, changed and taken back later.
 * @returns how many entries are marked
 */
const remove: Handler<RemovePayload> = (applying, p, actor) => {
  const { since: told = null } = p
  if (told !== null && !Number.isSafeInteger(told)) refuse('bad-request', 'The time must be a number of ms.')
  const edge = applying.directory.edges.get(p.id)
  if (edge !== undefined) {
    forgetEdge(applying, p.id)
    if (edge.key !== null) rememberEdge(applying, edge)
  }
  const former = p.isLost ? formerEdge(applying, p.id) : undefined
  if (former === undefined) {
    const { name, metAt, key } = edge ?? noEdge()
    applying.audit(actor, {
      action: 'edge.removed',
      target: p.id,
      detail: { name, joined: key !== null, metAt },
    })
    return 0
  }
  const since = p.since === undefined ? former.trustedAt : p.since
  const isFound = edge === undefined && since === null
  const sessionsEnded = isFound ? 0 : endSessionsThrough(applying, former, actor)
  const messages = markSince(applying, former, { since, actor })
  applying.audit(actor, {
    action: isFound ? 'edge.found' : 'edge.lost',
    target: p.id,
    detail: { name: former.name, since, messages, sessionsEnded, ...(edge && { metAt: edge.metAt }) },
  })
  return messages
}

export function forgetEdge(applying: Applying, id: string): void {
  applying.run('DELETE FROM edge WHERE id = ?', id)
  applying.changed('edge', id)
  deleteSetting(applying, `offline-users:${id}`)
  deleteSetting(applying, `site-update:${id}`)
}

/** @param by name of who made them; absent: all */
export function dropEdgeInvitations(applying: Applying, by?: string): void {
  for (const { id, key, createdBy } of [...applying.directory.edges.values()])
    if (key === null && (by === undefined || createdBy === by)) forgetEdge(applying, id)
}

export function dropGrantedEdges(applying: Applying, grantId: string): void {
  for (const { id, key } of [...applying.directory.edges.values()])
    if (key === null && applying.get('SELECT 1 FROM edge WHERE id = ? AND grantId = ?', id, grantId))
      forgetEdge(applying, id)
}

export const edgeHandlers = {
  'edge.invite': { apply: invite, by: 'person' },
  'edge.join': { apply: join, by: 'node' },
  'edge.met': { apply: met, by: 'node' },
  'edge.shown': { apply: shown, by: 'node' },
  'edge.offlineUsers': { apply: offlineUsers, by: 'node' },
  'edge.line': { apply: line, by: 'person' },
  'edge.remove': { apply: remove, by: 'person' },
} satisfies Handlers
