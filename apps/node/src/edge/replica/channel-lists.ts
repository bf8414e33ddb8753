/**
 * Tables that belong to a channel, and come to an edge node with its record, each as a whole list. Whatever changes one at the core
 * says `changed('channel', id)`. Changes to single members come as deltas instead (`member-deltas.ts`).
 */
import type Database from 'better-sqlite3'
import type { ChannelRecord } from '../../state/directory.ts'
import { messageKey, seqOf } from '../../state/keys.ts'

/** Both ends prepare their statements once. */
interface ChannelList<Item> {
  /** At the core. */
  reader(db: Database.Database): (channel: ChannelRecord) => Item[]
  /** At the edge node; the items take the place of those that it had. */
  writer(db: Database.Database): (channel: Pick<ChannelRecord, 'id' | 'no'>, items: Item[]) => void
}

/** By name or by a group alike. */
const members: ChannelList<[personNo: number, role: string, firstReadable: number]> = {
  reader: () => (channel) => [...channel.members].map(([no, { role, from }]) => [no, role, from]),
  writer(db) {
    const clearMembers = db.prepare('DELETE FROM channel_member WHERE channelId = ?')
    const clearFrom = db.prepare('DELETE FROM reads_from WHERE channelId = ?')
    const addMember = db.prepare(
      'INSERT INTO channel_member (channelId, personId, role, addedAt) SELECT ?, id, ?, 0 FROM person WHERE no = ?',
    )
    const addFrom = db.prepare(
      'INSERT INTO reads_from (channelId, personId, seq) SELECT ?, id, ? FROM person WHERE no = ?',
    )
    return ({ id }, items) => {
      clearMembers.run(id)
      clearFrom.run(id)
      for (const [personNo, role, from] of items) {
        addMember.run(id, role, personNo)
        if (from > 1) addFrom.run(id, from, personNo)
      }
    }
  },
}

/** Sequences of pinned messages. */
const pins: ChannelList<number> = {
  reader(db) {
    const keys = db.prepare('SELECT key FROM pin WHERE key > ? AND key < ? ORDER BY key').pluck()
    return ({ no }) => (keys.all(messageKey(no, 0), messageKey(no + 1, 0)) as number[]).map(seqOf)
  },
  writer(db) {
    const clear = db.prepare('DELETE FROM pin WHERE key > ? AND key < ?')
    const add = db.prepare('INSERT INTO pin (key) VALUES (?)')
    return ({ no }, seqs) => {
      clear.run(messageKey(no, 0), messageKey(no + 1, 0))
      for (const seq of seqs) add.run(messageKey(no, seq))
    }
  },
}

/** In their order on the line. A new one goes last: the previous release ignores it, and sends none. */
export const channelLists = [members, pins] as readonly ChannelList<unknown>[]
