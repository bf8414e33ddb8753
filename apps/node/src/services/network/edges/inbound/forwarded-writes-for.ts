import { shares } from '@holdfast/api/contract/budgets'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import type Database from 'better-sqlite3'
import { entryNameSql, unreturnedFile } from '../../../../edge/link/protocol.ts'
import type { Proposer } from '../../../../log/proposer.ts'
import { wasShownOn } from '../../../../state/apply/session-locations.ts'
import { wasUndeliveredSql } from '../../../../state/apply/undelivered.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { EdgeRecord } from '../../../../state/directory.ts'
import { messageKey } from '../../../../state/keys.ts'
import type { Budgets } from '../../../messaging/budgets/budgets.ts'
import { openDirect } from '../../../messaging/channels/direct-channels.ts'
import { ForwardedWrites, type ForwardedWritesOptions, isForNow } from './forwarded-writes.ts'

interface RemoteCore
  extends Pick<ForwardedWritesOptions, 'directory' | 'log' | 'clock' | 'sessions' | 'conversations'> {
  db: Database.Database
  proposer: Proposer
  budgets: Pick<Budgets, 'note'>
}

/** The speakers of one line or courier, with what they read from the state and write into it. */
export function forwardedWritesFor(
  { db, directory, log, clock, sessions, conversations, proposer, budgets }: RemoteCore,
  edge: Pick<EdgeRecord, 'id' | 'no' | 'name'>,
  {
    remote,
    has = () => false,
    onUnrecorded,
    ...more
  }: {
    remote: string
    /** Takes a valid session whose use the log cannot record now. Without it, such a session is refused. */
    onUnrecorded?: ((sessionId: string) => void) | undefined
  } & Partial<Pick<ForwardedWritesOptions, 'has' | 'firstHead' | 'isRemoved' | 'isGateway'>>,
): ForwardedWrites {
  const known = db.prepare('SELECT 1 FROM edge_person WHERE edgeId = ? AND personId = ?')
  const before = db.prepare(wasUndeliveredSql)
  const name = db.prepare<[number], string>(entryNameSql).pluck()
  const actorOf = (id: string) => ({ id, name: directory.people.get(id)?.name ?? '', remote })
  let hasUnknown = false
  return new ForwardedWrites({
    edge: edge.no,
    // A token's networks apply to a courier file as they did to the last link.
    remote: remote === 'courier' ? (directory.edges.get(edge.id)?.remote ?? remote) : remote,
    log,
    clock,
    directory,
    sessions,
    conversations,
    has,
    ...more,
    wasThere: (personId) => known.get(edge.id, personId) !== undefined,
    nameAt: (channelNo, seq) => name.get(messageKey(channelNo, seq)),
    noteShown: async (id) => {
      const session = directory.sessions.get(id)
      if (session !== undefined && directory.edges.has(edge.id) && !wasShownOn(session, edge.id))
        await proposer
          .propose('edge.shown', systemActor, { edge: edge.id, session: id })
          .catch((error: HoldfastError) => {
            if (onUnrecorded === undefined || !isForNow(error)) throw error
            onUnrecorded(id)
          })
    },
    endSession: async ({ id, personId }) => {
      await proposer.propose('session.end', actorOf(personId), { id, reason: 'signed out' })
    },
    openDirect: (personId, peerId) => openDirect({ directory, proposer }, actorOf(personId), peerId),
    onUnknown: () => {
      // Once for a line: an edge node must not fill the audit log.
      if (hasUnknown) return
      hasUnknown = true
      const why = `${edge.name} has messages of somebody who is not known here; it keeps them in ${unreturnedFile}`
      const event = {
        action: 'access.refused',
        target: edge.id,
        detail: { tried: 'frame.send', why },
      } as const
      proposer.propose('security.event', { id: edge.id, name: edge.name, remote }, event).catch(() => {
        hasUnknown = false
      })
    },
    wasUndelivered: (from, id) => before.get({ from, id }) !== undefined,
    storeUndelivered: async (message) => {
      const payload = { node: edge.name, messages: [message], most: shares.setAside.atOnce }
      await proposer.propose('message.setAside', systemActor, payload).catch((error: HoldfastError) => {
        if (error.code === 'too-many') budgets.note('setAside', message.from)
        throw error
      })
    },
  })
}
