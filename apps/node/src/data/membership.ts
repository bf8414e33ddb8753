/** How this node takes part in a cluster; kept in node.db, so that it is known before the log can be read. */

import { randomBytes } from 'node:crypto'
import type { NodeDbRow } from '@holdfast/db'
import type Database from 'better-sqlite3'
import * as z from 'zod'

export const peerSchema = z.object({
  nodeId: z.string(),
  name: z.string(),
  address: z.string(),
  httpsPort: z.number(),
  peerPort: z.number(),
  /** SHA-256 of its public key, hex; null: it has not told one yet. */
  peerKey: z.string().nullable().default(null),
})
export type KnownPeer = z.output<typeof peerSchema>

export interface Membership extends Omit<Row, 'id' | 'forceNew' | 'peers'> {
  /** COUNT-RANDOM; the count grows with each recovery from lost quorum. */
  generation: string
  forceNew: boolean
  peers: KnownPeer[]
}

type Row = NodeDbRow<'membership'> & { initialState: 'new' | 'existing' }

/** A generation after `previous`, or the first one. */
export function nextGeneration(previous: string | null): string {
  const count = previous === null ? 1 : generationCount(previous) + 1
  return `${count}-${randomBytes(6).toString('hex')}`
}

/** How many recoveries led to a generation, plus one. */
export function generationCount(generation: string): number {
  return Number.parseInt(generation, 10) || 0
}

export class MembershipFile {
  private readonly db: Database.Database

  constructor(db: Database.Database) {
    this.db = db
  }

  /** Null on a single node. */
  read(): Membership | null {
    const row = this.db.prepare('SELECT * FROM membership WHERE id = 1').get() as Row | undefined
    if (row === undefined) return null
    const peers = z.array(peerSchema).safeParse(JSON.parse(row.peers))
    const { generation, address, initialCluster, initialState, fencedBecause, joinedAt } = row
    return {
      generation,
      address,
      initialCluster,
      initialState,
      forceNew: row.forceNew === 1,
      peers: peers.success ? peers.data : [],
      fencedBecause,
      joinedAt,
    }
  }

  write(m: Membership): void {
    this.db
      .prepare(
        `INSERT INTO membership (id, generation, address, initialCluster, initialState, forceNew, peers, fencedBecause, joinedAt)
         VALUES (1, @generation, @address, @initialCluster, @initialState, @forceNew, @peers, @fencedBecause, @joinedAt)
         ON CONFLICT (id) DO UPDATE SET generation = excluded.generation, address = excluded.address,
           initialCluster = excluded.initialCluster, initialState = excluded.initialState, forceNew = excluded.forceNew,
           peers = excluded.peers, fencedBecause = excluded.fencedBecause, joinedAt = excluded.joinedAt`,
      )
      .run({ ...m, forceNew: m.forceNew ? 1 : 0, peers: JSON.stringify(m.peers) })
  }

  /**
   * A run of this generation has become writable, so etcd needs no forced start again. A recovery that was decided since is of a later
   * generation, and still does.
   */
  tookPart(generation: string): void {
    const current = this.read()
    if (current?.forceNew && current.generation === generation) this.write({ ...current, forceNew: false })
  }

  update(change: Partial<Membership>): void {
    const current = this.read()
    if (current !== null) this.write({ ...current, ...change })
  }
}
