import type { ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { jobStatusSchema } from '@holdfast/api/contract/jobs'
import type { WebSocket } from 'ws'
import type { Service } from '../../../config/config.ts'
import { heartbeatsKind, unstoredKind } from '../../../edge/link/protocol.ts'
import type { Log, Settle } from '../../../log/log.ts'
import { encode, type FromWorker, type Outcome, type ToWorker } from '../../../log/worker/protocol.ts'
import type { AlertCode } from '../../../platform/alert-codes.ts'
import { AlertSet, type Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { textOf } from '../../../platform/texts.ts'
import type { Heartbeats } from '../../alarms/heartbeats/heartbeats.ts'
import { clientAlarmKind, type TakeDelegated } from '../../alarms/intake/spool/delegated-spool.ts'
import { emptyList, signatureOf } from '../../alarms/runtime/unstored/spool-list.ts'
import type { UnstoredAlarms } from '../../alarms/runtime/unstored/unstored-alarms.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { presenceKind, presenceMessageSchema, typingKind } from '../../devices/presence/presence-peers.ts'
import type { TypingPeers } from '../../network/edges/link/typing-peers.ts'
import { type Loads, loadKind } from '../../operations/overview/loads.ts'
import { jobsKind, type NodeJobs } from '../../operations/overview/node-jobs.ts'

/** Commits that a process has not taken: one that lags by more restarts, and reads the state. */
const laggingBytes = 64 * 1024 * 1024

export interface ProcessLinkOptions {
  services: readonly Service[]
  socket: WebSocket
  log: Log
  clock: Pick<Clock, 'now' | 'monotonic'>
  presence: Presence
  alerts: Alerts
  typing: TypingPeers
  loads: Loads
  heartbeats: Pick<Heartbeats, 'exchange' | 'interrupted'>
  nodeJobs: Pick<NodeJobs, 'workers'>
  unstored: Pick<UnstoredAlarms, 'follow'>
  takeDelegated: TakeDelegated
  /** Somebody there may be a copy of this node. */
  onCopy: (address: string, port: number) => void
  onReady: () => void
}

/** One of the other processes, as the one knows it that owns the log. */
export class ProcessLink {
  readonly services: readonly Service[]
  /** Whether it takes requests. */
  isReady = false
  readonly #o: ProcessLinkOptions
  readonly #name: string
  readonly #raised: AlertSet
  /** Whether it hears of every commit. */
  #hasBegun = false
  #outcomes: Outcome[] = []
  #unfollow = (): void => {}

  constructor(options: ProcessLinkOptions) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
    this.services = options.services
    this.#name = options.services.join()
  }

  heard(message: FromWorker): void {
    const { log, clock, presence, typing, onReady } = this.#o
    if (message.t === 'begin') {
      this.#hasBegun = true
      const { index, chain } = log
      this.#say({ t: 'begun', index, chain, at: clock.now() })
      presence.follow(this.#name, (payload) => this.#say({ t: 'tell', kind: presenceKind, payload }))
      typing.edges.set(this.#name, (kind, payload) => this.#say({ t: 'tell', kind, payload }))
    } else if (message.t === 'ready') {
      this.isReady = true
      if (this.services.includes('messaging')) this.#followUnstored()
      onReady()
    } else if (message.t === 'propose')
      for (const [n, command, who] of message.commands) this.#propose(command, this.#settle(n), who)
    else if (message.t === 'newest') void this.#newest(this.#settle(message.n))
    else if (message.t === 'copy') this.#o.onCopy(message.address, message.port)
    else if (message.t === 'alert') this.#alerted(message)
    else if (message.t === 'tell' && message.kind === typingKind)
      typing.heard(this.#name, typingKind, message.payload)
    else if (message.t === 'tell' && message.kind === loadKind)
      this.#o.loads.heard(this.#name, message.payload)
    else if (message.t === 'tell' && message.kind === heartbeatsKind)
      this.#o.heartbeats.exchange.fromWorker(message.payload)
    else if (message.t === 'tell' && message.kind === clientAlarmKind)
      this.#o.takeDelegated(message.payload, () => true)
    else if (message.t === 'tell' && message.kind === jobsKind)
      this.#o.nodeJobs.workers.set(this.#name, jobStatusSchema.array().parse(message.payload))
    else if (message.t === 'tell') {
      const told = presenceMessageSchema.safeParse(message.payload).data
      if (told !== undefined) presence.heard(this.#name, told)
    }
  }

  /** @param bytes of a commit, which are the same for all; what became of its commands comes after it */
  committed(bytes: Buffer): void {
    if (!this.#hasBegun) return
    const { socket } = this.#o
    if (socket.bufferedAmount > laggingBytes) return void socket.terminate()
    socket.send(bytes)
    this.#answer()
  }

  closed(): void {
    if (this.services.includes('messaging')) this.#o.heartbeats.interrupted()
    this.#o.presence.unfollow(this.#name)
    this.#o.typing.edges.delete(this.#name)
    this.#o.nodeJobs.workers.delete(this.#name)
    this.#raised.replace([])
    this.#unfollow()
  }

  #followUnstored(): void {
    let latest = signatureOf(emptyList)
    this.#unfollow = this.#o.unstored.follow((payload) => {
      const signature = signatureOf(payload)
      if (signature !== latest) this.#say({ t: 'tell', kind: unstoredKind, payload })
      latest = signature
    })
  }

  #propose(command: string, settle: Settle, who: string | undefined): void {
    try {
      this.#o.log.propose(command, settle, who)
    } catch (error) {
      settle(error as HoldfastError, null, 0)
    }
  }

  async #newest(settle: Settle): Promise<void> {
    try {
      await this.#o.log.readIndex()
      settle(null, null, 0)
    } catch (error) {
      settle(error as HoldfastError, null, 0)
    }
  }

  #settle(n: number): Settle {
    return (error, value, at) => {
      const refused = error && {
        code: (error.code ?? 'no-quorum') as ErrorCode,
        message: error.message,
        text: error.text,
        retryAfterMs: error.retryAfterMs ?? null,
      }
      // Those of a commit leave with it, at the end of this turn.
      if (this.#outcomes.push({ n, refused, value, at }) === 1) setImmediate(() => this.#answer())
    }
  }

  #answer(): void {
    const outcomes = this.#outcomes
    this.#outcomes = []
    if (outcomes.length > 0) this.#say({ t: 'outcomes', outcomes })
  }

  #alerted({ code, alert }: Extract<FromWorker, { t: 'alert' }>): void {
    if (alert === null) this.#raised.clear(code as AlertCode)
    else this.#raised.raise({ level: alert.level, code: code as AlertCode, message: textOf(alert) })
  }

  #say(message: ToWorker): void {
    this.#o.socket.send(encode(message))
  }
}
