/**
 * Whose budget a request uses: that of the person whose session it brings, otherwise that of its address. Loopback has
 * none: a proxy on this machine speaks for everybody.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { type ShareName, shares } from '@holdfast/api/contract/budgets'
import type { Caller } from '@holdfast/api/contract/calls'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import type { Clock } from '../../platform/clock.ts'
import { isLoopback } from '../../platform/networks.ts'
import { type Budgets, everybody } from '../../services/messaging/budgets/budgets.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { whenOver } from '../server/answers.ts'
import { clientAddress } from '../server/client-address.ts'
import { Exchanges } from '../server/exchanges.ts'
import { httpBounds } from './bounds.ts'
import { countForPerson } from './open-connections.ts'
import { whenReceived } from './unread-bodies.ts'

/** An answer's bytes that count as one more call. */
const callBytes = 16 * 1024

export interface AdmissionOptions {
  budgets: Budgets
  clock: Pick<Clock, 'monotonic'>
  /** False: many people come from one address, such as that of a proxy. */
  countsAddresses: boolean
  /** Multiplies the `handshakes` and `requests` quotas; default 1. */
  addressScale?: number
}

export class Admission {
  readonly exchanges: Exchanges
  readonly #o: AdmissionOptions
  readonly #scale: number

  constructor(options: AdmissionOptions) {
    this.#o = options
    this.#scale = options.addressScale ?? 1
    this.exchanges = new Exchanges(options.clock)
  }

  /** Counts a new connection of an address until what is returned is called; null: it has too many that say nothing. */
  readonly holdSilent = (address: string): (() => void) | null => {
    if (!this.#counts(address)) return ignore
    try {
      return this.#o.budgets.hold('silentConnections', addressKey(address))
    } catch {
      return null
    }
  }

  /** Whether an address may open another connection, of which each costs a TLS handshake. */
  readonly takeConnection = (address: string): boolean => {
    const { budgets } = this.#o
    if (!this.#counts(address)) return true
    const holder = addressKey(address)
    if (budgets.waitMs('handshakes', holder) > 0) {
      budgets.note('handshakes', holder)
      return false
    }
    budgets.spend('handshakes', holder, 1 / this.#scale)
    return true
  }

  /**
   * Takes a request that needs no session.
   * @throws HoldfastError `rate-limited`
   */
  takeOpen(request: IncomingMessage, response: ServerResponse, calls = 1): void {
    const address = clientAddress(request.socket)
    if (!this.#counts(address)) return
    const holder = addressKey(address)
    try {
      this.#demandRead(holder)
      this.#o.budgets.demand('requests', holder, calls / this.#scale)
    } catch (error) {
      // Another request then costs another connection, of which the address has few.
      response.setHeader('Connection', 'close')
      throw error
    }
    this.exchanges.add(response, holder)
  }

  /**
   * Takes tRPC calls, `bodyBytes` of which are still to come.
   * @throws HoldfastError `rate-limited`
   */
  takeCalls(
    request: IncomingMessage,
    response: ServerResponse,
    { caller, calls, bodyBytes }: { caller: Caller | null; calls: number; bodyBytes: number },
  ): void {
    const { budgets } = this.#o
    const hold = (name: ShareName, holder: string, amount: number) => {
      if (amount > 0) whenReceived(response, budgets.hold(name, holder, amount))
    }
    if (caller === null) this.takeOpen(request, response, Math.min(calls, httpBounds.batchCalls))
    else {
      const { personId } = caller
      countForPerson(request.socket, personId)
      this.#demandRead(personId)
      hold('openCalls', personId, calls)
      hold('receivedBytes', personId, bodyBytes)
      const storedMs = request.method === 'GET' ? 0 : budgets.waitMs('storedBytes', personId)
      if (storedMs > 0) throw budgets.refusal('storedBytes', personId, storedMs)
      budgets.demand('calls', personId, calls)
      this.exchanges.add(response, personId, (bytes) => budgets.spend('calls', personId, bytes / callBytes))
    }
    hold('allReceivedBytes', everybody, bodyBytes)
  }

  /**
   * Holds back who is over a budget, so that asking again at once brings nothing. Resolves with whether the request is to be answered:
   * of many such at the same time only some are, and the others are cut, no sooner, because a new connection costs more than an answer.
   */
  async holdBack(
    request: IncomingMessage,
    response: ServerResponse,
    { caller, error }: { caller: Caller | null; error: HoldfastError },
  ): Promise<boolean> {
    if (caller === null || error.code !== 'rate-limited') return true
    try {
      whenOver(response, this.#o.budgets.hold('heldBack', caller.personId))
    } catch {
      await sleep(httpBounds.refusalMs)
      request.destroy()
      return false
    }
    await sleep(Math.min(error.retryAfterMs ?? 0, httpBounds.refusalMs))
    return true
  }

  #counts(address: string): boolean {
    return this.#o.countsAddresses && !isLoopback(address)
  }

  #demandRead(holder: string): void {
    if (this.exchanges.unreadBytes(holder) > shares.unreadBytes.atOnce)
      throw this.#o.budgets.refusal('unreadBytes', holder, unreadRetryMs)
  }
}

/** Answers that wait are taken, or cut, in about this time. */
const unreadRetryMs = 1000

function ignore(): void {}
