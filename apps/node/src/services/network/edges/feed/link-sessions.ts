import { type ReplicaPosition, unrecordedMark } from '../../../../edge/link/protocol.ts'
import { columnsOf } from '../../../../edge/link/replicated-tables.ts'
import { wasShownOn } from '../../../../state/apply/session-locations.ts'
import type { Directory, SessionRecord } from '../../../../state/directory.ts'

/** The sessions that 1 link replicates. */
export class LinkSessions {
  /** IDs of the sessions that a gateway first used without a quorum. */
  readonly unrecorded = new Set<string>()
  readonly #edgeId: string

  constructor(edgeId: string) {
    this.#edgeId = edgeId
  }

  /** The token hash proves a session's use, as in a `show` frame. */
  begin({ unrecorded = [] }: ReplicaPosition, { edges, sessionsByHash }: Directory): void {
    if (!edges.get(this.#edgeId)?.isGateway) return
    for (const { id } of unrecorded.flatMap((hash) => sessionsByHash.get(hash) ?? [])) this.unrecorded.add(id)
  }

  has(session: SessionRecord): boolean {
    return wasShownOn(session, this.#edgeId) || this.unrecorded.has(session.id)
  }

  /** Marks the record of an unrecorded session. Without its own ID there, a gateway would end it as an offline session. */
  mark(id: string, values: unknown[]): void {
    if (!this.unrecorded.has(id)) return
    const column = columnsOf('session').indexOf('shownOn')
    const shownOn = String(values[column])
    if (!wasShownOn({ shownOn }, this.#edgeId))
      values[column] = `${shownOn}${this.#edgeId} ${unrecordedMark} `
  }
}
