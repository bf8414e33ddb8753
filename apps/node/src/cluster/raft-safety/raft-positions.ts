/**
 * Tracks the furthest known position of every member's Raft log, including this node's. The positions are stored in node.db, so they
 * survive both the loss of the etcd folder and the rollback of another member's machine.
 */

import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import type { Text } from '@holdfast/api/contract/text-fields'
import type Database from 'better-sqlite3'
import * as z from 'zod'
import type { Membership } from '../../data/membership.ts'
import { NodeValues } from '../../data/node-values.ts'
import type { EtcdLogOptions } from '../../log/etcd/etcd-log-options.ts'
import type { HeardReport } from '../../log/etcd/node-reports.ts'
import type { Clock } from '../../platform/clock.ts'
import { wording } from '../../platform/texts.ts'

/** Row of node_setting. */
const key = 'cluster.raft'
/** The number of members tracked. Those that reported most recently are kept. */
const keptMembers = 16

export const positionSchema = z.object({ memberId: z.string().max(40), index: z.int().min(0) })

/** Adds the last entry that the member had applied, and the time of its report in ms since 1970. */
const rememberedSchema = positionSchema.extend({ entry: z.int().min(0), at: z.number() })
type Remembered = z.output<typeof rememberedSchema>

const noteSchema = z.object({
  places: z.record(z.string(), rememberedSchema),
  /** Why this node must not participate under its current member id. Null if it may. */
  loss: z.string().nullable(),
  lossText: optionalNodeText,
  /** Whether this node has rejoined, and still needs a snapshot from another member. */
  stateless: z.boolean(),
})
type Note = z.output<typeof noteSchema>

const nothing: Note = { places: {}, loss: null, stateless: false }

export class RaftPositions {
  readonly #db: Database.Database
  readonly #values: NodeValues
  #note: Note
  #isWritten = true

  constructor(db: Database.Database, clock: Pick<Clock, 'now'>) {
    this.#db = db
    this.#values = new NodeValues(db, clock)
    this.#note = noteSchema.safeParse(this.#values.read(key)?.value).data ?? nothing
  }

  get loss(): Text | null {
    const { loss, lossText } = this.#note
    return loss && (lossText ?? loss)
  }

  get stateless(): boolean {
    return this.#note.stateless
  }

  of(nodeId: string): Remembered | null {
    return this.#note.places[nodeId] ?? null
  }

  /** Records the position that a member, or this node's own etcd, has stored on disk. */
  hear(report: Pick<HeardReport, 'nodeId' | 'memberId' | 'raftIndex' | 'index' | 'heardAt'>): void {
    const { nodeId, memberId, raftIndex, index: entry, heardAt: at } = report
    if (memberId === '' || raftIndex === 0) return
    const known = this.of(nodeId)
    if (known?.memberId === memberId && known.index >= raftIndex) return
    const others = Object.entries(this.#note.places).filter(([id]) => id !== nodeId)
    const positions = Object.fromEntries([
      ...others.slice(1 - keptMembers),
      [nodeId, { memberId, index: raftIndex, entry, at }],
    ])
    this.#note = { ...this.#note, places: positions }
    this.#isWritten = false
  }

  /** Writes the positions without waiting for fsync. A power failure may lose the last 30 s of them; a process crash loses nothing. */
  keep(): void {
    if (this.#isWritten) return
    this.#db.pragma('synchronous = NORMAL')
    try {
      this.#values.note(key, this.#note)
      this.#isWritten = true
    } finally {
      this.#db.pragma('synchronous = FULL')
    }
  }

  /** Durably records that this node must not participate under its current member id. */
  lost(loss: Text): void {
    const { message, text } = wording(loss)
    this.#note = { ...this.#note, loss: message, lossText: text }
    this.#write()
  }

  /**
   * Records this node's new member id, for which it has neither a log nor a state yet. The other members' positions are dropped,
   * because they may refer to entries that the cluster has discarded.
   */
  begin(nodeId: string, memberId: string): void {
    const positions = { [nodeId]: { memberId, index: 0, entry: 0, at: 0 } }
    this.#note = { places: positions, loss: null, stateless: true }
    this.#write()
  }

  /** Records that a snapshot from another member has been installed. */
  hasState(): void {
    if (!this.stateless) return
    this.#note = { ...this.#note, stateless: false }
    this.#write()
  }

  /** Clears all positions, because this node is starting a new cluster. */
  forget(): void {
    this.#note = nothing
    this.#write()
  }

  #write(): void {
    this.#values.write(key, this.#note)
    this.#isWritten = true
  }
}

/** Determines how the log engine adopts this node's existing state at startup. */
export function adoptsOf(membership: Membership, { stateless }: RaftPositions): EtcdLogOptions['adopts'] {
  if (stateless) return 'nothing'
  if (membership.forceNew) return 'renamed'
  return membership.initialState === 'new' ? 'founder' : 'member'
}
