import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Clock } from '../../platform/clock.ts'
import type { ThreadCalls } from '../../platform/thread-calls.ts'
import type { EdgeThreadCalls } from '../edge-thread-calls.ts'

/** The state of an edge node's link, as clients and operators see it. */
export interface LinkState {
  isLive: boolean
  /** Time of the last change, in ms since 1970; null before the initial sync. */
  since: number | null
  url: string
  /** Number of queued entries. */
  waiting: number
  /** The reason why the core rejects this edge node, which is then read-only. */
  refused: Text | null
  signInUntil: number
}

type Store = Pick<ThreadCalls<EdgeThreadCalls>, 'ask'>

/** Tracks whether the link is up, and whether the core accepts this edge node. */
export class LinkStatus {
  readonly #store: Store
  readonly #clock: Clock
  #isLive = false
  #since: number | null = null
  #refused: Text | null = null
  #connectionNo = 0

  constructor(store: Store, clock: Clock) {
    this.#store = store
    this.#clock = clock
  }

  readonly isLive = (): boolean => this.#isLive

  get since(): number | null {
    return this.#since
  }

  get refused(): Text | null {
    return this.#refused
  }

  /** Returns a check that is true until the current connection closes. */
  watchConnection(): () => boolean {
    const connectionNo = this.#connectionNo
    return () => connectionNo === this.#connectionNo
  }

  load(syncedAt: number, refused: string | null): void {
    this.#since = syncedAt === 0 ? null : syncedAt
    this.#refused = refused
  }

  up(): void {
    this.#isLive = true
    this.#since = this.#clock.now()
    this.#setRefused(null)
  }

  down(): void {
    if (this.#isLive) this.#since = this.#clock.now()
    this.#isLive = false
    this.#connectionNo += 1
  }

  /** Returns whether the reason is new. */
  refuse(reason: string): boolean {
    return this.#setRefused(
      msg`The core no longer accepts messages from this site: ${reason}. Use another node; an administrator can send the queued messages to the core by courier.`,
    )
  }

  /** The rejection is stored, because the core may be unreachable after a restart. */
  #setRefused(refused: NodeText | null): boolean {
    const english = refused && inEnglish(refused)
    const isNew = english !== (this.#refused && inEnglish(this.#refused))
    this.#refused = refused
    if (!isNew) return false
    void this.#store.ask('refuse', english).catch(() => {})
    return true
  }
}
