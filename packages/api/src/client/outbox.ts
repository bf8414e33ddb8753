import { clientLimits } from '../contract/client-limits.ts'
import { HoldfastError, isTransient } from '../contract/errors.ts'
import type { ServerFrame } from '../contract/frames.ts'
import type { OperationFrame, QueuedTarget } from '../contract/operations.ts'
import { clientBounds } from './bounds.ts'
import { deferred } from './deferred.ts'
import { errorOf, type Refusal } from './errors.ts'

/** The frames that the node answers with an `ack`. */
export type Submission = OperationFrame & { queued?: QueuedTarget | undefined }
/** An operation whose ID the client chooses. */
export type NewOperation<Frame = Submission> = Frame extends unknown ? Omit<Frame, 'id'> : never
export type AckFrame = Extract<ServerFrame, { t: 'ack' }>

/** Where the node stored a message. */
export interface Acknowledgement {
  id: string
  channel: string
  /** Its place in the channel. */
  seq: number
  /** Milliseconds since 1970 at which the node committed it. */
  at: number
  /** The node had it already; this is the first one's place. */
  duplicate: boolean
}

export type OnDelayed = (refusal: Refusal) => void

interface Pending {
  frame: Submission
  bytes: number
  sent: boolean
  /** Refusals with a code that passes. */
  refusals: number
  lastRefusal: Refusal | null
  onDelayed: OnDelayed | undefined
  settled: Promise<Acknowledgement>
  resolve(value: Acknowledgement): void
  reject(error: HoldfastError): void
}

/** What an outbox does with a refusal: whether the message stays in it, and how often it was refused before. */
export type RefusalOutcome = { kept: false } | { kept: true; refusals: number }

/**
 * Messages from the application's `send` until the node's `ack`, in the order they were given. They survive the
 * connection: after a reconnect all that are not acknowledged go out again with the same id, and the node drops
 * those it has.
 */
export class Outbox {
  readonly #pending = new Map<string, Pending>()
  readonly #maxInFlight: number
  readonly #maxEntries: number
  readonly #maxBytes: number
  #unsent: Pending[] = []
  #unordered = false
  #inFlight = 0
  /** Those of them with files, which are acknowledged once other nodes have these: that can take minutes. */
  #copying = 0
  #bytes = 0
  /** When the node last gave an answer, or was first asked for one that is due at once. */
  #progressAt = 0
  #waiters: (() => void)[] = []

  constructor(options: { maxInFlight?: number; maxEntries?: number | undefined; maxBytes?: number } = {}) {
    this.#maxInFlight = options.maxInFlight ?? clientLimits.inflightSends
    this.#maxEntries = options.maxEntries ?? clientBounds.outboxEntries
    this.#maxBytes = options.maxBytes ?? clientBounds.outboxBytes
  }

  /** Messages that are not acknowledged. */
  get size(): number {
    return this.#pending.size
  }

  /** Messages written to this connection and not acknowledged. */
  get inFlight(): number {
    return this.#inFlight
  }

  /** Whether messages are at the node and it has answered none for so long. */
  isStalled(ms: number): boolean {
    return this.#inFlight > this.#copying && performance.now() - this.#progressAt >= ms
  }

  /** The node answers nothing for so long, and has said so. */
  excuse(ms: number): void {
    this.#progressAt = performance.now() + ms
  }

  /** Whether the outbox takes another message. */
  get hasRoom(): boolean {
    return this.#pending.size < this.#maxEntries && this.#bytes < this.#maxBytes
  }

  /** Messages that are not acknowledged, oldest first; an application that stores them can send them after a restart. */
  unacknowledged(): Submission[] {
    return [...this.#pending.values()].map((pending) => pending.frame)
  }

  /**
   * Accepts a message. The promise resolves at its acknowledgement; `signal` cancels the message.
   * @throws HoldfastError `busy` when the outbox is full, `conflict` when another message has this id, and the reason of
   * a signal that is aborted already.
   */
  add(frame: Submission, signal?: AbortSignal, onDelayed?: OnDelayed): Promise<Acknowledgement> {
    signal?.throwIfAborted()
    const settled = this.#take(frame, onDelayed)
    if (!signal) return settled
    const onAbort = (): void => {
      const { code = 'conflict', message = '' } = this.#pending.get(frame.id)?.lastRefusal ?? {}
      const text = `Message ${frame.id} was cancelled before it was acknowledged, and may still be stored. Resending it with this ID creates no duplicate. ${message}`
      this.cancel(frame.id, new HoldfastError(code, text.trimEnd()))
    }
    signal.addEventListener('abort', onAbort, { once: true })
    const done = (): void => signal.removeEventListener('abort', onAbort)
    settled.then(done, done)
    return settled
  }

  #take(frame: Submission, onDelayed: OnDelayed | undefined): Promise<Acknowledgement> {
    const known = this.#pending.get(frame.id)
    if (known) {
      if (JSON.stringify(known.frame) === JSON.stringify(frame)) return known.settled
      throw new HoldfastError(
        'conflict',
        `Another message with the ID ${frame.id} is being sent. Use a unique ID for each message.`,
      )
    }
    if (!this.hasRoom)
      throw new HoldfastError(
        'busy',
        `The outbox is full (${this.#pending.size} unacknowledged messages). Wait for drained() before sending.`,
      )
    const { promise, resolve, reject } = deferred<Acknowledgement>()
    const bytes = clientBounds.entryOverheadBytes + ('body' in frame ? frame.body.length * 2 : 0)
    const pending: Pending = {
      frame,
      bytes,
      sent: false,
      refusals: 0,
      lastRefusal: null,
      onDelayed,
      settled: promise,
      resolve,
      reject,
    }
    this.#pending.set(frame.id, pending)
    this.#bytes += bytes
    this.#unsent.push(pending)
    return promise
  }

  /** A message that is not acknowledged. */
  find(id: string): Submission | undefined {
    return this.#pending.get(id)?.frame
  }

  /** The next message to write, now counted as in flight; undefined when there is none, or it has to wait for answers. */
  next(): Submission | undefined {
    if (this.#inFlight >= this.#maxInFlight) return undefined
    if (this.#unordered) {
      // What was on its way behind a refused message may be refused too, and has to go again before anything newer.
      if (this.#inFlight > this.#copying) return undefined
      this.#restoreOrder()
    }
    for (;;) {
      const pending = this.#unsent.shift()
      if (!pending) return undefined
      // A message can be cancelled, or acknowledged late, while it waits to be sent again.
      if (this.#pending.get(pending.frame.id) !== pending) continue
      if (this.#inFlight === this.#copying) this.#progressAt = performance.now()
      this.#setSent(pending, true)
      return pending.frame
    }
  }

  acknowledge(frame: AckFrame): void {
    const pending = this.#remove(frame.id)
    this.#progressAt = performance.now()
    pending?.resolve({
      id: frame.id,
      channel: frame.channel,
      seq: frame.seq,
      at: frame.at,
      duplicate: frame.duplicate === true,
    })
  }

  /** The node keeps a message until its line to the facility is back, and acknowledges it then. */
  wait(id: string): void {
    const pending = this.#pending.get(id)
    if (!pending) return
    this.#progressAt = performance.now()
    this.#setSent(pending, false)
  }

  /** The channel that a message goes to. */
  channelOf(id: string): string | undefined {
    return this.#pending.get(id)?.frame.channel
  }

  /**
   * The node refused message `id`. A refusal that passes, as its code says or the caller knows, puts the message back in
   * front; any other ends it.
   */
  refuse(id: string, error: Refusal, passes = false): RefusalOutcome {
    const pending = this.#pending.get(id)
    if (!pending) return { kept: false }
    this.#progressAt = performance.now()
    // A sender that does not listen for delays would not learn of a full disk.
    if (passes || isTransient(error.code) || (error.spooled && pending.onDelayed)) {
      if (pending.sent) {
        this.#setSent(pending, false)
        this.#unsent.push(pending)
        this.#unordered = true
      }
      pending.refusals += 1
      pending.lastRefusal = error
      pending.onDelayed?.(error)
      return { kept: true, refusals: pending.refusals }
    }
    this.#remove(id)
    pending.reject(errorOf(error))
    return { kept: false }
  }

  /** Cancels a message; one that was sent may still be stored. */
  cancel(id: string, error: HoldfastError): void {
    this.#remove(id)?.reject(error)
  }

  /** Rejects the operations that refer to an entry after `shared`, because on a new timeline it is a different entry or none. */
  goBack(shared: ReadonlyMap<string, number>): void {
    for (const { frame } of [...this.#pending.values()]) {
      const named = frame.t === 'send' ? frame.reply : 'seq' in frame ? frame.seq : undefined
      if (named === undefined || named <= (shared.get(frame.channel) ?? 0)) continue
      const text = `Entry ${named}, which message ${frame.id} refers to, was lost when the node was rolled back.`
      this.cancel(frame.id, new HoldfastError('not-found', text))
    }
  }

  /** The connection is gone: everything that is not acknowledged goes out again, oldest first. */
  connectionLost(): void {
    this.#unsent = [...this.#pending.values()]
    for (const pending of this.#unsent) {
      this.#setSent(pending, false)
      pending.refusals = 0
    }
  }

  /** Ends every message with `error(id)`. */
  fail(error: (id: string) => HoldfastError): void {
    for (const id of [...this.#pending.keys()]) this.cancel(id, error(id))
  }

  /** Resolves when there is room for another message. */
  drained(): Promise<void> {
    if (this.hasRoom) return Promise.resolve()
    return new Promise((resolve) => this.#waiters.push(resolve))
  }

  #setSent(pending: Pending, sent: boolean): void {
    if (pending.sent === sent) return
    pending.sent = sent
    this.#inFlight += sent ? 1 : -1
    if ('files' in pending.frame) this.#copying += sent ? 1 : -1
  }

  #remove(id: string): Pending | undefined {
    const pending = this.#pending.get(id)
    if (!pending) return undefined
    this.#pending.delete(id)
    this.#bytes -= pending.bytes
    this.#setSent(pending, false)
    if (this.hasRoom && this.#waiters.length > 0) {
      const waiters = this.#waiters
      this.#waiters = []
      for (const wake of waiters) wake()
    }
    return pending
  }

  /** Refused messages come back one by one; the order of the application's calls is the one to keep. */
  #restoreOrder(): void {
    this.#unordered = false
    const unsent = new Set(this.#unsent)
    this.#unsent = [...this.#pending.values()].filter((pending) => unsent.has(pending))
  }
}
