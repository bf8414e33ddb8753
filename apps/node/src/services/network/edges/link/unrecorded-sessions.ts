import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Proposer } from '../../../../log/proposer.ts'
import { wasShownOn } from '../../../../state/apply/session-locations.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { Directory } from '../../../../state/directory.ts'
import { isForNow } from '../inbound/forwarded-writes.ts'

/** The sessions that gateways received while the log could not record it. Marking a gateway as lost ends only recorded sessions. */
export class UnrecordedSessions {
  readonly #o: { directory: Directory; proposer: Pick<Proposer, 'propose'> }
  /** At most 1 item per gateway and existing session. */
  readonly #due = new Map<string, { edge: string; session: string }>()

  constructor(options: { directory: Directory; proposer: Pick<Proposer, 'propose'> }) {
    this.#o = options
  }

  add(edge: string, session: string): void {
    this.#due.set(`${edge} ${session}`, { edge, session })
  }

  /** @throws HoldfastError while the log is read-only */
  async record(): Promise<void> {
    const { directory, proposer } = this.#o
    for (const [key, use] of this.#due) {
      const session = directory.sessions.get(use.session)
      if (session !== undefined && !wasShownOn(session, use.edge))
        await proposer.propose('edge.shown', systemActor, use).catch((error) => {
          if (!(error instanceof HoldfastError) || isForNow(error)) throw error
        })
      this.#due.delete(key)
    }
  }
}
