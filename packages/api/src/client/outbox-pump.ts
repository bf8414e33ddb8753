import type { ClientFrame } from '../contract/frames.ts'
import { backoffCeilingMs } from './backoff.ts'
import { clientBounds } from './bounds.ts'
import type { Outbox } from './outbox.ts'
import { withAge } from './outgoing.ts'

export interface OutboxPumpOptions {
  outbox: Outbox
  /** Whether there is a connection that takes messages. */
  isOpen(): boolean
  /** Whether its socket takes more now. */
  isWritable(): boolean
  write(frame: ClientFrame): void
}

/** Writes the outbox to the connection, as fast as the socket and the node take it. */
export class OutboxPump {
  readonly #o: OutboxPumpOptions
  #timer: ReturnType<typeof setTimeout> | undefined
  /** The pause is the backoff after a refusal. */
  #isBackingOff = false

  constructor(options: OutboxPumpOptions) {
    this.#o = options
  }

  flush(): void {
    const { outbox, isOpen, isWritable, write } = this.#o
    if (!isOpen() || this.#timer !== undefined) return
    while (isWritable()) {
      const frame = outbox.next()
      if (!frame) return
      write(withAge(frame, Date.now()))
    }
    this.#pause(clientBounds.socketPollMs)
  }

  /** The node was too busy for a message, so many times: nothing is written for a while. */
  refused(times: number): void {
    this.#pause(backoffCeilingMs({ baseMs: clientBounds.busyMs, maxMs: clientBounds.busyMaxMs }, times), true)
  }

  /** Alarms and answers do not wait for another message's backoff, because a node that refuses that one may still take them. */
  expedite(): void {
    if (this.#isBackingOff) this.stop()
  }

  /** The node reads nothing for so long: what is written now would only wait elsewhere. */
  hold(ms: number): void {
    this.#o.outbox.excuse(ms)
    this.stop()
    this.#pause(ms)
  }

  /** This node may have space for what the last one refused. */
  begin(): void {
    this.stop()
    this.flush()
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  #pause(ms: number, isBackoff = false): void {
    this.#isBackingOff = isBackoff && (this.#timer === undefined || this.#isBackingOff)
    if (this.#timer !== undefined) return
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      this.flush()
    }, ms)
  }
}
