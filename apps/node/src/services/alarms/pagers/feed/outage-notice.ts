import { msg } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../../platform/clock.ts'
import { outageAfterMs } from '../../runtime/unstored/spool-list.ts'
import type { Say } from '../pager-languages.ts'
import { followsOutageNotice, sentAt } from './event-ids.ts'
import type { EventWriter } from './event-writer.ts'
import type { Notification } from './notifications.ts'

const outageSlot = 'outage'
/** In the same slot, the next outage notice would be a silent update. */
const recoverySlot = 'recovery'

/** A stream that opens during an outage is kept for as long as the outage has lasted, within these limits. */
const keepMs = { min: 15_000, max: 120_000 } as const

/** `afterMs`: a shorter outage is not reported. */
const notices = {
  link: {
    afterMs: 60_000,
    render: (say) => ({
      title: say(msg`This site is disconnected`),
      message: say(
        msg`Alarms from other sites do not ring, and your answers reach only this site until the link returns.`,
      ),
      priority: 3,
    }),
  },
  quorum: {
    afterMs: 10_000,
    render: (say) => ({
      title: say(msg`Alarms may not reach this phone`),
      message: say(
        msg`Its node has no quorum or is read-only. Until it recovers, only alarms that reach this node ring, and no alarm can be acknowledged.`,
      ),
      priority: 4,
    }),
  },
} satisfies Record<string, { afterMs: number; render(say: Say): Notification }>

type Writer = Pick<EventWriter, 'say' | 'show' | 'clear' | 'hasOutageNotice'>

/**
 * Tells pagers that their edge node's link is down or their node cannot write, because they still look connected. A node that cannot
 * write also releases them, since they may find a better one.
 */
export class OutageNotice {
  readonly #clock: Pick<Clock, 'now' | 'monotonic'>
  readonly #kind: keyof typeof notices
  /** Monotonic; null: there is no outage. */
  #downSince: number | null = null
  /** The phones that resumed during this outage, and may show the notice of an earlier one. */
  #resumed = new WeakSet<Writer>()

  constructor(clock: Pick<Clock, 'now' | 'monotonic'>, kind: keyof typeof notices) {
    this.#clock = clock
    this.#kind = kind
  }

  /** Whether the node has been unable to write for longer than an election. An edge node without its link still delivers. */
  get isIsolated(): boolean {
    return this.#kind === 'quorum' && this.#lastedMs >= outageAfterMs
  }

  /** Whether a stream should end now. @param openedAt monotonic */
  releases(openedAt: number): boolean {
    if (this.#downSince === null || !this.isIsolated) return false
    const lastedAtOpenMs = openedAt - this.#downSince
    if (lastedAtOpenMs < outageAfterMs) return true
    return this.#clock.monotonic() - openedAt >= Math.min(Math.max(lastedAtOpenMs, keepMs.min), keepMs.max)
  }

  /** Any node may have left a notice on the phone. */
  resumed(writer: Writer, cursor: string): void {
    if (this.#downSince === null) writer.clear(outageSlot)
    else this.#resumed.add(writer)
    this.#recognize(writer, cursor)
    if (this.#downSince === null && followsOutageNotice(cursor)) tellRecovery(writer)
  }

  polled(writer: Writer, cursor: string | null): void {
    if (cursor !== null) this.#recognize(writer, cursor)
    this.#tell(writer)
  }

  update(isUp: boolean, writers: () => readonly Writer[]): void {
    if (!isUp) {
      this.#downSince ??= this.#clock.monotonic()
      for (const writer of writers()) if (this.#tell(writer)) writer.clear(recoverySlot)
      return
    }
    if (this.#downSince === null) return
    this.#downSince = null
    for (const writer of writers()) {
      if (!writer.hasOutageNotice && !this.#resumed.has(writer)) continue
      const wasTold = writer.hasOutageNotice
      writer.hasOutageNotice = false
      writer.clear(outageSlot)
      if (wasTold) tellRecovery(writer)
    }
    this.#resumed = new WeakSet()
  }

  get #lastedMs(): number {
    return this.#downSince === null ? -1 : this.#clock.monotonic() - this.#downSince
  }

  /** The notice of an earlier outage does not count, because its owner may have dismissed it. */
  #recognize(writer: Writer, cursor: string): void {
    writer.hasOutageNotice =
      this.#downSince !== null &&
      followsOutageNotice(cursor) &&
      sentAt(cursor) >= this.#clock.now() - this.#lastedMs
  }

  /** @returns whether it has sent the notice */
  #tell(writer: Writer): boolean {
    const notice = notices[this.#kind]
    if (writer.hasOutageNotice || this.#lastedMs < notice.afterMs) return false
    writer.hasOutageNotice = true
    writer.show(outageSlot, notice.render(writer.say))
    return true
  }
}

/** A clear alone would not reach an owner who has dismissed the notice. */
function tellRecovery(writer: Writer): void {
  const { say } = writer
  writer.show(recoverySlot, {
    title: say(msg`Connection restored`),
    message: say(msg`Alarms reach this phone again.`),
    priority: 2,
  })
}
