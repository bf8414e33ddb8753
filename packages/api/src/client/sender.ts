import { HoldfastError } from '../contract/errors.ts'
import type { ServerFrame } from '../contract/frames.ts'
import type { ChannelTable } from './channel-table.ts'
import type { Connection } from './connection.ts'
import { ConnectionStoppedError, errorOf } from './errors.ts'
import type { Acknowledgement, OnDelayed, Outbox, Submission } from './outbox.ts'
import { OutboxPump } from './outbox-pump.ts'
import { faultOf } from './outgoing.ts'
import { isTimeCritical } from './text-first.ts'

type Link = Pick<Connection, 'write' | 'writable' | 'mayBeStoredElsewhere' | 'quorumLost'>

/** The sending side of a client: validates operations, and decides whether a rejected one is retried. */
export class Sender {
  readonly pump: OutboxPump
  readonly #outbox: Outbox
  readonly #connection: Link
  #stopped: ConnectionStoppedError | null = null

  constructor(outbox: Outbox, connection: Link, isOpen: () => boolean) {
    this.#outbox = outbox
    this.#connection = connection
    const isWritable = () => connection.writable
    this.pump = new OutboxPump({ outbox, isOpen, isWritable, write: (frame) => connection.write(frame) })
  }

  submit(frame: Submission, signal?: AbortSignal, onDelayed?: OnDelayed): Promise<Acknowledgement> {
    if (this.#stopped) return Promise.reject(this.#stopped)
    const fault = faultOf(frame)
    if (fault !== null) return Promise.reject(new HoldfastError('bad-request', fault))
    let settled: Promise<Acknowledgement>
    try {
      settled = this.#outbox.add(frame, signal, onDelayed)
    } catch (error) {
      return Promise.reject(error)
    }
    if (frame.t === 'acknowledge' || (frame.t === 'send' && isTimeCritical(frame))) this.pump.expedite()
    this.pump.flush()
    return settled
  }

  refused(
    id: string,
    frame: Extract<ServerFrame, { t: 'error' }>,
    channels: Pick<ChannelTable, 'isBehind'>,
  ): void {
    const isBehind = frame.code === 'not-member' && channels.isBehind(this.#outbox.channelOf(id))
    const isElsewhere = this.#connection.mayBeStoredElsewhere(frame.code)
    const outcome = this.#outbox.refuse(id, frame, isBehind || isElsewhere)
    // This may bring in another node, which is given everything again.
    if (isElsewhere) this.#connection.quorumLost(errorOf(frame))
    if (outcome.kept) this.pump.refused(outcome.refusals)
  }

  stop(error: ConnectionStoppedError): void {
    this.#stopped = error
    this.pump.stop()
    this.#outbox.fail(
      (id) =>
        new ConnectionStoppedError(
          error.code,
          `Message ${id} was not acknowledged. ${error.message} It is safe to resend it with the same ID.`,
          { cause: error },
        ),
    )
  }
}
