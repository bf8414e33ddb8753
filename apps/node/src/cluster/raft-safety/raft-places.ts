/**
 * How far every member's Raft log is known to go, this node's own included: kept in node.db, which neither the loss of the etcd
 * folder nor the restore of another member's machine takes back.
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
/** Members that are remembered; those heard of last stay. */
const keptMembers = 16

export const placeSchema = z.object({ memberId: z.string().max(40), index: z.int().min(0) })

/** With the newest entry of the state that the member had applied, and when it said so, ms since 1970. */
const rememberedSchema = placeSchema.extend({ entry: z.int().min(0), at: z.number() })
type Remembered = z.output<typeof rememberedSchema>

const noteSchema = z.object({
  places: z.record(z.string(), rememberedSchema),
  /** Why this node must not take part under its present id; null: it may. */
  loss: z.string().nullable(),
  lossText: optionalNodeText,
  /** Whether the state has to come from another member, since this one joined again. */
  stateless: z.boolean(),
})
type Note = z.output<typeof noteSchema>

const nothing: Note = { places: {}, loss: null, stateless: false }

export class RaftPlaces {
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

  /** Remembers what a member, or this node's own etcd, has on its disk. */
  hear(report: Pick<HeardReport, 'nodeId' | 'memberId' | 'raftIndex' | 'index' | 'heardAt'>): void {
    const { nodeId, memberId, raftIndex, index: entry, heardAt: at } = report
    if (memberId === '' || raftIndex === 0) return
    const known = this.of(nodeId)
    if (known?.memberId === memberId && known.index >= raftIndex) return
    const others = Object.entries(this.#note.places).filter(([id]) => id !== nodeId)
    const places = Object.fromEntries([
      ...others.slice(1 - keptMembers),
      [nodeId, { memberId, index: raftIndex, entry, at }],
    ])
    this.#note = { ...this.#note, places }
    this.#isWritten = false
  }

  /**
   * Writes what was heard, without waiting for the disk: a power cut may take the last half minute of it, the end of the process
   * nothing.
   */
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

  /** From now on, also after a restart, this node does not take part under its present id. */
  lost(loss: Text): void {
    const { message, text } = wording(loss)
    this.#note = { ...this.#note, loss: message, lossText: text }
    this.#write()
  }

  /**
   * This node was given another id, and has neither a log nor a state of it. What it knew of the others may be of a past that
   * they have left out.
   */
  begin(nodeId: string, memberId: string): void {
    const places = { [nodeId]: { memberId, index: 0, entry: 0, at: 0 } }
    this.#note = { places, loss: null, stateless: true }
    this.#write()
  }

  /** The state of another member is in place. */
  hasState(): void {
    if (!this.stateless) return
    this.#note = { ...this.#note, stateless: false }
    this.#write()
  }

  /** This node begins a cluster of its own. */
  forget(): void {
    this.#note = nothing
    this.#write()
  }

  #write(): void {
    this.#values.write(key, this.#note)
    this.#isWritten = true
  }
}

/** How the state of this node enters the log at a start. */
export function adoptsOf(membership: Membership, { stateless }: RaftPlaces): EtcdLogOptions['adopts'] {
  if (stateless) return 'nothing'
  if (membership.forceNew) return 'renamed'
  return membership.initialState === 'new' ? 'founder' : 'member'
}
