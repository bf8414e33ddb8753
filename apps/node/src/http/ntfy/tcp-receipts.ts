/** The app sends nothing on a JSON stream, so the only proof of a delivery is the phone's TCP acknowledgement. */
import type { Socket } from 'node:net'
import { deadPeerLimits } from '../../platform/dead-peers.ts'
import { Job } from '../../platform/jobs/job.ts'
import { readTcpStates } from '../../platform/tcp-table.ts'
import { isRelayed } from '../server/client-address.ts'

const checkMs = 500
/** Unanswered requests of 1 stream. */
const maxPending = 16
/** A relay acknowledges in the phone's place. By this time, it has cut a stream whose phone has not. */
const relayedMs = deadPeerLimits.relay.checkMs * (deadPeerLimits.relay.checks + 1)

export class TcpReceipts {
  readonly job = new Job({ name: 'pager-receipts', everyMs: checkMs, run: () => this.check() })
  readonly #pending = new Map<Socket, (() => void)[]>()

  /** Calls back once the phone has acknowledged everything that was written so far. @returns false if too many requests wait */
  confirm(socket: Socket, onConfirmed: () => void): boolean {
    const pending = this.#pending.getOrInsert(socket, [])
    if (pending.length === maxPending) return false
    pending.push(
      isRelayed(socket)
        ? () => setTimeout(() => socket.destroyed || onConfirmed(), relayedMs).unref()
        : onConfirmed,
    )
    return true
  }

  async check(): Promise<void> {
    // The table covers only the requests whose bytes were in the kernel before it was read.
    const covered = new Map<Socket, number>()
    for (const [socket, { length }] of this.#pending)
      if (socket.destroyed) this.#pending.delete(socket)
      else if (socket.writableLength === 0) covered.set(socket, length)
    const drained = await readTcpStates(covered.keys(), (state) => state.unacknowledgedBytes === 0)
    for (const socket of drained.keys()) {
      const pending = this.#pending.get(socket) ?? []
      for (const onConfirmed of pending.splice(0, covered.get(socket))) onConfirmed()
      if (pending.length === 0) this.#pending.delete(socket)
    }
  }
}
