import type { Authority } from '../../../data/authority.ts'
import { displacedRows, finishAudit, pendingAudits, pendingPasswords } from '../../../data/displaced-audit.ts'
import { keptFor } from '../../../data/incidents.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { type LostChange, lostAction, reappliedAction } from '../../../state/apply/lost-changes.ts'
import { systemActor } from '../../../state/commands.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { lookHash } from '../../../trust/look-alikes.ts'
import { lostChangesText, type RecordedChange } from './alert-text.ts'
import { changesOf } from './changes-of.ts'

const alertCode = 'changes-lost'
const reportEveryMs = 1000
const alertEveryMs = 60_000
/** A report has many events, which the alert should cover in 1 update. */
const alertDelayMs = 200
/** Commands that wait for the log at the same time. */
const commandsAtOnce = 50

type Core = Pick<Authority, 'folder' | 'db' | 'directory' | 'proposer' | 'alerts' | 'clock' | 'logger'>

/** Applies lost withdrawals of access again, and raises the alert that lists the lost changes (DESIGN.md). */
export class LostChanges implements Part {
  readonly name = 'lost-changes'
  readonly #alert = new Job({
    name: 'lost-change-alert',
    everyMs: alertEveryMs,
    runsAtStart: true,
    run: () => this.#raise(),
  })
  readonly jobs = [
    new Job({
      name: 'lost-change-report',
      everyMs: reportEveryMs,
      runsAtStart: true,
      run: () => this.#report(),
    }),
    this.#alert,
  ]
  readonly committed = {
    audit: (rows: readonly { event: string }[]) => {
      if (rows.some(({ event }) => event.includes('"state.change-'))) this.#alert.wake(alertDelayMs)
    },
  }
  readonly #core: Core
  #pending: string[] = []

  constructor(core: Core) {
    this.#core = core
  }

  /** A single node finishes before it serves anyone. A member has to join its cluster first. */
  async start(): Promise<void> {
    const { folder, logger } = this.#core
    this.#pending = pendingAudits(folder.path)
    if (this.#pending.length === 0 || folder.membership.read() !== null) return
    await this.#report().catch((err: unknown) => logger.warn({ err }, 'lost changes are not recorded yet'))
  }

  async #report(): Promise<void> {
    const { folder, db, directory, proposer } = this.#core
    const node = folder.identity.nodeName
    for (const audit of [...this.#pending]) {
      if (!coreSupports(directory, 'lostChanges')) return
      proposer.admit()
      const changes = await changesOf(displacedRows(audit, db), pendingPasswords(audit))
      for (const change of changes) await this.#addLook(change)
      const propose = (change: LostChange) =>
        proposer.propose('state.lostChange', systemActor, { node, change })
      for (let from = 0; from < changes.length; from += commandsAtOnce)
        await Promise.all(changes.slice(from, from + commandsAtOnce).map(propose))
      await finishAudit(audit)
      this.#pending.shift()
    }
  }

  /** An erasure reserves the names that look like the person's, which the state machine cannot compute. */
  async #addLook({ target, withdrawals }: LostChange): Promise<void> {
    const name = this.#core.directory.people.get(target)?.name
    for (const each of withdrawals) if (each.kind === 'erasure' && name) each.look = await lookHash(name)
  }

  /** Every core node derives the alert from the audit log, so it outlives the node that knew of the changes. */
  #raise(): void {
    const { db, directory, clock, alerts } = this.#core
    const changes = db
      .prepare<[string, string, number], string>(
        'SELECT event FROM audit_event WHERE action IN (?, ?) AND +at > ? ORDER BY seq',
      )
      .pluck()
      .all(reappliedAction, lostAction, clock.now() - keptFor.week)
      .map((event) => JSON.parse(event) as RecordedChange)
    if (changes.length === 0) alerts.clear(alertCode)
    else alerts.raise('alert', alertCode, lostChangesText(changes, directory))
  }
}
