/** Which nodes belong to the cluster, and who may join. */
import type { Row } from '@holdfast/db'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { NodeRecord } from '../directory.ts'
import { storeSetting } from '../store-setting.ts'
import { beginForkedTimeline, beginTimeline } from '../timelines.ts'
import { grantOf } from './grant-of.ts'

/** Where a node is reached. */
export interface NodeAddresses {
  address: string
  httpsPort: number
  peerPort: number
  raftPort: number
}

export interface NodeAdd extends NodeAddresses {
  id: string
  name: string
  version: string
  /** SHA-256 of the secret of the invitation that it came with, hex. */
  invitation: string
}

/** Open invitations at once. */
export const openInvitations = 20
/** Invitations that are over are kept for so long, to be looked at. */
const keptMs = 30 * 24 * 3600_000

type InvitationRow = Row<'invitation', 'id' | 'expiresAt' | 'usedAt' | 'usedBy'>

/**
 * Whether a node that was taken in has not come yet: its first word is its certificate. Until then it may ask again with the
 * same invitation, because it, or the leader, may have ended before the answer was kept.
 */
export const isAwaited = (node: NodeRecord | undefined): boolean => node?.fingerprint === ''

const nodeOf = (applying: Applying, id: string): NodeRecord =>
  applying.directory.nodes.get(id) ?? refuse('not-found', 'This node is not a member of the cluster.')

const addNode: Handler<NodeAdd> = (applying, p, actor) => {
  const row = applying.get<InvitationRow>(
    'SELECT id, expiresAt, usedAt, usedBy FROM invitation WHERE hash = ?',
    p.invitation,
  )
  if (row === undefined) return refuse('wrong-code', 'The invitation is unknown; create a new one.')
  const { nodes } = applying.directory
  const known = nodes.get(p.id)
  const asksAgain = row.usedBy === p.id && isAwaited(known)
  if (row.usedAt !== null && !asksAgain)
    refuse('wrong-code', 'The invitation was already used; create a new one.')
  if (row.expiresAt < applying.at) refuse('wrong-code', 'The invitation has expired; create a new one.')
  if (known !== undefined) {
    const { name, address, raftPort } = known
    if (asksAgain && name === p.name && address === p.address && raftPort === p.raftPort) return
    refuse(
      'conflict',
      `This node is already a member, as ${name}; remove it before it joins again: holdfast cluster remove ${name}`,
    )
  }
  for (const node of nodes.values()) {
    if (node.name === p.name)
      refuse(
        'name-taken',
        `A node named ${p.name} already exists; choose another name, or remove that node first: holdfast cluster remove ${p.name}.`,
      )
    if (node.address === p.address && node.raftPort === p.raftPort)
      refuse('conflict', `The node ${node.name} already uses ${p.address}; choose another address.`)
  }
  applying.run('UPDATE invitation SET usedAt = ?, usedBy = ? WHERE id = ?', applying.at, p.id, row.id)
  applying.run(
    "INSERT INTO node (id, name, site, fingerprint, certificate, addedAt, address, httpsPort, peerPort, raftPort, version) VALUES (?, ?, 'main', '', '', ?, ?, ?, ?, ?, ?)",
    p.id,
    p.name,
    applying.at,
    p.address,
    p.httpsPort,
    p.peerPort,
    p.raftPort,
    p.version,
  )
  applying.changed('node', p.id)
  applying.audit(actor, {
    action: 'cluster.node-added',
    target: p.id,
    detail: { name: p.name, address: p.address, version: p.version, invitation: row.id },
  })
}

export type NodeUpdate = { id: string } & Partial<
  NodeAddresses & {
    version: string
    memberId: string
    fingerprint: string
    certificate: string
  }
>

const columns = [
  'address',
  'httpsPort',
  'peerPort',
  'raftPort',
  'version',
  'memberId',
  'fingerprint',
  'certificate',
] as const

const updateNode: Handler<NodeUpdate> = (applying, p, actor) => {
  const node = nodeOf(applying, p.id)
  const changed: Record<string, unknown> = {}
  for (const column of columns) {
    const value = p[column]
    if (value === undefined) continue
    if (typeof value !== 'string' && !Number.isSafeInteger(value))
      refuse('bad-request', `The ${column} of a node cannot be ${String(value)}.`)
    applying.run(`UPDATE node SET ${column} = ? WHERE id = ?`, value, p.id)
    if (column !== 'certificate') changed[column] = value
  }
  applying.changed('node', p.id)
  applying.audit(actor, {
    action: 'cluster.node-updated',
    target: p.id,
    detail: { name: node.name, ...changed },
  })
}

const keyPattern = /^[\da-f]{64}$/

/**
 * The key by which the other members know a node. It is pinned once: who has another key is another node. Only a node
 * that nobody relies on yet may still change it.
 */
const pinKey: Handler<{ id: string; key: string }> = (applying, p, actor) => {
  const node = nodeOf(applying, p.id)
  if (typeof p.key !== 'string' || !keyPattern.test(p.key))
    refuse('bad-request', 'A node key pin must be the SHA-256 of the key in hex.')
  if (node.peerKey === p.key) return
  const isReliedOn = applying.directory.nodes.size > 1 && !isAwaited(node)
  if (node.peerKey !== null && isReliedOn)
    refuse(
      'conflict',
      `${node.name} is registered with a different key; remove it, then join it again with an empty data folder: holdfast cluster remove ${node.name}`,
    )
  applying.run('UPDATE node SET peerKey = ? WHERE id = ?', p.key, p.id)
  applying.changed('node', p.id)
  applying.audit(actor, {
    action: 'cluster.node-key-pinned',
    target: p.id,
    detail: { name: node.name, key: p.key },
  })
}

const removeNode: Handler<{ id: string; reason: string }> = (applying, p, actor) => {
  const node = nodeOf(applying, p.id)
  if (applying.directory.nodes.size === 1)
    refuse('conflict', `${node.name} is the last node; it cannot be removed.`)
  applying.run('DELETE FROM node WHERE id = ?', p.id)
  applying.changed('node', p.id)
  applying.audit(actor, {
    action: 'cluster.node-removed',
    target: p.id,
    detail: { name: node.name, address: node.address, reason: p.reason },
  })
}

interface Invitation {
  id: string
  hash: string
  lifeMs: number
}

const createInvitation: Handler<Invitation> = (applying, p, actor) => {
  checkLifetime(p)
  const by = applying.directory.people.get(actor.id)
  if (by?.role !== 'owner') refuse('forbidden', 'Only an owner can invite a node.')
  return storeInvitation(applying, { ...p, createdBy: actor.name, grantId: grantOf(applying, actor) }, actor)
}

/** For a node that has shown the join key. It replaces that node's open invitation, so that its retries cannot use up the limit. */
const inviteKeyHolder: Handler<Invitation & { address: string }> = (applying, p, actor) => {
  checkLifetime(p)
  const createdBy = `${actor.name} at ${p.address}`
  applying.run('DELETE FROM invitation WHERE createdBy = ? AND usedAt IS NULL', createdBy)
  return storeInvitation(applying, { ...p, createdBy, grantId: null }, actor)
}

function checkLifetime({ lifeMs }: Invitation): void {
  if (!Number.isSafeInteger(lifeMs)) refuse('bad-request', "An invitation's lifetime must be in ms.")
}

/** Its life counts from the log's own time, which may be ahead of a clock. */
function storeInvitation(
  applying: Applying,
  p: Invitation & { createdBy: string; grantId: string | null },
  actor: Actor,
): number {
  const expiresAt = applying.at + p.lifeMs
  const open = applying.get<{ n: number }>(
    'SELECT count(*) AS n FROM invitation WHERE usedAt IS NULL AND expiresAt >= ?',
    applying.at,
  )
  if ((open?.n ?? 0) >= openInvitations)
    refuse('too-many', `There are ${openInvitations} open invitations; revoke one first.`)
  applying.run('DELETE FROM invitation WHERE expiresAt < ?', applying.at - keptMs)
  applying.run(
    'INSERT INTO invitation (id, hash, createdBy, createdAt, expiresAt, grantId) VALUES (?, ?, ?, ?, ?, ?)',
    p.id,
    p.hash,
    p.createdBy,
    applying.at,
    expiresAt,
    p.grantId,
  )
  applying.audit(actor, {
    action: 'cluster.invited',
    target: p.id,
    detail: { expiresAt },
  })
  return expiresAt
}

const revokeInvitation: Handler<{ id: string }> = (applying, p, actor) => {
  const { changes } = applying.run('DELETE FROM invitation WHERE id = ? AND usedAt IS NULL', p.id)
  if (changes === 0) refuse('not-found', 'There is no open invitation with this id.')
  applying.audit(actor, { action: 'cluster.invitation-revoked', target: p.id })
}

/** A single node has become the first member of a cluster. It may have been in another one, whose keys are over. */
const created: Handler<{ generation: string; node: string }> = (applying, p, actor) => {
  if (applying.directory.settings.get('interconnect') !== null) storeSetting(applying, 'interconnect', null)
  applying.audit(actor, {
    action: 'cluster.created',
    target: p.node,
    detail: { generation: p.generation },
  })
}

/** A survivor goes on alone after quorum was lost: the other nodes are members no more. */
const recovered: Handler<{
  generation: string
  node: string
  index: number
  knownLoss: number
  /** Name of the branch, by which clients prove the recovery to the lost nodes. Without one, no branch begins. */
  branch?: string
}> = (applying, p, actor) => {
  const lost = [...applying.directory.nodes.values()].filter((node) => node.id !== p.node)
  for (const node of lost) {
    applying.run('DELETE FROM node WHERE id = ?', node.id)
    applying.changed('node', node.id)
  }
  if (p.branch !== undefined) {
    beginTimeline(applying.db, { id: p.branch, at: applying.at })
    applying.changed('branch', p.branch)
  }
  applying.audit(actor, {
    action: 'cluster.recovered',
    target: p.node,
    detail: {
      generation: p.generation,
      index: p.index,
      knownLoss: p.knownLoss,
      lost: lost.map((node) => node.name).join(', '),
    },
  })
}

/** A node's state was found to differ from the others'. */
const noted: Handler<{ node: string; action: 'diverged'; detail: Record<string, unknown> }> = (
  applying,
  p,
  actor,
) => {
  if (p.action !== 'diverged') refuse('bad-request', 'There is nothing to record.')
  applying.audit(actor, { action: 'cluster.node-diverged', target: p.node, detail: p.detail })
}

export const leftOutAction = 'cluster.entries-left-out'

export interface LeftOut {
  /** Names the branch that begins. */
  id: string
  node: string
  /** By channel id, the first and the last entry. */
  lost: Record<string, [from: number, to: number]>
}

/** A majority had gone on without entries that were acknowledged; the member that had them is back. */
const leftOut: Handler<LeftOut> = (applying, { id, node, lost }, actor) => {
  const known = Object.entries(lost).flatMap(([channelId, [from, to]]) => {
    const channel = applying.directory.channels.get(channelId)
    return channel === undefined ? [] : [{ id: channelId, no: channel.no, from, to }]
  })
  const shared = known.map(({ no, from }): [number, number] => [no, from - 1])
  beginForkedTimeline(applying.db, { id, at: applying.at, shared })
  applying.changed('branch', id)
  applying.audit(actor, {
    action: leftOutAction,
    target: node,
    detail: {
      name: applying.directory.nodes.get(node)?.name ?? node,
      channels: known.map(({ no: _, ...channel }) => channel),
    },
  })
}

export const clusterHandlers = {
  'node.add': { apply: addNode, by: 'node' },
  'node.update': { apply: updateNode, by: 'node' },
  'node.pinKey': { apply: pinKey, by: 'node' },
  // One that could not be added after all is taken out again.
  'node.remove': { apply: removeNode, by: 'node' },
  'invitation.create': { apply: createInvitation, by: 'person' },
  'invitation.forKey': { apply: inviteKeyHolder, by: 'node' },
  'invitation.revoke': { apply: revokeInvitation, by: 'person' },
  'cluster.created': { apply: created, by: 'node' },
  'cluster.recovered': { apply: recovered, by: 'node' },
  'cluster.noted': { apply: noted, by: 'node' },
  'cluster.leftOut': { apply: leftOut, by: 'node' },
} satisfies Handlers
