import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Settle } from '../../log/log.ts'
import type { Clock } from '../../platform/clock.ts'
import type { ThreadCalls } from '../../platform/thread-calls.ts'
import type { SessionPayload } from '../../state/apply/session-payload.ts'
import type { Effect } from '../../state/effects.ts'
import type { EdgeThreadCalls } from '../edge-thread-calls.ts'
import { type Answer, type EdgeFrame, isRefusal } from '../link/protocol.ts'

export interface OfflineSessionsOptions {
  store: Pick<ThreadCalls<EdgeThreadCalls>, 'ask'>
  clock: Clock
  /** How the line to home is, and since when. */
  line: () => { isLive: boolean; since: number | null }
  tell: (effects: Effect[], at: number) => void
  /** Null: the line was cut before home has answered. */
  ask: (frame: (n: number) => EdgeFrame) => Promise<Answer | null>
}

/**
 * Signing in and out at a site while its line is cut. Sessions that it opens by itself are good there alone, and until the line is back; of
 * others home hears then that they have ended.
 */
export class OfflineSessions {
  readonly #o: OfflineSessionsOptions
  readonly #ids = new Set<string>()

  constructor(options: OfflineSessionsOptions) {
    this.#o = options
  }

  begin(ids: readonly string[]): void {
    for (const id of ids) this.#ids.add(id)
  }

  has(id: string): boolean {
    return this.#ids.has(id)
  }

  async open(session: SessionPayload, settle: Settle): Promise<void> {
    const { store, clock, tell } = this.#o
    const now = clock.now()
    const until = this.#until
    try {
      const isOpen =
        now < until &&
        (await store.ask('openSession', {
          session: { ...session, expiresAt: Math.min(session.expiresAt, until) },
          at: now,
        }))
      if (!isOpen) throw notHere()
      this.#ids.add(session.id)
      tell([{ e: 'changed', kind: 'session', id: session.id }], now)
      settle(null, null, now)
    } catch (error) {
      settle(error as HoldfastError, null, now)
    }
  }

  /** Somebody signs out. */
  async close(id: string, settle: Settle): Promise<void> {
    const { store, clock, tell } = this.#o
    const now = clock.now()
    try {
      await store.ask('endSession', id)
      tell([{ e: 'changed', kind: 'session', id }], now)
      settle(null, null, now)
    } catch (error) {
      settle(error as HoldfastError, null, now)
    }
  }

  /** Home ends the sessions of who has signed out here, once it has what they wrote: until then they speak for it. */
  async tellEnded(putOff: number[]): Promise<void> {
    const { store, ask } = this.#o
    for (const tokenHash of await store.ask('toEnd', putOff).catch(() => [])) {
      const answer = await ask((n) => ({ t: 'end', n, tokenHash }))
      // Later, then.
      if (answer === null || isRefusal(answer)) return
      await store.ask('hasEnded', tokenHash).catch(() => {})
    }
  }

  /** The line is back. */
  async end(): Promise<void> {
    const { store, clock, tell } = this.#o
    const ended = await store.ask('endOwnSessions', null).catch(() => [])
    this.#ids.clear()
    const effects = ended.map((id): Effect => ({ e: 'changed', kind: 'session', id }))
    if (effects.length > 0) tell(effects, clock.now())
  }

  /** Home may have revoked much since the line was cut. */
  forgetPasswords(): void {
    const { store, clock, line } = this.#o
    const isOver = !line().isLive && clock.now() > this.#until
    if (isOver) void store.ask('forgetPasswords', null).catch(() => {})
  }

  /** Until when members can sign in. */
  get #until(): number {
    return (this.#o.line().since ?? 0) + limits.siteSignInMs
  }
}

const notHere = () =>
  new HoldfastError(
    'no-quorum',
    "This site's link to the core is down. Until it is back, you can sign in here only on an approved device that you have used here before.",
  )
