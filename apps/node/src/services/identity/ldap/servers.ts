/** Failover between the servers of a directory. */

import { textOfError } from '@holdfast/api/contract/errors'
import { joinTexts } from '@holdfast/api/contract/node-text'
import type { Timeouts } from './connection.ts'
import { LdapError, ldapError } from './ldap-error.ts'
import type { LdapSession, SessionOptions } from './session.ts'

/** Short, because a user waits for up to 3 servers before the cached password is tried. */
export const signInTimeouts: Timeouts = { connectMs: 3000, requestMs: 5000 }
export const readTimeouts: Timeouts = { connectMs: 5000, requestMs: 30_000 }
const avoidFailedMs = 60_000
const skipSilentMs = 15_000

export class LdapServers {
  /** When each URL last failed. */
  readonly #failedAt = new Map<string, number>()
  /** The last time that no server answered and at least one timed out. */
  #outage: { at: number; urls: string; error: LdapError } | null = null

  /**
   * Like `ask`, but fails at once for 15 s after a timeout. Sign-ins from one address take turns, so each would otherwise
   * add its own timeout to the wait of all others.
   */
  async askUnlessSilent<T>(options: SessionOptions, work: (session: LdapSession) => Promise<T>): Promise<T> {
    const { clock, config } = options
    const outage = this.#outage
    if (outage?.urls === config.urls.join(' ') && Math.abs(clock.now() - outage.at) < skipSilentMs)
      throw outage.error
    return await this.ask(options, work)
  }

  /**
   * Runs the work on one server after another until it succeeds. Servers that failed recently come last.
   * @throws LdapError with the first server's code and all messages
   */
  async ask<T>(options: SessionOptions, work: (session: LdapSession) => Promise<T>): Promise<T> {
    const { LdapSession } = await import('./session.ts')
    const { clock, config } = options
    for (const [url, at] of this.#failedAt)
      if (Math.abs(clock.now() - at) > avoidFailedMs) this.#failedAt.delete(url)
    const rank = (url: string) => Number(this.#failedAt.has(url))
    const errors: LdapError[] = []
    for (const url of config.urls.toSorted((a, b) => rank(a) - rank(b))) {
      using session = new LdapSession(url, options)
      try {
        await session.open()
        this.#failedAt.delete(url)
        return await work(session)
      } catch (error) {
        if (!(error instanceof LdapError)) throw error
        this.#failedAt.set(url, clock.now())
        errors.push(error)
      }
    }
    const texts = new Map(errors.map((error) => [error.message, textOfError(error)]))
    const error = ldapError(errors[0]?.problem.code ?? 'unreachable', joinTexts([...texts.values()]))
    if (errors.some(({ problem }) => problem.code === 'timeout'))
      this.#outage = { at: clock.now(), urls: config.urls.join(' '), error }
    throw error
  }
}
