/**
 * Sends what comes in channels to other servers: 1. a commit wakes it on the node that leads · 2. each program's messages are posted one
 * after the other, signed · 3. its `delivered` mark moves on when the other server has taken one. So nothing is queued: what
 * waits stands in the channel, and another leader goes on where this one was.
 */

import { createHmac } from 'node:crypto'
import { request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { rootCertificates } from 'node:tls'
import type { Entry } from '@holdfast/api/contract/frames'
import type { Listeners } from '../../data/changes.ts'
import type { DataFolder } from '../../data/data-folder.ts'
import type { Part } from '../../data/part.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import { mayRead } from '../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../state/directory.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import type { Conversations } from '../messages/conversations.ts'
import type { MarkCollector } from '../messages/mark-collector.ts'
import { newestToken } from './newest-token.ts'

/** By it the other server knows who sends, and a webhook that another one feeds refuses: the two would never end. */
export const signatureHeader = 'Holdfast-Signature'

const answerMs = 10_000
/** Nobody reads the answer; who says more is cut off. */
const answerBytes = 65_536
/** The wait after a failure doubles from the first to the longest. */
const waitMs = { first: 1000, longest: 300_000 }
/** Tries of one message that the other server refuses by 4xx, before the next one has its turn. */
const mostRefusals = 8
const pageEntries = 50

export interface OutgoingOptions {
  directory: Directory
  conversations: Pick<Conversations, 'page'>
  marks: Pick<MarkCollector, 'mark'>
  views: Pick<ChannelViews, 'mark'>
  /** Whether this node does what one node does for all. */
  leads: () => boolean
  /** Has the facility's CA, by which other servers here are known; the public ones count too. */
  folder: Pick<DataFolder, 'trust'>
  clock: Pick<Clock, 'now'>
  logger: Logger
}

interface Line {
  /** Newest sequence that was sent, by number of the channel; the marks follow a moment later. */
  sent: Map<number, number>
  failures: number
  isBusy: boolean
  /** Something came while it was busy. */
  isCalled: boolean
  timer?: NodeJS.Timeout
}

/** The other server has not taken a message. */
class NotTaken extends Error {
  readonly isRefusal: boolean
  constructor(message: string, isRefusal: boolean) {
    super(message)
    this.isRefusal = isRefusal
  }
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
  #isStopped = false

  constructor(options: OutgoingOptions) {
    this.#o = options
  }

  start(): void {
    this.#wake()
  }

  stop(): void {
    this.#isStopped = true
    for (const { timer } of this.#lines.values()) clearTimeout(timer)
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
      line = { sent: new Map(), failures: 0, isBusy: false, isCalled: false }
      this.#lines.set(id, line)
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
      const ms = Math.min(waitMs.longest, waitMs.first * 2 ** line.failures)
      line.failures += 1
      const program = this.#o.directory.people.get(id)?.name
      this.#o.logger.warn(
        { err: error, program, retryInMs: ms },
        'a message could not be sent to another server',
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
        const after = Math.max(line.sent.get(no) ?? 0, views.mark(no, program.no)?.delivered ?? 0)
        if (channel.head <= after) break
        const { text, head } = await conversations.page(program.no, channelId, { after, limit: pageEntries })
        const entries = JSON.parse(`[${text}]`) as Entry[]
        for (const entry of entries) {
          // It may have lost the right to it while the other server took the one before.
          if (this.#active(id) === null || !mayRead(directory.channels.get(channelId), program.no)) break
          if (entry.kind === 'text' && !entry.deleted) await this.#sendOne(program, { channel, entry, line })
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
    const { directory, logger } = this.#o
    const { seq, from, body, at, priority = 'normal' } = entry
    const text = JSON.stringify({
      channel: { id: channel.id, name: channel.name },
      seq,
      from: { id: from, name: directory.people.get(from)?.displayName ?? from },
      at,
      text: body,
      priority,
    })
    try {
      await this.#post(program, text, `${channel.id}-${seq}`)
    } catch (error) {
      if (!(error instanceof NotTaken && error.isRefusal) || line.failures < mostRefusals) throw error
      logger.warn(
        { err: error, program: program.name, seq },
        'another server refuses a message, which is left out',
      )
    }
    line.failures = 0
  }

  /** @throws NotTaken */
  #post({ id, pushTo }: PersonRecord, text: string, key: string): Promise<void> {
    const { clock, folder } = this.#o
    const url = new URL(pushTo ?? '')
    const at = Math.floor(clock.now() / 1000)
    const options = {
      method: 'POST',
      timeout: answerMs,
      headers: {
        'Content-Type': 'application/json',
        'Content-Length': Buffer.byteLength(text),
        'Idempotency-Key': key,
        [signatureHeader]: `t=${at},v1=${createHmac('sha256', this.#keyOf(id)).update(`${at}.${text}`).digest('hex')}`,
      },
    }
    return new Promise((resolve, reject) => {
      const answered = (status: number) =>
        status >= 200 && status < 300
          ? resolve()
          : reject(
              new NotTaken(`${url.host} answered ${status}`, status >= 400 && status < 500 && status !== 429),
            )
      const request =
        url.protocol === 'http:'
          ? httpRequest(url, options)
          : httpsRequest(url, { ...options, ca: [...rootCertificates, folder.trust.authority.certificate] })
      request.on('response', (response) => {
        let bytes = 0
        response.on('data', (chunk: Buffer) => {
          bytes += chunk.length
          if (bytes > answerBytes) response.destroy()
        })
        answered(response.statusCode ?? 0)
      })
      // An answer that switches protocols ends without either of the other events.
      request.on('close', () => reject(new NotTaken(`${url.host} gave no answer`, false)))
      request.on('timeout', () => request.destroy(new Error(`no answer in ${answerMs / 1000} s`)))
      request.on('error', (error) => reject(new NotTaken(`${url.host}: ${error.message}`, false)))
      request.end(text)
    })
  }

  /** The hash of the program's newest token, which the other server makes from the token. */
  #keyOf(id: string): Buffer {
    const newest = newestToken(this.#o.directory.sessions, id, this.#o.clock.now())
    if (newest === undefined) throw new NotTaken('the program has no token any more', false)
    return Buffer.from(newest.tokenHash, 'hex')
  }
}
