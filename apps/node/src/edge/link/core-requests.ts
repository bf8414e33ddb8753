import type { EdgeCertificate, EdgeCertify } from '@holdfast/api/contract/edges'
import { isTransient } from '@holdfast/api/contract/errors'
import { isUrgent, type Operation } from '../../state/operations/codec.ts'
import type { Answered, Waited, WriteQuota } from '../outbox/queued-writes.ts'
import type { DelegatedCredentials } from '../sessions/delegated-credentials.ts'
import type { CoreLink } from './core-link.ts'
import { type Answer, type EdgeFrame, isRefusal } from './protocol.ts'

interface Options {
  link: Pick<CoreLink, 'sendQueue' | 'usage'>
  credentials: Pick<DelegatedCredentials, 'takeUnpresented'>
  quota: Pick<WriteQuota, 'charge'>
  isLive: () => boolean
}

/** Numbers an edge node's requests to the core and matches the answers to them. */
export class CoreRequests {
  readonly #o: Options
  readonly #pending = new Map<number, Answered>()
  #lastNo = 0

  constructor(options: Options) {
    this.#o = options
  }

  /** Resolves with null if the link is down, or goes down before the answer. */
  ask(frame: (n: number) => EdgeFrame): Promise<Answer | null> {
    if (!this.#o.isLive()) return Promise.resolve(null)
    return new Promise((resolve) => this.#o.link.sendQueue.ask(frame(this.#register(resolve))))
  }

  forward(entry: Operation, waited: Waited | null, answered: Answered): void {
    const { link, quota } = this.#o
    this.present(entry.personNo)
    if (link.usage.allowedBytes('text') !== null && !isUrgent(entry))
      quota.charge(entry.personNo, Buffer.byteLength(JSON.stringify([entry, waited])))
    const n = this.#register(answered)
    link.sendQueue.say(waited === null ? [n, entry, null] : [n, entry, ...waited])
  }

  /** Sends a user's credentials, once per connection. The answer to the user's next write shows whether they are valid. */
  present(personNo: number): void {
    for (const { tokenHash, proof, nonce } of this.#o.credentials.takeUnpresented(personNo))
      this.#o.link.sendQueue.ask({ t: 'show', n: this.#register(() => {}), tokenHash, proof, nonce })
  }

  /** Requests a token's session, and returns whether the core gave a final answer. */
  async findSession(tokenHash: string): Promise<boolean> {
    const answer = await this.ask((n) => ({ t: 'show', n, tokenHash, proof: null, nonce: '' }))
    if (answer === null || !isRefusal(answer)) return answer !== null
    const [, code] = answer
    return !isTransient(code) && code !== 'disk-full'
  }

  /** Requests this edge node's TLS certificate; null if the core cannot issue it now. */
  async certify(request: EdgeCertify): Promise<EdgeCertificate | null> {
    const answer = await this.ask((n) => ({ t: 'certify', n, ...request }))
    if (answer === null || isRefusal(answer)) return null
    const [, certificate] = answer
    return certificate as EdgeCertificate
  }

  settle(answers: readonly Answer[]): void {
    for (const answer of answers) {
      const [n] = answer
      const answered = this.#pending.get(n)
      this.#pending.delete(n)
      answered?.(answer)
    }
  }

  linkClosed(): void {
    const unanswered = [...this.#pending.values()]
    this.#pending.clear()
    for (const answered of unanswered) answered(null)
  }

  #register(answered: Answered): number {
    this.#lastNo += 1
    this.#pending.set(this.#lastNo, answered)
    return this.#lastNo
  }
}
