/**
 * Sends what comes in channels to other servers: 1. a commit wakes it on the node that leads · 2. each program's messages are posted one
 * after the other, signed · 3. its `delivered` mark moves on when the other server has taken one. So nothing is queued: what
 * waits stands in the channel, and another leader goes on where this one was.
 */

import { TextError } from '@holdfast/api/contract/errors'
import type { Entry } from '@holdfast/api/contract/frames'
import { msg } from '@holdfast/api/contract/node-text'
import type { Listeners } from '../../../data/changes.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import { type Incidents, keptFor } from '../../../data/incidents.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Part } from '../../../data/part.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job, ReportedError } from '../../../platform/jobs/job.ts'
import type { JobRunner } from '../../../platform/jobs/job-runner.ts'
import type { Logger } from '../../../platform/logger.ts'
import { errorText } from '../../../platform/texts.ts'
import { channelValue } from '../../../state/concealed-names.ts'
import { mayRead } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { newestToken } from '../../../state/newest-token.ts'
import { assignedChannels, isAssigned } from '../../../state/program-channels.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import type { Conversations } from '../messages/conversations.ts'
import type { ReceiptCollector } from '../messages/receipt-collector.ts'
import { StoppedWebhooks } from './stopped-webhooks.ts'
import { type Backlog, WebhookAlerts } from './webhook-alerts.ts'
import { WebhookClient } from './webhook-client.ts'
import { idempotencyKeyOf, webhookBody } from './webhook-message.ts'

const backoff = { firstMs: 1000, maxMs: 60_000 }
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
  receipts: Pick<ReceiptCollector, 'mark'>
  views: Pick<ChannelViews, 'mark'>
  /** Whether this node does what one node does for all. */
  leads: () => boolean
  /** Has the facility's CA, which every webhook trusts. */
  folder: Pick<DataFolder, 'trust'>
  clock: Clock
  alerts: Pick<Alerts, 'raise' | 'clear'>
  incidents: Pick<Incidents, 'report' | 'clear'>
  values: Pick<NodeValues, 'read' | 'note'>
  logger: Logger
  jobRunner: Pick<JobRunner, 'start' | 'stop'>
}

interface Line {
  /** Newest sequence that was sent, by number of the channel; the marks follow a moment later. */
  sent: Map<number, number>
  client: Pick<WebhookClient, 'post' | 'close'>
  /** The webhook's own CA at the last attempt. */
  pushCa: string | null
  job: Job
  /** Consecutive rejections of the message with this idempotency key. */
  rejected: { key: string; count: number } | null
}

export class Outgoing implements Part {
  readonly name = 'outgoing'
  readonly committed: Listeners = {
    entries: () => {
      for (const { job } of this.#lines.values()) job.wake()
    },
    expired: () => this.#stopped.check(),
    person: () => this.#follow(),
  }
  readonly jobs = [
    new Job({
      name: 'webhook-backlogs',
      everyMs: pollMs,
      runsAtStart: true,
      run: () => this.#updateAlerts(),
    }),
  ]
  readonly #o: OutgoingOptions
  /** By the ID of the program. */
  readonly #lines = new Map<string, Line>()
  readonly #alerts: WebhookAlerts
  readonly #stopped: StoppedWebhooks
  readonly #newClient: () => Line['client']
  #isStopped = true

  constructor(options: OutgoingOptions, newClient: () => Line['client'] = () => new WebhookClient()) {
    this.#o = options
    this.#newClient = newClient
    this.#alerts = new WebhookAlerts(options.alerts, options.clock)
    this.#stopped = new StoppedWebhooks(options)
  }

  start(): void {
    this.#isStopped = false
    this.#stopped.check()
    this.#follow()
  }

  stop(): void {
    this.#isStopped = true
    this.#follow()
  }

  #updateAlerts(): void {
    this.#stopped.check()
    this.#alerts.update([...this.#lines.keys()].flatMap((id) => this.#backlog(id) ?? []))
  }

  /** Null for a revoked webhook, and for a suspended, paused or expired one, which has a more specific alert. */
  #backlog(id: string): Backlog | null {
    const { directory, views, clock } = this.#o
    const program = directory.people.get(id)
    if (program?.status !== 'active' || program.isPaused || directory.settings.get('restore-drill'))
      return null
    const error = this.#lines.get(id)?.job.failure ?? null
    const backlog = { name: program.name, waiting: 0, delivered: 0, error }
    for (const { no, head } of assignedChannels(directory, program)) {
      const delivered = views.mark(no, program.no)?.delivered ?? 0
      backlog.delivered += delivered
      backlog.waiting += Math.max(0, head - delivered)
    }
    return backlog.waiting > 0 && newestToken(directory.sessions, id, clock.now()) ? backlog : null
  }

  /** Keeps 1 job for each webhook, so that a slow receiver delays no other. */
  #follow(): void {
    const { directory, jobRunner } = this.#o
    for (const [id, { job, client }] of this.#lines) {
      if (!this.#isStopped && directory.people.get(id)?.pushTo) continue
      this.#lines.delete(id)
      void jobRunner.stop([job])
      client.close()
    }
    for (const program of directory.programs()) {
      if (this.#isStopped || program.pushTo === null) continue
      const line = this.#lines.get(program.id) ?? this.#open(program)
      if (program.pushCa === line.pushCa) line.job.wake()
      else line.job.retry()
      line.pushCa = program.pushCa
    }
  }

  #open({ id, name, pushCa }: PersonRecord): Line {
    const run = (signal: AbortSignal) =>
      this.#sendAll(id, line, signal).catch((error: Error) => {
        signal.throwIfAborted()
        this.#o.logger.warn({ err: error, program: name }, 'an outgoing webhook could not deliver a message')
        throw new ReportedError(errorText(error))
      })
    const job = new Job({
      name: `webhook:${name}`,
      everyMs: pollMs,
      leaderOnly: true,
      backoff,
      stalledAfterMs: Infinity,
      run,
    })
    const line: Line = { sent: new Map(), client: this.#newClient(), pushCa, job, rejected: null }
    this.#lines.set(id, line)
    this.#o.jobRunner.start([job])
    return line
  }

  async #sendAll(id: string, line: Line, signal: AbortSignal): Promise<void> {
    const { directory, views, conversations, receipts } = this.#o
    const atStart = directory.people.get(id)
    for (const { no, id: channelId } of atStart ? assignedChannels(directory, atStart) : [])
      for (;;) {
        const route = this.#route(id, channelId)
        if (route === null) break
        const { program, channel } = route
        const delivered = views.mark(no, program.no)?.delivered ?? 0
        const after = Math.max(line.sent.get(no) ?? 0, delivered)
        // A receipt can be lost, for example while the cluster has no quorum.
        if (after > delivered) receipts.mark(no, program.no, after, 0)
        if (channel.head <= after) break
        const { text, head } = await conversations.page(program.no, channelId, { after, limit: pageEntries })
        // The next poll tries again, instead of spinning while the page is behind the directory.
        if (head <= after || this.#route(id, channelId) === null) break
        const entries = JSON.parse(`[${text}]`) as Entry[]
        for (const entry of entries) {
          signal.throwIfAborted()
          // It may have lost the right to it while the other server took the one before.
          if (this.#route(id, channelId) === null) break
          if (entry.kind === 'text' && !entry.deleted && !entry.data?.imported)
            await this.#sendOne(program, { channel, entry, line })
          line.sent.set(no, entry.seq)
          receipts.mark(no, program.no, entry.seq, 0)
        }
        // Retention has taken the rest.
        if (entries.length === 0) line.sent.set(no, head)
      }
  }

  /** Null unless this node is to forward the channel for the program now. */
  #route(id: string, channelId: string): { program: PersonRecord; channel: ChannelRecord } | null {
    const { directory } = this.#o
    const [program, channel] = [directory.people.get(id), directory.channels.get(channelId)]
    if (!program?.pushTo || program.isPaused || !channel || this.#isStopped || !this.#o.leads()) return null
    return mayRead(channel, program.no) && isAssigned(directory, program, channel)
      ? { program, channel }
      : null
  }

  async #sendOne(
    program: PersonRecord,
    { channel, entry, line }: { channel: ChannelRecord; entry: Entry; line: Line },
  ): Promise<void> {
    const { directory, logger, clock, folder, incidents } = this.#o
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
      const answer = msg`${new URL(url).host} answered ${status}`
      if (status >= 400 && status < 500 && !outageStatuses.includes(status))
        line.rejected = { key, count: rejections }
      if (line.rejected === null || rejections < maxRejections) throw new TextError(answer)
      logger.warn(
        { program: program.name, channel: channel.name, seq, status },
        'the webhook receiver rejected a message; skipping it',
      )
      incidents.report({
        level: 'warning',
        code: 'webhook-skipped',
        message: (count) =>
          msg`Outgoing webhooks skipped messages that the receiver rejected: ${count}. The latest: ${program.name}, message ${seq} of ${channelValue(channel)}; ${answer}.`,
        keepMs: keptFor.day,
      })
    }
    line.job.resetBackoff()
  }

  /** The hash of the program's newest token, which the other server makes from the token. */
  #keyOf(id: string): Buffer {
    const newest = newestToken(this.#o.directory.sessions, id, this.#o.clock.now())
    if (newest === undefined) throw new TextError(msg`The program has no valid token.`)
    return Buffer.from(newest.tokenHash, 'hex')
  }
}
