import type Database from 'better-sqlite3'
import type { Proposer } from '../../log/proposer.ts'
import { wasShownOn } from '../../state/apply/places.ts'
import { systemActor } from '../../state/commands.ts'
import type { EdgeRecord } from '../../state/directory.ts'
import { Speakers, type SpeakersOptions } from './speakers.ts'

interface Home extends Pick<SpeakersOptions, 'directory' | 'log' | 'sessions' | 'conversations'> {
  db: Database.Database
  proposer: Proposer
}

/** The speakers of one line or courier, with what they read from the state and write into it. */
export function speakersAt(
  { db, directory, log, sessions, conversations, proposer }: Home,
  edge: Pick<EdgeRecord, 'id' | 'no' | 'name'>,
  {
    remote,
    has = () => false,
    ...more
  }: { remote: string } & Partial<Pick<SpeakersOptions, 'has' | 'isRemoved'>>,
): Speakers {
  const known = db.prepare('SELECT 1 FROM edge_person WHERE edgeId = ? AND personId = ?')
  return new Speakers({
    ...{ edge: edge.no, remote, log, directory, sessions, conversations, has, ...more },
    wasThere: (personId) => known.get(edge.id, personId) !== undefined,
    noteShown: async (id) => {
      const session = directory.sessions.get(id)
      if (session !== undefined && directory.edges.has(edge.id) && !wasShownOn(session, edge.id))
        await proposer.propose('edge.shown', systemActor, { edge: edge.id, session: id })
    },
    endSession: async ({ id, personId }) => {
      const actor = { id: personId, name: directory.people.get(personId)?.name ?? '', remote }
      await proposer.propose('session.end', actor, { id, reason: 'signed out' })
    },
    setAside: async (message) => {
      await proposer.propose('message.setAside', systemActor, { node: edge.name, messages: [message] })
    },
  })
}
