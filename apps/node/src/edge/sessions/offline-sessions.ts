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
  link: () => { isLive: boolean; since: number | null }
  tell: (effects: Effect[], at: number) => void
  /** Null: the link went down before the core answered. */
  ask: (frame: (n: number) => EdgeFrame) => Promise<Answer | null>
}

/** Sign-in and sign-out during an outage. An offline session is valid only at this site, until the link returns or the lease ends. */
export class OfflineSessions {
  readonly #o: OfflineSessionsOptions
  readonly #ids = new Set<string>()

  constructor(options: OfflineSessionsOptions) {
    this.#o = options
  }

  async load(): Promise<void> {
    for (const id of await this.#o.store.ask('offlineSessions', null)) this.#ids.add(id)
  }

  /** Caches the hash of a password that the core has accepted. */
  async cachePassword(password: { personId: string; hash: string }): Promise<void> {
    await this.#o.store.ask('cachePassword', password)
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

  /** A sign-out follows its user's queued writes, which need the session. */
  async forwardSignOuts(putOff: number[]): Promise<void> {
    const { store, ask } = this.#o
    for (const tokenHash of await store.ask('toEnd', putOff).catch(() => [])) {
      const answer = await ask((n) => ({ t: 'end', n, tokenHash }))
      if (answer === null || isRefusal(answer)) return
      await store.ask('hasEnded', tokenHash).catch(() => {})
    }
  }

  async endAll(): Promise<void> {
    const { store, clock, tell } = this.#o
    const ended = await store.ask('endOfflineSessions', null).catch(() => [])
    this.#ids.clear()
    const effects = ended.map((id): Effect => ({ e: 'changed', kind: 'session', id }))
    if (effects.length > 0) tell(effects, clock.now())
  }

  /** After the lease, too many accounts may have been revoked at the core. */
  expirePasswords(): void {
    const { store, clock, link } = this.#o
    const isOver = !link().isLive && clock.now() > this.#until
    if (isOver) void store.ask('forgetPasswords', null).catch(() => {})
  }

  /** Until when members can sign in. */
  get #until(): number {
    return (this.#o.link().since ?? 0) + limits.siteSignInMs
  }
}

const notHere = () =>
  new HoldfastError(
    'no-quorum',
    "This site's link to the core is down. Until it is back, you can sign in here only on an approved device that you have used here before.",
  )
