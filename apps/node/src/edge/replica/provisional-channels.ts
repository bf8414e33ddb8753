/** Direct channels that an edge node opens during an outage. See services/messaging/channels/DESIGN.md. */
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { DirectPayload } from '../../state/apply/channels.ts'
import { directKeyOf } from '../../state/direct-pairs.ts'
import type { Effect } from '../../state/effects.ts'
import { maxChannelNo } from '../../state/keys.ts'
import type { StateFrame } from '../link/protocol.ts'
import type { Outbox, QueuedCount } from '../outbox/outbox.ts'

/** A channel without queued messages is removed when the link returns after this age. */
const unusedMs = 86_400_000

interface ProvisionalRow extends Row<'channel', 'id' | 'no' | 'createdAt'> {
  directKey: string
}
const selectRow = 'SELECT id, no, directKey, createdAt FROM channel'

export class ProvisionalChannels {
  readonly #db: Database.Database
  readonly #outbox: Pick<Outbox, 'counts' | 'renumber'>
  readonly #open: Set<ProvisionalRow>
  /** The core's numbers by provisional number, for writes that the main thread accepted just before the replacement. */
  readonly #replaced = new Map<number, number>()
  #lastNo: number

  constructor(db: Database.Database, outbox: Pick<Outbox, 'counts' | 'renumber'>) {
    this.#db = db
    this.#outbox = outbox
    this.#open = new Set(db.prepare<[number], ProvisionalRow>(`${selectRow} WHERE no > ?`).all(maxChannelNo))
    const used = [...[...this.#open].map(({ no }) => no), ...outbox.counts().map(([, no]) => no)]
    this.#lastNo = used.reduce((a, b) => Math.max(a, b), maxChannelNo)
  }

  /** The number that a channel has in the replica now. */
  numberOf(channelNo: number): number {
    return this.#replaced.get(channelNo) ?? channelNo
  }

  /** Returns the id of the pair's channel, and adds a provisional one if the replica has none. */
  open({ id, people, retentionDays }: DirectPayload, at: number): string {
    const db = this.#db
    const directKey = directKeyOf(...people)
    const known = this.#find(directKey)
    // A channel without members was lost in a restore of the core.
    if (known && db.prepare('SELECT 1 FROM channel_member WHERE channelId = ?').get(known.id)) return known.id
    const row = { id, no: ++this.#lastNo, directKey, createdAt: at }
    db.transaction(() => {
      if (known) this.#delete(known)
      db.prepare(
        `INSERT INTO channel (id, no, kind, topic, directKey, retentionDays, createdBy, createdAt)
         VALUES (@id, @no, 'direct', '', @directKey, @retentionDays, @createdBy, @createdAt)`,
      ).run({ ...row, retentionDays, createdBy: people[0] })
      const add =
        "INSERT OR IGNORE INTO channel_member (channelId, personId, role, addedAt) VALUES (?, ?, 'member', ?)"
      for (const person of people) db.prepare(add).run(id, person, at)
    })()
    this.#open.add(row)
    return id
  }

  /**
   * Call after the replica has stored these frames. Moves queued writes to the channels that have arrived from the core.
   * @returns `requeued` has the changes to the outbox's counts
   */
  reconcile(frames: readonly StateFrame[]): { effects: Effect[]; requeued: QueuedCount[] } {
    const effects: Effect[] = []
    const requeued: QueuedCount[] = []
    let queued: Set<number> | undefined
    const linkUpAt = frames.find(({ live }) => live)?.at
    const hasChannels = frames.some(({ records }) => records?.some(([kind]) => kind === 'channel'))
    for (const row of hasChannels || linkUpAt !== undefined ? this.#open : []) {
      const { id, no } = row
      const current = this.#find(row.directKey)
      if (current && current.no !== no) {
        this.#replaced.set(no, current.no)
        for (const personNo of this.#outbox.renumber(no, current.no))
          requeued.push([personNo, current.no, 1], [personNo, no, -1])
      } else {
        if (linkUpAt === undefined || linkUpAt - row.createdAt < unusedMs) continue
        queued ??= new Set(this.#outbox.counts().map(([, channelNo]) => channelNo))
        if (queued.has(no)) continue
        this.#delete(row)
        effects.push({ e: 'changed', kind: 'channel', id })
      }
      this.#open.delete(row)
      effects.push({ e: 'provisionalEnded', id, channelNo: no })
    }
    return { effects, requeued }
  }

  #find(directKey: string): ProvisionalRow | undefined {
    return this.#db.prepare<[string], ProvisionalRow>(`${selectRow} WHERE directKey = ?`).get(directKey)
  }

  #delete({ id }: ProvisionalRow): void {
    this.#db.prepare('DELETE FROM channel WHERE id = ?').run(id)
    this.#db.prepare('DELETE FROM channel_member WHERE channelId = ?').run(id)
  }
}
