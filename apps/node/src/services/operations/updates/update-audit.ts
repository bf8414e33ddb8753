import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Proposer } from '../../../log/proposer.ts'
import { UpdateJournal, type UpdateState } from '../../../machine/update/update-state.ts'
import { atomicWriteFile } from '../../../platform/files.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { systemActor } from '../../../state/commands.ts'

/** Updates are made while the node is away, or by root beside it; it looks for them at this interval. */
const lookEveryMs = 10_000
const markFile = 'updates-audited'

/**
 * Brings what happened to updates into the audit log. The units of the appliance write a history; each of its entries
 * becomes one event. A crash between the event and the note of it repeats an event, and loses none.
 */
export class UpdateAudit {
  readonly #journal: UpdateJournal
  readonly #mark: string
  readonly #options: { proposer: Proposer; isSetUp: () => boolean }
  readonly jobs = [
    new Job({ name: 'update-audit', everyMs: lookEveryMs, runsAtStart: true, run: () => this.look() }),
  ]

  /** @param folders.update folder of the history; @param folders.node the node's data folder */
  constructor(
    folders: { update: string; node: string },
    options: { proposer: Proposer; isSetUp: () => boolean },
  ) {
    this.#journal = new UpdateJournal(folders.update)
    this.#mark = join(folders.node, markFile)
    this.#options = options
  }

  /** Audits what is new. */
  async look(): Promise<void> {
    if (!this.#options.isSetUp()) return
    // What a version on trial writes is lost when it is rolled back; the history keeps it until that is known.
    if (this.#journal.current()?.phase === 'trial') return
    const after = existsSync(this.#mark) ? Number(readFileSync(this.#mark, 'utf8')) : 0
    for (const state of this.#journal.history().filter((each) => each.at > after)) {
      await this.#audit(state)
      await atomicWriteFile(this.#mark, `${state.at}\n`)
    }
  }

  async #audit({ phase, from, to, by, reason, at, id }: UpdateState): Promise<void> {
    const detail = { from, to, by, at, bundle: id.slice(0, 16), ...(reason === null ? {} : { reason }) }
    await this.#options.proposer.propose('audit.used', systemActor, { action: `update.${phase}`, detail })
  }
}
