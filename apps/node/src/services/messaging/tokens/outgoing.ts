/**
 * Sends what comes in channels to other servers: 1. a commit wakes it on the node that leads · 2. each program's messages are posted one
 * after the other, signed · 3. its `delivered` mark moves on when the other server has taken one. So nothing is queued: what
 * waits stands in the channel, and another leader goes on where this one was.
 */

import type { Entry } from '@holdfast/api/contract/frames'
import type { Listeners } from '../../../data/changes.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Part } from '../../../data/part.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { mayRead } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { newestToken } from '../../../state/newest-token.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import type { Conversations } from '../messages/conversations.ts'
import type { MarkCollector } from '../messages/mark-collector.ts'
import { type Backlog, WebhookAlerts } from './webhook-alerts.ts'
import { WebhookClient } from './webhook-client.ts'
import { idempotencyKeyOf, webhookBody } from './webhook-message.ts'

/** The wait after a failure doubles from the first to the longest. */
const waitMs = { first: 1000, longest: 60_000 }
/** A message is skipped after this many consecutive rejections. */
export const maxRejections = 8
/** Client errors that concern the receiver, its proxy or the credentials. They would hit every message, so they count as an outage. */
const outageStatuses = [401, 403, 404, 405, 407, 408, 410, 415, 421, 423, 425, 426, 429]
/** A new leader gets no commit to wake it, so the backlogs are also polled. */
export const pollMs = 2000
const pageEntries = 50

export interface OutgoingOptions {
  directory: Directory
  conversations: Pick<Conversations, 'page'>
  marks: Pick<MarkCollector, 'mark'>
  views: Pick<ChannelViews, 'mark'>
  /** Whether this node does what one node does for all. */
  leads: () => boolean
  /** Has the facility's CA, which every webhook trusts. */
  folder: Pick<DataFolder, 'trust'>
  clock: Clock
  alerts: Pick<Alerts, 'raise' | 'clear'>
  logger: Logger
}

interface Line {
  /** Newest sequence that was sent, by number of the channel; the marks follow a moment later. */
  sent: Map<number, number>
  client: Pick<WebhookClient, 'post' | 'close'>
  /** The webhook's own CA at the last attempt. */
  pushCa: string | null
  /** Consecutive failures of any kind; they set the backoff. */
  failures: number
  /** The last failure; null after a delivery. */
  error: string | null
  /** Consecutive rejections of the message with this idempotency key. */
  rejected: { key: string; count: number } | null
  isBusy: boolean
  /** Something came while it was busy. */
  isCalled: boolean
  timer?: NodeJS.Timeout
}

export class Outgoing implements Part {
  readonly name = 'outgoing'
  readonly committed: Listeners = {
    entries: () => this.#wake(),
    person: () => {
      this.#programs = null
      this.#wake()
    },
  }
  readonly #o: OutgoingOptions
  /** Ids of those whose messages are sent elsewhere. */
  #programs: string[] | null = null
  readonly #lines = new Map<string, Line>()
  readonly #alerts: WebhookAlerts
  readonly #newClient: () => Line['client']
  #poller: NodeJS.Timeout | undefined
  #isStopped = false

  constructor(options: OutgoingOptions, newClient: () => Line['client'] = () => new WebhookClient()) {
    this.#o = options
    this.#newClient = newClient
    this.#alerts = new WebhookAlerts(options.alerts, options.clock)
  }

  start(): void {
    this.#wake()
    this.#poller = setInterval(() => {
      this.#wake()
      this.#alerts.update((this.#programs ?? []).flatMap((id) => this.#backlog(id) ?? []))
    }, pollMs).unref()
  }

  stop(): void {
    this.#isStopped = true
    clearInterval(this.#poller)
    for (const { timer, client } of this.#lines.values()) {
      clearTimeout(timer)
      client.close()
    }
  }

  /** Null for a webhook that was turned off by suspending its program or revoking its tokens. */
  #backlog(id: string): Backlog | null {
    const { directory, views, clock, leads } = this.#o
    const program = directory.people.get(id)
    if (program?.status !== 'active') return null
    const error = leads() ? (this.#lines.get(id)?.error ?? null) : null
    const backlog = { name: program.name, waiting: 0, delivered: 0, error }
    for (const { no, head } of directory.channelsOf(program.no)) {
      const delivered = views.mark(no, program.no)?.delivered ?? 0
      backlog.delivered += delivered
      backlog.waiting += Math.max(0, head - delivered)
    }
    return backlog.waiting > 0 && newestToken(directory.sessions, id, clock.now()) ? backlog : null
  }

  #wake(): void {
    this.#programs ??= [...this.#o.directory.people.values()].flatMap(({ id, pushTo }) =>
      pushTo === null ? [] : [id],
    )
    for (const id of this.#programs) this.#call(id)
  }

  #call(id: string): void {
    let line = this.#lines.get(id)
    if (line === undefined) {
      line = {
        sent: new Map(),
        client: this.#newClient(),
        pushCa: null,
        failures: 0,
        error: null,
        rejected: null,
        isBusy: false,
        isCalled: false,
      }
      this.#lines.set(id, line)
    }
    const pushCa = this.#o.directory.people.get(id)?.pushCa ?? null
    if (pushCa !== line.pushCa) {
      // A new CA is tried without waiting for the backoff.
      clearTimeout(line.timer)
      delete line.timer
      line.pushCa = pushCa
      line.failures = 0
    }
    line.isCalled = true
    if (!line.isBusy && line.timer === undefined) void this.#run(id, line)
  }

  async #run(id: string, line: Line): Promise<void> {
    line.isBusy = true
    try {
      while (line.isCalled) {
        line.isCalled = false
        await this.#sendAll(id, line)
      }
    } catch (error) {
      if (this.#isStopped) return
      line.error = error instanceof Error ? error.message : String(error)
      const ms = Math.min(waitMs.longest, waitMs.first * 2 ** line.failures)
      line.failures += 1
      const program = this.#o.directory.people.get(id)?.name
      this.#o.logger.warn(
        { err: error, program, retryInMs: ms },
        'an outgoing webhook could not deliver a message',
      )
      line.timer = setTimeout(() => {
        delete line.timer
        void this.#run(id, line)
      }, ms).unref()
      line.isCalled = true
    } finally {
      line.isBusy = false
    }
  }

  async #sendAll(id: string, line: Line): Promise<void> {
    const { directory, views, conversations, marks } = this.#o
    for (const { no, id: channelId } of [...directory.channelsOf(directory.people.get(id)?.no ?? 0)])
      for (;;) {
        const program = this.#active(id)
        const channel = directory.channels.get(channelId)
        if (program === null || !channel || !mayRead(channel, program.no)) break
        const delivered = views.mark(no, program.no)?.delivered ?? 0
        const after = Math.max(line.sent.get(no) ?? 0, delivered)
        // A receipt can be lost, for example while the cluster has no quorum.
        if (after > delivered) marks.mark(no, program.no, after, 0)
        if (channel.head <= after) break
        const { text, head } = await conversations.page(program.no, channelId, { after, limit: pageEntries })
        const entries = JSON.parse(`[${text}]`) as Entry[]
        for (const entry of entries) {
          // It may have lost the right to it while the other server took the one before.
          if (this.#active(id) === null || !mayRead(directory.channels.get(channelId), program.no)) break
          if (entry.kind === 'text' && !entry.deleted && !entry.data?.imported)
            await this.#sendOne(program, { channel, entry, line })
          line.sent.set(no, entry.seq)
          marks.mark(no, program.no, entry.seq, 0)
        }
        // Retention has taken the rest.
        if (entries.length === 0) line.sent.set(no, head)
      }
  }

  /** The program, while this node is to send for it. */
  #active(id: string): PersonRecord | null {
    const program = this.#o.directory.people.get(id)
    const isActive = program?.status === 'active' && program.pushTo !== null
    return isActive && !this.#isStopped && this.#o.leads() ? program : null
  }

  async #sendOne(
    program: PersonRecord,
    { channel, entry, line }: { channel: ChannelRecord; entry: Entry; line: Line },
  ): Promise<void> {
    const { directory, logger, clock, folder } = this.#o
    const { seq } = entry
    const key = idempotencyKeyOf(entry)
    const rejections = line.rejected?.key === key ? line.rejected.count + 1 : 1
    line.rejected = null
    const url = program.pushTo ?? ''
    const status = await line.client.post({
      url,
      cas: [folder.trust.authority.certificate, ...(line.pushCa === null ? [] : [line.pushCa])],
      body: webhookBody(directory, entry),
      idempotencyKey: key,
      signingKey: this.#keyOf(program.id),
      nowMs: clock.now(),
    })
    if (status < 200 || status >= 300) {
      const answer = `${new URL(url).host} answered ${status}`
      if (status >= 400 && status < 500 && !outageStatuses.includes(status))
        line.rejected = { key, count: rejections }
      if (line.rejected === null || rejections < maxRejections) throw new Error(answer)
      logger.warn(
        { program: program.name, channel: channel.name, seq, status },
        'the webhook receiver rejected a message; skipping it',
      )
      this.#alerts.skipped(`${program.name}, message ${seq} of ${channel.name}; ${answer}`)
    }
    line.failures = 0
    line.error = null
  }

  /** The hash of the program's newest token, which the other server makes from the token. */
  #keyOf(id: string): Buffer {
    const newest = newestToken(this.#o.directory.sessions, id, this.#o.clock.now())
    if (newest === undefined) throw new Error('the program no longer has a token')
    return Buffer.from(newest.tokenHash, 'hex')
  }
}
