import type { DeviceConnection } from '@holdfast/api/contract/devices'
import type { Database, Statement } from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { ConnectionsPayload } from '../../../state/apply/device-connections.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import type { ObservedConnection } from '../presence/attendance.ts'
import { lastSiteReader } from '../presence/last-sites.ts'
import type { Presence } from '../presence/presence.ts'
import { connectionChanges } from './connection-changes.ts'
import { newestConnections } from './queries.ts'

const batchMs = 2000
/** A command is closed once it has this many rows, or has looked at this many people. */
const batchRows = 500
const batchPeople = 1000
/** Ended connections of one person that wait for a batch; older ones are dropped. */
const maxEnded = 50
/** Time for clients, other members and edge nodes to reconnect after this node starts. */
export const startupGraceMs = 120_000

type Ended = ObservedConnection & { endedAt: number }

interface ConnectionRecorderOptions {
  db: Database
  directory: Directory
  presence: Presence
  proposer: Pick<Proposer, 'propose'>
  clock: Clock
  folder: { identity: { nodeName: string } }
  leads: () => boolean
}

/** On the leader, stores the connections that presence reports from all nodes, in at most 1 command per `batchMs`. */
export class ConnectionRecorder {
  readonly name = 'device-connections'
  readonly #o: ConnectionRecorderOptions
  readonly #newest: Statement<[string, number], DeviceConnection>
  readonly #devicesOf: Statement<[string], { id: string; lastSeenAt: number | null }>
  readonly #storedAsOpen: Statement<[], string>
  readonly #lastSite: (personId: string) => string
  /** People whose connections have changed, with those that ended. */
  readonly #due = new Map<string, Ended[]>()
  /** Comparisons of all connections since this node became leader: one at once, and one after the grace period. */
  #compared: 'none' | 'connected' | 'all' = 'none'
  #startedAt = 0
  readonly jobs = [new Job({ name: 'device-connections', everyMs: batchMs, run: () => this.#write() })]

  constructor(options: ConnectionRecorderOptions) {
    this.#o = options
    const { db, presence } = options
    this.#newest = db.prepare(newestConnections)
    this.#devicesOf = db.prepare('SELECT id, lastSeenAt FROM device WHERE personId = ?')
    this.#storedAsOpen = db
      .prepare<[], string>(
        'SELECT personId FROM device_connection JOIN device ON id = deviceId WHERE endedAt IS NULL',
      )
      .pluck()
    this.#lastSite = lastSiteReader(db)
    presence.observe({
      changed: (personId) => this.#note(personId),
      ended: (personId, connection, endedAt) => this.#note(personId, [{ ...connection, endedAt }]),
    })
  }

  start(): void {
    this.#startedAt = this.#o.clock.monotonic()
  }

  stop(): void {
    // Not awaited, because a shutdown must not wait for a quorum.
    this.#write().catch(() => {})
  }

  #note(personId: string, ended: readonly Ended[] = []): void {
    const all = [...(this.#due.get(personId) ?? []), ...ended]
    this.#due.set(personId, all.sort((a, b) => a.endedAt - b.endedAt).slice(-maxEnded))
  }

  async #write(): Promise<void> {
    const { presence, proposer, clock, leads } = this.#o
    if (!leads()) {
      this.#due.clear()
      this.#compared = 'none'
      return
    }
    const isSettled = clock.monotonic() - this.#startedAt >= startupGraceMs
    if (this.#compared === 'none') for (const personId of presence.connectedPeople()) this.#note(personId)
    if (this.#compared !== 'all' && isSettled)
      for (const personId of this.#storedAsOpen.all()) this.#note(personId)
    this.#compared = isSettled ? 'all' : 'connected'

    const batch: ConnectionsPayload = { connections: [], sites: [] }
    const taken = new Map<string, Ended[]>()
    for (const [personId, ended] of this.#due) {
      if (taken.size >= batchPeople || batch.connections.length >= batchRows) break
      this.#due.delete(personId)
      taken.set(personId, ended)
      this.#collect(batch, personId, ended, isSettled)
    }
    if (batch.connections.length === 0 && batch.sites.length === 0) return
    try {
      await proposer.propose('device.recordConnections', systemActor, batch)
    } catch (error) {
      for (const [personId, ended] of taken) this.#note(personId, ended)
      throw error
    }
  }

  #collect(batch: ConnectionsPayload, personId: string, ended: readonly Ended[], isSettled: boolean): void {
    const now = this.#o.clock.now()
    const open = this.#o.presence.connectionsOf(personId)
    const site = (open.at(-1) ?? ended.at(-1))?.site
    if (site !== undefined && site !== this.#lastSite(personId)) batch.sites.push({ personId, site })
    for (const { id, lastSeenAt } of this.#devicesOf.all(personId)) {
      const rowsOf = (connections: readonly (ObservedConnection | Ended)[]) =>
        connections.filter(({ deviceId }) => deviceId === id).map((each) => this.#row(each, now))
      const seen = { open: rowsOf(open)[0], ended: rowsOf(ended) }
      // It may be connected to a node that has not reported yet.
      if (!isSettled && seen.open === undefined && seen.ended.length === 0) continue
      for (const row of connectionChanges({ ...seen, stored: this.#newest.get(id, 1), lastSeenAt, now }))
        batch.connections.push({ deviceId: id, ...row })
    }
  }

  #row(connection: ObservedConnection | Ended, now: number): DeviceConnection {
    const { since, address, node, site, client } = connection
    const endedAt = 'endedAt' in connection ? Math.round(connection.endedAt) : null
    // `since` comes from another node's clock.
    const startedAt = Math.round(Math.max(0, Math.min(since, endedAt ?? now)))
    return { startedAt, endedAt, address, node: node ?? this.#o.folder.identity.nodeName, site, client }
  }
}
