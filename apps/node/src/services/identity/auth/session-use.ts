import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import { wasShownOn } from '../../../state/apply/session-locations.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory, SessionRecord } from '../../../state/directory.ts'
import { isToken } from '../../../state/session-life.ts'

/** How often the use of sessions is written down, and how exactly: they end after days without any. */
const writeEveryMs = 10 * 60_000
const exactToMs = 3600_000
/** Half of the shortest idle limit: a session that has rested for longer may be about to end. */
const restedMs = 12 * 3600_000
/** Sessions in one command. */
const maxSessions = 1000

export interface SessionUseOptions {
  directory: Directory
  proposer: Proposer
  clock: Clock
  logger: Logger
  /** Ids of the sessions that have connections now. */
  open: () => Iterable<string>
}

/** Remembers which sessions are in use, and on which devices they were shown. */
export class SessionUse implements Part {
  readonly name = 'session-use'
  readonly #o: SessionUseOptions
  #used = new Set<string>()
  /** What was told the log a short while ago: SESSION DEVICE, or a session alone. */
  readonly #told = new Set<string>()
  /** By token ID: its last use at this process. The log has it only after the next write. */
  readonly #tokenUse = new Map<string, number>()
  readonly jobs = [
    new Job({ name: 'session-activity', everyMs: writeEveryMs, runsAtStart: true, run: () => this.write() }),
  ]

  constructor(options: SessionUseOptions) {
    this.#o = options
  }

  /**
   * The first use of a token is recorded at once, so that its creator sees that it works. So is the use of a rested session, which
   * could otherwise reach its idle limit while it is connected.
   */
  used(session: SessionRecord): void {
    const { id, usedAt, createdAt } = session
    const { directory, clock, proposer } = this.#o
    this.#used.add(id)
    const isProgram = isToken(directory, session)
    if (isProgram) this.#tokenUse.set(id, clock.now())
    const isDue = isProgram
      ? usedAt === 0
      : session.deviceId === null && clock.now() - Math.max(createdAt, usedAt) > restedMs
    if (!isDue || this.#told.has(id)) return
    this.#told.add(id)
    this.#propose(proposer.propose('session.used', systemActor, { ids: [id] }), 'use of a session')
  }

  /** The last use of a token; null: there was none. Its use at another node is known within `writeEveryMs`. */
  lastUse({ id, usedAt }: SessionRecord): number | null {
    return Math.max(usedAt, Math.floor(this.#tokenUse.get(id) ?? 0)) || null
  }

  /** The session brought a proof of the device's key: it ends with the device. */
  shown(session: SessionRecord, deviceId: string): void {
    const told = `${session.id} ${deviceId}`
    if (wasShownOn(session, deviceId) || this.#told.has(told)) return
    this.#told.add(told)
    const person = this.#o.directory.people.get(session.personId)
    const actor = { id: session.personId, name: person?.name ?? '', remote: session.remote }
    this.#propose(
      this.#o.proposer.propose('session.shown', actor, { id: session.id, device: deviceId }),
      'use of a session on a device',
    )
  }

  async write(): Promise<void> {
    const { directory, clock, open, proposer } = this.#o
    for (const id of open()) this.#used.add(id)
    const before = clock.now() - exactToMs
    const ids = [...this.#used].filter((id) => {
      const session = directory.sessions.get(id)
      if (session === undefined) return false
      // Staff judge by a token's last use whether its source still works.
      return isToken(directory, session) || Math.max(session.createdAt, session.usedAt) < before
    })
    this.#used = new Set(ids)
    this.#told.clear()
    for (const id of this.#tokenUse.keys()) if (!directory.sessions.has(id)) this.#tokenUse.delete(id)
    for (let i = 0; i < ids.length; i += maxSessions)
      await proposer.propose('session.used', systemActor, { ids: ids.slice(i, i + maxSessions) })
    for (const id of ids) this.#used.delete(id)
  }

  /** Without a majority, it is written down the next time. */
  async #propose(proposed: Promise<unknown>, what: string): Promise<void> {
    await proposed.catch((error: Error) => this.#o.logger.debug({ err: error }, `could not record ${what}`))
  }
}
