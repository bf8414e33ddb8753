/**
 * Edge nodes that were removed, and from when on somebody else may have had them. Entries have the number of the edge node that they
 * came through: so one row marks them all, and takes that back.
 */

import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import { addressesOf } from '../../platform/networks.ts'
import { firstSince } from '../agreed-time.ts'
import type { Applying } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { EdgeRecord } from '../directory.ts'
import { messageKey, seqOf } from '../keys.ts'
import { isPagerSession } from '../pager-session.ts'
import { append, writtenByNode } from './entries.ts'
import { timeAtSql } from './messages.ts'
import { removeSession, revokePagers, wasShownOn } from './session-locations.ts'

/** So many are remembered, and all that were lost. */
const remembered = 100

type FormerEdge = Row<'former_edge'>

/** In less time nobody carries a machine away and starts it elsewhere. */
export const awayMs = 60_000

/** Until when an edge node was in good hands, as far as its line tells: what was away may have been in others. */
export const trustedUntil = ({
  node,
  metAt,
  awayAt,
  joinedAt,
}: Pick<EdgeRecord, 'node' | 'metAt' | 'awayAt' | 'joinedAt'>): number | null =>
  (node === null ? metAt : awayAt) ?? joinedAt

/** A number that no edge node has had. */
export const nextEdgeNo = (applying: Applying): number =>
  (applying.get<{ last: number | null }>(
    'SELECT max(no) AS last FROM (SELECT no FROM edge UNION ALL SELECT no FROM former_edge)',
  )?.last ?? 0) + 1

export function rememberEdge(applying: Applying, edge: EdgeRecord): void {
  applying.run(
    'INSERT OR REPLACE INTO former_edge (id, no, name, removedAt, trustedAt) VALUES (?, ?, ?, ?, ?)',
    edge.id,
    edge.no,
    edge.name,
    applying.at,
    trustedUntil(edge) ?? 0,
  )
  applying.changed('former_edge', edge.id)
  applying.run(
    'DELETE FROM former_edge WHERE lostAt IS NULL AND no <= (SELECT no FROM former_edge ORDER BY no DESC LIMIT 1 OFFSET ?)',
    remembered,
  )
  applying.run(
    'DELETE FROM edge_person WHERE edgeId NOT IN (SELECT id FROM edge UNION SELECT id FROM former_edge)',
  )
}

export const formerEdge = (applying: Applying, id: string): FormerEdge | undefined =>
  applying.get('SELECT id, no, name, removedAt, trustedAt, lostAt FROM former_edge WHERE id = ?', id)

/**
 * Ends the sessions that an edge node has spoken for, and those that were opened through it: of these a thief tells nothing.
 * @returns how many
 */
export function endSessionsThrough(
  applying: Applying,
  { id, name, removedAt }: FormerEdge,
  actor: Actor,
): number {
  const ending = [...applying.directory.sessions.values()].filter(
    (session) =>
      wasShownOn(session, id) || (addressesOf(session.remote)[2] === name && session.createdAt <= removedAt),
  )
  revokePagers(applying, ending, { actor, reason: `the edge node ${name} was lost` })
  for (const session of ending) if (!isPagerSession(session)) removeSession(applying, session.id)
  return ending.length
}

/**
 * Marks what came through an edge node since a time, and nothing with null. The channels concerned are told.
 * @returns how many entries are marked
 */
export function markSince(
  applying: Applying,
  { id, no, name, lostAt }: FormerEdge,
  { since, actor }: { since: number | null; actor: Actor },
): number {
  if (since === null && lostAt === null) return 0
  applying.run('UPDATE former_edge SET lostAt = ? WHERE id = ?', since, id)
  applying.changed('former_edge', id)
  const by = applying.directory.people.get(actor.id)
  const from = Math.min(since ?? applying.at, lostAt ?? applying.at)
  const timeAt = (key: number) => applying.get<{ at: number }>(timeAtSql, key)?.at
  let all = 0
  for (const channel of applying.directory.channels.values()) {
    if (channel.lastAt < from) continue
    const { first, marked } = applying.get<{ first: number | null; marked: number }>(
      'SELECT min(key) AS first, count(*) FILTER (WHERE at >= ?) AS marked FROM message WHERE key >= ? AND key <= ? AND edge = ?',
      since,
      messageKey(channel.no, firstSince(channel, from, timeAt)),
      messageKey(channel.no, channel.head),
      no,
    ) ?? { first: null, marked: 0 }
    all += marked
    if (first === null || by === undefined) continue
    append(applying, {
      channel,
      person: by,
      clientId: `lost-${applying.auditSeq}-${channel.no}`,
      kind: 'notice',
      ...writtenByNode(noticeOf(marked, name)),
      target: seqOf(first),
    })
  }
  return all
}

function noticeOf(marked: number, name: string): NodeText {
  if (marked === 0) return msg`What came through the edge node ${name} is not marked any more.`
  return marked === 1
    ? msg`1 message above came through the edge node ${name} after it was lost. It is not certain who wrote it.`
    : msg`${marked} messages above came through the edge node ${name} after it was lost. It is not certain who wrote them.`
}
