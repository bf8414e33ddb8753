/**
 * Stores a report whose sender names the channel. A refused sender may retry at any node while the spool also holds the report,
 * so each side looks for the other's message first.
 */
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import type { PostedView } from '@holdfast/api/contract/messages'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { ChannelRecord } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import type { QueuedAlarms } from '../runtime/queued-alarms.ts'
import type { PostRequest, Received, SpooledAlarm } from './alarm.ts'
import { messageText } from './alarm-text.ts'
import { copyLimits } from './history/copies.ts'
import { type History, historyLimits } from './history/entry.ts'
import {
  alarmFields,
  callerOf,
  changesNothing,
  delayNotes,
  type FieldContext,
  inChannel,
  outdatedNote,
} from './message-fields.ts'
import { type PostReportOptions, postReport, type ReportPost } from './post-report.ts'

/** A note may have displaced the end of a text of this many characters. */
const longText = 8000

export interface RequestPosterOptions extends FieldContext, PostReportOptions {
  db: Database.Database
  liveAlarms: {
    readonly overlay: FieldContext['liveAlarms']['overlay'] & Pick<QueuedAlarms, 'ofRef' | 'withContent'>
  }
  isEdge: boolean
}

export type Requested = Received & { request: PostRequest }

interface StoredSince {
  body: string
  alarmKey: string | null
  allClear: 1 | null
  /** Null: it did not wait in a spool. */
  receivedAt: number | null
}

interface StoredRequest {
  body: string
  /** Null: it did not wait in a spool. */
  spooledUntil: number | null
}

interface Turn {
  fingerprint: string
  /** The end of the earlier reports with other content. */
  after: Promise<void> | undefined
  done: Promise<void>
}

type Store = (id: string | undefined) => Promise<PostedView>

/** Whether a node keeps the report if it cannot store it. The sender of any other message is only told to retry. */
export const isAlarm = ({ terms, kind, priority }: SpooledAlarm): boolean =>
  terms?.ack !== undefined || kind === 'all-clear' || priority === 'urgent'

export class RequestPoster {
  readonly #o: RequestPosterOptions
  readonly #history: History
  /** By report ID, the first attempts without an answer. An outage may have spooled their reports meanwhile. */
  readonly #writing = new Map<string, Promise<void>>()
  /** By fault, its latest unanswered requests. */
  readonly #turns = new Map<string, Turn>()

  constructor(options: RequestPosterOptions, history: History) {
    this.#o = options
    this.#history = history
  }

  /** @param defaultId the message's ID if neither the sender nor the history gives one */
  post(alarm: Requested, caller: Caller, defaultId?: string): Promise<PostedView> {
    const store: Store = (id = defaultId) => postReport(this.#o, alarm, this.#messageOf(alarm, id), caller)
    const start = () => this.#postOnce(alarm, store, false)
    const posting = isAlarm(alarm) ? this.#inTurn(alarm, start) : start()
    const forget = () => void this.#writing.delete(alarm.id)
    this.#writing.set(alarm.id, posting.then(forget, forget))
    return posting
  }

  /** Checking a retry can take a second write, which must not follow a newer report about the same fault. Equal reports need not wait for each other. */
  #inTurn(alarm: Requested, start: () => Promise<PostedView>): Promise<PostedView> {
    const { programId, request, key, fingerprint } = alarm
    const fault = `${programId} ${request.channel} ${key}`
    const last = this.#turns.get(fault)
    const after = last?.fingerprint === fingerprint ? last.after : last?.done
    const posting = after ? after.then(start) : start()
    const forget = () => void (this.#turns.get(fault) === turn && this.#turns.delete(fault))
    const turn: Turn = { fingerprint, after, done: Promise.allSettled([last?.done, posting]).then(forget) }
    this.#turns.set(fault, turn)
    return posting
  }

  /** This node must have applied everything that the cluster has committed. @returns false if a retry has stored it already */
  async postSpooled(alarm: Requested, later: readonly SpooledAlarm[]): Promise<boolean> {
    const { clock } = this.#o
    await this.#writing.get(alarm.id)
    const waitedMs = clock.monotonic() - alarm.receivedAt
    const receivedAt = Math.round(clock.now() - waitedMs)
    const stored = this.#storedSince(alarm, receivedAt - copyLimits.orderMs)
    const alarmKey = alarm.terms.alarmKey
    const isCopy = (each: StoredSince | undefined) => each !== undefined && hasText(each.body, alarm.text)
    const about = stored.filter((each) =>
      each.alarmKey === null ? isCopy(each) : each.alarmKey === alarmKey,
    )
    const direct = about.filter((each) => each.receivedAt === null)
    // A fault that another spool has stored may since have been cleared, and this may be its return.
    if (direct.some(isCopy) || isCopy(about.at(-1))) return false
    const isOutdated =
      alarm.kind === 'all-clear' &&
      about.some((each) => !each.allClear && (each.receivedAt ?? Infinity) > receivedAt + copyLimits.orderMs)
    const send = (request: PostRequest, id: string | undefined) => {
      const message = {
        ...this.#messageOf({ ...alarm, request }, id, { later, isOutdated }),
        intake: { receivedAt },
      }
      return postReport(this.#o, alarm, message, callerOf(alarm))
    }
    const { reply, files, ...bare } = alarm.request
    const store: Store = (id) =>
      send(alarm.request, id).catch((error: unknown) => {
        // Its sender can no longer correct these options, and they must not keep the alarm out.
        if ((reply ?? files) === undefined || !(error instanceof HoldfastError) || isTransient(error.code))
          throw error
        return send(bare, id)
      })
    return !(await this.#postOnce(alarm, store, true)).duplicate
  }

  async #postOnce(alarm: Requested, store: Store, isSpooled: boolean): Promise<PostedView> {
    const { id, sourceId } = alarm.request
    if (id === undefined)
      return await (sourceId === undefined && !isAlarm(alarm)
        ? store(undefined)
        : this.#postUnlessRetry(alarm, store, isSpooled))
    // An edge node does not report the duplicate of a message that is still queued.
    const isQueued = this.#o.liveAlarms.overlay.ofRef({ from: alarm.programId, id })?.seq === 0
    const posted = await store(id)
    if (!(posted.duplicate || isQueued) || !this.#isOtherAlarm(alarm, posted)) return posted
    return await this.#postUnlessRetry(
      { ...alarm, request: { ...alarm.request, sourceId: id } },
      store,
      isSpooled,
    )
  }

  /** A retry is identical to the latest request with its `sourceId`, or to a request that a spool has just stored. */
  async #postUnlessRetry(received: Requested, store: Store, isSpooled: boolean): Promise<PostedView> {
    const channel = this.#channelOf(received)
    const lookUp = () => {
      const run = changesNothing(this.#o, received, channel) ? 'continues' : 'begins'
      return this.#history.lookUp({ ...received, run }, channel.id, [])
    }
    for (let attempt = 0; attempt < historyLimits.attempts; attempt++) {
      const { repeats, newId } = lookUp()
      if (repeats === null && received.request.sourceId === undefined && !isSpooled)
        return await store(undefined)
      // Sending a stored ID again is a read barrier: another node may have stored a newer state.
      const posted = await store(repeats?.id ?? newId)
      if (!posted.duplicate) this.#history.advance(received, channel.id, posted)
      if (!posted.duplicate || this.#o.isEdge || lookUp().repeats?.id === posted.id) return posted
    }
    throw new HoldfastError('busy', 'Other nodes are storing posts with the same id. Try again.')
  }

  /** A sender that uses a sensor's name as `id` must not lose that sensor's next alarm, nor a button its second call. */
  #isOtherAlarm(alarm: Requested, { id, seq }: PostedView): boolean {
    const { db, liveAlarms, clock } = this.#o
    if (alarm.protocol === 'node' || (alarm.terms.ack === undefined && alarm.kind !== 'all-clear'))
      return false
    const channel = this.#channelOf(alarm)
    const first = liveAlarms.overlay.ofRef({ from: alarm.programId, id })
    const queued = seq === 0 && first
    const sql = `SELECT body, iif(data ->> 'intake' IS NULL, NULL, at) AS spooledUntil FROM message WHERE key = ? AND revision IS NULL`
    const stored: Partial<StoredRequest> | undefined = queued
      ? liveAlarms.overlay.withContent(queued).content
      : (prepared(db, sql).get(messageKey(channel.no, seq)) as StoredRequest | undefined)
    if (stored?.body === undefined) return false
    if (!hasText(stored.body, alarm.text)) return true
    // The sender of a spooled request got an error, so it retries even if people have answered meanwhile.
    const isRetryDue = clock.now() - (stored.spooledUntil ?? -Infinity) < historyLimits.retryMs
    const isAnswered = first?.closed !== null && !changesNothing(this.#o, alarm, channel)
    return alarm.terms.ack !== undefined && isAnswered && !isRetryDue
  }

  /** The sender's latest messages in the channel, oldest first. */
  #storedSince(alarm: Requested, since: number): StoredSince[] {
    const { no } = this.#channelOf(alarm)
    const sql = `SELECT body, data ->> 'alarmKey' AS alarmKey, data ->> 'allClear' AS allClear, data ->> '$.intake.receivedAt' AS receivedAt
      FROM (SELECT * FROM message WHERE key > ? AND key < ? ORDER BY key DESC LIMIT ${historyLimits.requestScan})
      WHERE sender = ? AND kind = 0 AND at >= ? ORDER BY key`
    return prepared(this.#o.db, sql).all(
      messageKey(no, 0),
      messageKey(no + 1, 0),
      alarm.program.no,
      since,
    ) as StoredSince[]
  }

  #messageOf(
    received: Requested,
    id: string | undefined,
    spooled?: { later: readonly SpooledAlarm[]; isOutdated: boolean },
  ): ReportPost {
    const { channel: channelId, format, reply, files } = received.request
    const channel = this.#channelOf(received)
    const notes = [
      ...(received.notes ?? []),
      ...(spooled ? delayNotes(received, this.#o.clock) : []),
      ...(spooled?.isOutdated ? [outdatedNote] : []),
    ]
    const { text, nodeText } = messageText({ ...received, sender: [], notes })
    const occasion = { id: id ?? '', later: [], ...spooled, isPlain: notes.length === 0 }
    const fields = alarmFields(this.#o, inChannel(this.#o, received, channel), channel, occasion)
    return { channel: channelId, id, text, nodeText, format, reply, files, ...fields }
  }

  /** The channel's rules refuse one that does not exist. */
  #channelOf({ request }: Requested): Pick<ChannelRecord, 'id' | 'no'> {
    return this.#o.directory.channels.get(request.channel) ?? { id: request.channel, no: 0 }
  }
}

/** Whether a stored message has this text, with or without a node's notes. */
const hasText = (body: string, text: string): boolean =>
  body === text ||
  body.startsWith(`${text}\n[`) ||
  (text.length > longText && body.endsWith(']') && body.startsWith(text.slice(0, longText)))
