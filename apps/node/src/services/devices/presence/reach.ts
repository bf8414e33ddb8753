/** The one definition of "reachable": a person has a connection that can sound an alarm now. */
import { type UnreachableReason, unreachableReasons } from '@holdfast/api/contract/reach'
import type { Clock } from '../../../platform/clock.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import { isServedAt } from '../../../state/edge-scope.ts'
import { edgeOf, type ReportedConnection } from './connection-views.ts'

/** Why this connection cannot sound an alarm of the channel now; null: it can. */
export function obstacleOf(
  directory: Directory,
  connection: ReportedConnection,
  channel?: ChannelRecord,
): UnreachableReason | null {
  if (connection.silent) return connection.silent
  if (connection.isolated) return 'no-quorum'
  const edge = edgeOf(directory, connection)
  if (edge === undefined || channel === undefined || isServedAt(directory, edge, channel)) return null
  return connection.pager ? null : 'not-replicated'
}

/** Why none of these connections can sound; null: one can. */
export function commonObstacle(obstacles: readonly (UnreachableReason | null)[]): UnreachableReason | null {
  if (obstacles.includes(null)) return null
  return unreachableReasons.find((reason) => obstacles.includes(reason)) ?? 'not-connected'
}

/** Remembers when each person last lost a connection that could sound. */
export class ReachLosses {
  readonly #clock: Clock
  readonly #counts = new Map<string, number>()
  readonly #lostAt = new Map<string, number>()
  #startedAt: number

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startedAt = clock.monotonic()
  }

  /** A node knows nothing of the time before its start, so everybody counts as lost at that moment. */
  start(): void {
    this.#startedAt = this.#clock.monotonic()
  }

  /** @param count the person's connections that can sound now */
  update(personId: string, count: number): void {
    if (count < (this.#counts.get(personId) ?? 0)) this.#lostAt.set(personId, this.#clock.monotonic())
    if (count > 0) this.#counts.set(personId, count)
    else this.#counts.delete(personId)
  }

  msSinceLoss(personId: string): number {
    return this.#clock.monotonic() - Math.max(this.#startedAt, this.#lostAt.get(personId) ?? -Infinity)
  }
}
