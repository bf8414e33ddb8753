import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import type { MessagePost, MessagesApi, PostedView } from '@holdfast/api/contract/messages'
import { findByName } from '@holdfast/api/contract/name-text'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../platform/clock.ts'
import { may } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import type { FileUploads } from '../../files/upload/file-uploads.ts'
import type { Received } from './alarm.ts'
import { type StoredAttachments, storeAttachments } from './alarm-files.ts'
import { AlarmHistory, type History } from './alarm-history.ts'
import { messageText } from './alarm-text.ts'
import type { Drops } from './drops.ts'
import { SiteHistory } from './site-history.ts'

const postLimits = {
  /** A temporary failure is retried for this long after the alarm arrived, because the device may send only once. */
  retryForMs: 120_000,
  retryEveryMs: 1000,
  /** Least time between 2 writes to the log that only verify a repeat. */
  verifyEveryMs: 100,
  /** Ids tried for one alarm while other nodes keep storing alarms from the same address. */
  attempts: 20,
} as const

export interface AlarmPosterOptions {
  db: Database.Database
  directory: Directory
  messages: Pick<MessagesApi, 'post'>
  uploads: Pick<FileUploads, 'begin'> | null
  isEdge: boolean
  drops: Pick<Drops, 'add'>
  clock: Pick<Clock, 'monotonic' | 'now'>
  sleep: (ms: number) => Promise<void>
}

export interface Delivery {
  alarm: Received
  /** Shown after the text. */
  notes: readonly string[]
  /** It is posted even if it is a repeat, because its notes are news. */
  isForced: boolean
  /** The alarm from the same address that waits behind it. */
  next: () => Received | undefined
}

/** Stores an alarm in its channels, unless it is a repeat. At an edge node, an alarm in the outbox counts as stored. */
export class AlarmPoster {
  readonly #o: AlarmPosterOptions
  readonly #history: History
  /** This node has applied everything that the cluster committed before this monotonic time. */
  #currentAt = Number.NEGATIVE_INFINITY

  constructor(options: AlarmPosterOptions) {
    this.#o = options
    this.#history = options.isEdge ? new SiteHistory(options.clock) : new AlarmHistory(options)
  }

  /** As far as this node knows now. */
  isRepeat(delivery: Delivery): boolean {
    return this.#channels(delivery.alarm).every(({ id }) => this.#lookUp(delivery, id).repeats !== null)
  }

  /** @returns whether every one of its channels has the alarm */
  async post(delivery: Delivery): Promise<boolean> {
    const { alarm } = delivery
    const { drops } = this.#o
    let uploading: Promise<StoredAttachments> | undefined
    const attachments = () =>
      (uploading ??= storeAttachments(alarm, this.#o, callerOf(alarm)).then((stored) => {
        for (const note of stored.notes) drops.add(alarm, 'attachment', note)
        return stored
      }))
    const outcomes = await Promise.all(
      this.#channels(alarm).map(({ id, name }) =>
        this.#postTo(id, delivery, attachments).catch((error: Error) => ({
          failure: `${name}: ${error.message}`,
        })),
      ),
    )
    const failures = outcomes.flatMap((outcome) => (typeof outcome === 'string' ? [] : outcome.failure))
    if (outcomes.length === 0) failures.push('no channel accepts messages from the program')
    if (failures.length > 0) drops.add(alarm, 'not-stored', failures.join('; '))
    else if (outcomes.includes('truncated'))
      drops.add(alarm, 'truncated', 'the text is longer than a message')
    else if (!outcomes.includes('stored')) drops.add(alarm, 'repeat', alarm.device)
    return failures.length === 0
  }

  /** The program's channels that the device names, or else all in which it may post. */
  #channels({ program, to }: Received): ChannelRecord[] {
    const all = [...this.#o.directory.channelsOf(program.no)]
    const named = [...new Set(to.flatMap((name) => findByName(all, name) ?? []))]
    return named.length > 0 ? named : all.filter((channel) => may('send', channel, program))
  }

  get #isCluster(): boolean {
    return !this.#o.isEdge && this.#o.directory.nodes.size > 1
  }

  #lookUp({ alarm, next }: Delivery, channel: string) {
    return this.#history.lookUp(alarm, channel, this.#isCluster ? next() : undefined)
  }

  async #postTo(
    channel: string,
    delivery: Delivery,
    attachments: () => Promise<StoredAttachments>,
  ): Promise<'stored' | 'truncated' | 'repeat'> {
    const { alarm, isForced } = delivery
    const { clock, sleep, drops } = this.#o
    for (let attempt = 0; attempt < postLimits.attempts; attempt++) {
      const { newId, repeats, isRelayed } = this.#lookUp(delivery, channel)
      const isRepeat = repeats !== null && !(isForced && attempt === 0)
      const isCurrent = !this.#isCluster || attempt > 0 || this.#currentAt > alarm.receivedAt
      if (isRepeat && (isCurrent || !repeats.isLatest)) {
        this.#history.advance(alarm, channel, repeats)
        return 'repeat'
      }
      // Another node may have stored a newer state that this one has not applied yet. Sending the stored id again is a read barrier.
      if (isRepeat) await sleep(Math.max(0, this.#currentAt + postLimits.verifyEveryMs - clock.monotonic()))
      const { ids, notes } = isRepeat ? { ids: [], notes: [] } : await attachments()
      const id = isRepeat ? repeats.id : newId
      const send = async (files: string[], ...more: string[]) => {
        const { text, isTruncated } = messageText({
          sender: senderOf(alarm, isRelayed),
          text: alarm.text,
          notes: [...notes, ...more, ...delivery.notes],
        })
        const message = {
          channel,
          id,
          text,
          priority: alarm.priority,
          ...alarm.ruled,
          ...(files.length > 0 && { files }),
        }
        return { ...(await this.#store(message, alarm)), isTruncated }
      }
      const { seq, duplicate, isTruncated } = await send(ids).catch(async (error: unknown) => {
        // The channel's file quota must not keep the text out.
        if (ids.length === 0 || !(error instanceof HoldfastError) || error.code !== 'too-many') throw error
        const note = `The attachments were not stored. ${error.message}`
        drops.add(alarm, 'attachment', note)
        return await send([], note)
      })
      // A duplicate does not show that the alarm is still the device's latest one.
      if (duplicate) continue
      this.#history.advance(alarm, channel, { id, seq })
      return isTruncated ? 'truncated' : 'stored'
    }
    throw new Error('repeated conflicts with other nodes that store alarms from this address')
  }

  async #store(message: MessagePost, alarm: Received): Promise<PostedView> {
    const { messages, clock, sleep } = this.#o
    for (;;) {
      const startedAt = clock.monotonic()
      try {
        const posted = await messages.post(message, callerOf(alarm))
        this.#currentAt = Math.max(this.#currentAt, startedAt)
        return posted
      } catch (error) {
        const isWorthWaiting = error instanceof HoldfastError && isTransient(error.code)
        if (!isWorthWaiting || clock.monotonic() >= alarm.receivedAt + postLimits.retryForMs) throw error
        await sleep(postLimits.retryEveryMs)
      }
    }
  }
}

const callerOf = ({ program, address }: Received): Caller => ({
  sessionId: deviceSession,
  personId: program.id,
  name: program.name,
  displayName: program.displayName,
  role: program.role,
  deviceId: null,
  remote: address,
})

/** The program's name identifies a device only if no other device uses the program. */
function senderOf({ program, address, device, text }: Received, isRelayed: boolean): string[] {
  const isShared = hasSeveralAddresses(program)
  const isNamed = device === address || text.slice(0, 200).split(/[\s:]/).includes(device)
  return [...(isShared ? [address] : []), ...((isShared || isRelayed) && device && !isNamed ? [device] : [])]
}

const hasSeveralAddresses = ({ networks }: PersonRecord): boolean =>
  networks.length > 1 || networks.some((network) => !/^[^/]*$|^[^:]*\/32$|\/128$/.test(network))
