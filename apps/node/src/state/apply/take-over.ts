import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'
import type { NodeRecord } from '../directory.ts'
import { isToken } from '../session-life.ts'
import { dropEdgeInvitations } from './edges.ts'

export type NewNode = Row<'node', 'id' | 'name' | 'fingerprint' | 'certificate'>

/**
 * Another node goes on with the state, alone, and nobody is signed in: sessions that were ended elsewhere would be open here.
 * Devices keep their certificates, people their passwords and programs their tokens.
 */
export function takeOver(applying: Applying, node: NewNode): { removed: NodeRecord[]; sessions: number } {
  const { directory } = applying
  const removed = [...directory.nodes.values()]
  for (const { id } of removed) {
    applying.run('DELETE FROM node WHERE id = ?', id)
    applying.changed('node', id)
  }
  applying.run(
    'INSERT INTO node (id, name, fingerprint, certificate, addedAt) VALUES (?, ?, ?, ?, ?)',
    node.id,
    node.name,
    node.fingerprint,
    node.certificate,
    applying.at,
  )
  applying.changed('node', node.id)
  const sessions = [...directory.sessions.values()].filter((session) => !isToken(directory, session))
  for (const { id } of sessions) {
    applying.run('DELETE FROM session WHERE id = ?', id)
    applying.changed('session', id)
  }
  // They were made by the old cluster, and would bring new nodes into this one.
  applying.run('DELETE FROM invitation WHERE usedAt IS NULL')
  dropEdgeInvitations(applying)
  // One that was revoked since would be good here.
  applying.run('DELETE FROM "grant"')
  return { removed, sessions: sessions.length }
}
