import type { Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Answer, TerminalConfirm, TerminalsApi } from '@holdfast/api/contract/terminals'
import type { Clock } from '../../../platform/clock.ts'
import { randomToken } from '../../../platform/random.ts'
import { groupCode, normaliseCode, randomCode } from '../../../trust/crockford.ts'
import { addressKey, RateLimiter } from '../../../trust/rate-limit.ts'
import { hashToken } from '../../../trust/tokens.ts'
import type { FactorsService } from './factors.ts'

/** 40 bits, valid for minutes, and useful only to someone who can sign in. */
const codeCharacters = 8
const requestMs = 10 * 60_000
/** Open requests of a facility; the oldest gives way. */
const maxRequests = 1000
/** New requests, and codes typed, of one address. */
const perAddress = { burst: 20, perSecond: 1 / 10, maxKeys: 10_000 }

interface Request {
  /** Hash of what the terminal keeps. */
  secret: string
  userAgent: string
  remote: string
  /** Monotonic. */
  at: number
  answer: ReturnType<TerminalsApi['answer']>
}

export interface TerminalsOptions {
  clock: Clock
  factors: Pick<FactorsService, 'ownerOf' | 'prove' | 'ticketFor'>
  /** The best name under which browsers reach this node from an address. */
  host: (remote: string, hostHeader?: string) => string
}

/** Requests of terminals for a passkey or single sign-on in a browser. They are in the memory of the node that was asked. */
export class Terminals implements TerminalsApi {
  readonly #o: TerminalsOptions
  readonly #tries: RateLimiter
  /** By code, the oldest first. */
  readonly #requests = new Map<string, Request>()

  constructor(options: TerminalsOptions) {
    this.#o = options
    this.#tries = new RateLimiter(perAddress, options.clock)
  }

  /** @throws HoldfastError `rate-limited` */
  ask({ remote, userAgent, host: hostHeader }: Origin): ReturnType<TerminalsApi['ask']> {
    this.#admit(remote)
    const { clock, host } = this.#o
    this.#forget()
    const [code, secret] = [randomCode(codeCharacters), randomToken()]
    this.#requests.set(code, {
      secret: hashToken(secret),
      userAgent,
      remote,
      at: clock.monotonic(),
      answer: null,
    })
    return { code, secret, host: host(remote, hostHeader), expiresAt: clock.now() + requestMs }
  }

  /** @throws HoldfastError `wrong-code`, `rate-limited` */
  about({ code }: { code: string }, { remote }: Origin): ReturnType<TerminalsApi['about']> {
    const request = this.#open(code, remote)
    return { userAgent: request.userAgent, remote: request.remote }
  }

  /** @throws HoldfastError `wrong-code`, `rate-limited`, `wrong-credentials`, `proof-invalid` */
  async confirm({ code, passkey }: TerminalConfirm, origin: Origin): Promise<void> {
    const { factors } = this.#o
    const request = this.#open(code, origin.remote)
    const proof = { kind: 'passkey', passkey } as const
    const person = await factors.ownerOf(proof)
    if (person?.status !== 'active' || !(await factors.prove(person, proof, origin)))
      throw new HoldfastError('wrong-credentials', 'This passkey no longer belongs to an active account.')
    request.answer = { ticket: await factors.ticketFor(passkey), name: person.name }
  }

  /** Answers a request with a single sign-on ticket. @throws HoldfastError `wrong-code`, `rate-limited` */
  approve(code: string, answer: Answer, { remote }: Origin): void {
    this.#open(code, remote).answer = answer
  }

  /** @throws HoldfastError `not-found` when it is too late */
  answer({ secret }: { secret: string }): ReturnType<TerminalsApi['answer']> {
    this.#forget()
    const hash = hashToken(secret)
    for (const [code, request] of this.#requests) {
      if (request.secret !== hash) continue
      if (request.answer !== null) this.#requests.delete(code)
      return request.answer
    }
    throw new HoldfastError('not-found', 'The request was not confirmed in time. Start again.')
  }

  #open(typed: string, remote: string): Request {
    this.#admit(remote)
    this.#forget()
    const request = this.#requests.get(groupCode(normaliseCode(typed, codeCharacters) ?? ''))
    if (request === undefined || request.answer !== null)
      throw new HoldfastError('wrong-code', 'No terminal request with this code is pending on this node.')
    return request
  }

  #admit(remote: string): void {
    const key = addressKey(remote)
    if (this.#tries.take(key)) return
    throw new HoldfastError('rate-limited', 'Too many terminal requests from this address.', {
      retryAfterMs: this.#tries.waitMs(key),
    })
  }

  #forget(): void {
    const now = this.#o.clock.monotonic()
    for (const [code, { at }] of this.#requests) {
      if (now - at < requestMs && this.#requests.size < maxRequests) return
      this.#requests.delete(code)
    }
  }
}
