import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { MessagePost, PostedView } from '@holdfast/api/contract/messages'
import { findByName } from '@holdfast/api/contract/name-text'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Log } from '../../../log/log.ts'
import { may } from '../../../state/conversation.ts'
import type { ChannelRecord, PersonRecord } from '../../../state/directory.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import type { Enclosure, Received, SpooledAlarm } from './alarm.ts'
import { AlarmFiles, type AlarmUploads, deferred, type StoredAttachments } from './alarm-files.ts'
import { messageText } from './alarm-text.ts'
import { type ClientPosterOptions, postForClient } from './client-poster.ts'
import type { Drops } from './drops.ts'
import { AlarmHistory } from './history/alarm-history.ts'
import { type History, historyLimits, type Lookup } from './history/entry.ts'
import { ReturnWatch } from './history/return-watch.ts'
import { SiteHistory } from './history/site-history.ts'
import { alarmFields, callerOf, delayNotes, inChannel, outdatedNote } from './message-fields.ts'
import { postReport } from './post-report.ts'
import { RequestPoster, type RequestPosterOptions } from './request-poster.ts'
import type { Journal } from './spool/journal.ts'

const postLimits = {
  /** Least time between 2 writes to the log that only verify a repeat. */
  verifyEveryMs: 100,
  /** From its receipt, a possible copy waits this long for the device's next alarm. */
  doubtMs: 500,
} as const

export interface AlarmPosterOptions
  extends RequestPosterOptions,
    Omit<ClientPosterOptions, keyof RequestPosterOptions> {
  log: Pick<Log, 'admit' | 'readIndex'>
  journal: Journal
  uploads: AlarmUploads
  drops: Pick<Drops, 'add'>
  sleep: (ms: number) => Promise<void>
}

export interface Delivery {
  alarm: Received
  /** The alarm's current record, and those of its device that wait behind it. */
  queue: () => SpooledAlarm[]
  enclosure: () => Promise<Enclosure | null>
  onStored: (channel: string) => void
}

type Addressed = Pick<Received, 'program' | 'to' | 'request'>

/** Only a definite refusal drops an alarm. */
export const isTemporary = (error: unknown): boolean =>
  !(error instanceof HoldfastError) || errorStatus[error.code] === 429 || errorStatus[error.code] >= 500

/** Stores an alarm in its channels, unless it is a repeat. At an edge node, an alarm in the outbox counts as stored. */
export class AlarmPoster {
  readonly #files: AlarmFiles
  readonly #o: AlarmPosterOptions
  readonly history: History
  readonly requests: RequestPoster
  readonly returns: ReturnWatch
  /** This node has applied everything that the cluster committed before this monotonic time. */
  #currentAt = Number.NEGATIVE_INFINITY

  constructor(options: AlarmPosterOptions) {
    this.#files = new AlarmFiles(options)
    this.#o = options
    this.history = options.isEdge ? new SiteHistory(options) : new AlarmHistory(options)
    this.requests = new RequestPoster(options, this.history)
    this.returns = new ReturnWatch(options, this.history)
  }

  appliedSeqs(alarm: SpooledAlarm): Record<string, number> {
    const program = this.#o.directory.people.get(alarm.programId)
    if (program === undefined) return {}
    const received = { ...alarm, program }
    return Object.fromEntries(
      this.channelsOf(received).map(({ id }) => [id, this.history.appliedSeq?.(received, id) ?? 0]),
    )
  }

  /** As far as this node knows now. */
  isRepeat(delivery: Delivery): boolean {
    return this.channelsOf(delivery.alarm).every(
      (channel) => this.#lookUp(delivery, channel).repeats !== null,
    )
  }

  /** @throws if a channel does not have the alarm; a temporary failure takes precedence */
  async post(delivery: Delivery): Promise<{ hasPosted: boolean; hasDeferredFiles: boolean }> {
    const { alarm } = delivery
    const { drops, clock } = this.#o
    const isCurrent =
      this.#currentAt > Math.max(alarm.receivedAt, clock.monotonic() - postLimits.verifyEveryMs)
    if (this.#isCluster && !isCurrent) await this.#catchUp()
    const { request, client } = alarm
    if (client !== undefined) {
      await postForClient(this.#o, { ...alarm, client }, isTemporary)
      return { hasPosted: true, hasDeferredFiles: false }
    }
    if (request !== undefined) {
      const hasPosted = await this.requests.postSpooled({ ...alarm, request }, delivery.queue().slice(1))
      return { hasPosted, hasDeferredFiles: false }
    }
    let uploading: Promise<StoredAttachments> | undefined
    const attachments = () => (uploading ??= this.#files.store(delivery, callerOf(alarm)))
    const errors: unknown[] = []
    const missing = this.channelsOf(alarm).filter(({ id }) => !alarm.storedIn.includes(id))
    const outcomes = await Promise.all(
      missing.map((channel) =>
        this.#postTo(channel, delivery, attachments).catch((error) => void errors.push(error)),
      ),
    )
    for (const [n, channel] of this.#isCluster ? missing.entries() : [])
      this.returns.note(alarm, channel, outcomes[n] === 'repeat')
    if (errors.length > 0) throw errors.find(isTemporary) ?? errors[0]
    // An edge node may have stopped between posting the text and spooling its attachments.
    const mayOweFiles = this.#o.isEdge && alarm.isRetry && alarm.kind !== 'attachments'
    const uploaded = await uploading
    const owed = mayOweFiles ? await attachments() : uploaded
    if (uploaded !== deferred)
      for (const note of uploaded?.notes ?? []) drops.add(alarm, 'attachment', inEnglish(note))
    const hasPosted = outcomes.some((outcome) => outcome !== 'repeat')
    if (outcomes.includes('truncated')) drops.add(alarm, 'truncated', 'the text is longer than a message')
    if (!hasPosted) drops.add(alarm, 'repeat', alarm.device)
    return { hasPosted, hasDeferredFiles: owed === deferred }
  }

  /**
   * A node that was isolated must first apply the alarms that the other nodes have stored. A node that has just become isolated
   * must not propose the alarm: the log would store that text on the node's return, without a delay note.
   */
  async #catchUp(): Promise<void> {
    this.#o.log.admit()
    await this.#o.log.readIndex().catch((cause) => {
      throw new HoldfastError('no-quorum', 'This node cannot reach a quorum.', { cause })
    })
  }

  /** The alarm's channels that this node has. */
  channelsOf(alarm: Addressed): ChannelRecord[] {
    return this.routeOf(alarm).channels
  }

  /** The program's assigned channels that the device names, or else all in which it may post. An edge node may know some only by name. */
  routeOf({ program, to, request }: Addressed): {
    channels: ChannelRecord[]
    /** Their IDs. */
    unreplicated: string[]
  } {
    const { directory } = this.#o
    const requested = request && directory.channels.get(request.channel)
    if (request) return { channels: requested ? [requested] : [], unreplicated: [] }
    const local = assignedChannels(directory, program)
    const remote = directory.sources
      .get(program.id)
      .routes.filter(({ id }) => !local.some((channel) => channel.id === id))
    const named = new Set(to.flatMap((name) => findByName([...local, ...remote], name)?.id ?? []))
    const isTarget = (id: string, maySend: boolean) => (named.size > 0 ? named.has(id) : maySend)
    return {
      channels: local.filter((channel) => isTarget(channel.id, may('send', channel, program))),
      unreplicated: remote.filter(({ id, maySend }) => isTarget(id, maySend)).map(({ id }) => id),
    }
  }

  get #isCluster(): boolean {
    return !this.#o.isEdge && this.#o.directory.nodes.size > 1
  }

  #lookUp({ alarm, queue }: Delivery, channel: ChannelRecord): Lookup {
    return this.history.lookUp(inChannel(this.#o, alarm, channel), channel.id, queue())
  }

  /** The data by which other nodes recognize their copies of the alarm. */
  #intakeData({ receivedAt, stamp, kind }: Received, checkedAt: number): Pick<MessageData, 'intake'> {
    const { clock } = this.#o
    if (!this.#isCluster) return {}
    return {
      intake: {
        receivedAt: Math.round(clock.now() - (clock.monotonic() - receivedAt)),
        ...(stamp && { stamp }),
        ...(kind === 'all-clear' && { clearsUntil: checkedAt }),
      },
    }
  }

  async #postTo(
    record: ChannelRecord,
    delivery: Delivery,
    attachments: () => Promise<StoredAttachments>,
  ): Promise<'stored' | 'truncated' | 'repeat'> {
    const { alarm, onStored } = delivery
    const { id: channel, lastAt } = record
    const { clock, sleep, drops, isEdge } = this.#o
    for (let attempt = 0; attempt < historyLimits.attempts; attempt++) {
      let lookup = this.#lookUp(delivery, record)
      const waitMs = alarm.receivedAt + postLimits.doubtMs - clock.monotonic()
      if (lookup.isDoubtful && waitMs > 0) {
        await sleep(waitMs)
        lookup = this.#lookUp(delivery, record)
      }
      const { newId, repeats, isRelayed, isOutdated, latestAt = 0 } = lookup
      const isRepeat = repeats !== null
      const isCurrent = !this.#isCluster || attempt > 0 || this.#currentAt > alarm.receivedAt
      if (isRepeat && (isCurrent || repeats.isCopy)) {
        if (repeats.isCopy) this.history.advance(alarm, channel, repeats)
        onStored(channel)
        return 'repeat'
      }
      // Another node may have stored a newer state that this one has not applied yet. Sending the stored id again is a read barrier.
      if (isRepeat) await sleep(Math.max(0, this.#currentAt + postLimits.verifyEveryMs - clock.monotonic()))
      const { ids, notes } = isRepeat ? { ids: [], notes: [] } : await attachments()
      const id = isRepeat ? repeats.id : newId
      const send = async (files: string[], ...more: NodeText[]) => {
        const { text, nodeText, isTruncated } = messageText({
          sender: senderOf(alarm, isRelayed),
          text: alarm.text,
          nodeText: alarm.nodeText,
          notes: [
            ...(alarm.notes ?? []),
            ...notes,
            ...more,
            ...delayNotes(alarm, clock),
            ...(isOutdated ? [outdatedNote] : []),
          ],
        })
        const occasion = {
          id,
          isOutdated,
          later: delivery.queue().slice(1),
          isPlain: text === alarm.text && files.length === 0,
        }
        const message = {
          channel,
          id,
          text,
          nodeText,
          ...alarmFields(this.#o, inChannel(this.#o, alarm, record), record, occasion),
          ...this.#intakeData(alarm, Math.max(lastAt, latestAt)),
          ...(files.length > 0 && { files }),
        }
        return { ...(await this.#store(message, alarm)), isTruncated }
      }
      const { seq, duplicate, isTruncated } = await send(ids).catch(async (error: unknown) => {
        // The channel's file quota must not keep the text out.
        if (ids.length === 0 || !(error instanceof HoldfastError) || error.code !== 'too-many') throw error
        const note = msg`The attachments were not stored. ${error.text ?? error.message}`
        drops.add(alarm, 'attachment', inEnglish(note))
        return await send([], note)
      })
      // A duplicate does not show that the alarm is still the device's latest one.
      if (duplicate && !isEdge) continue
      // The attachments must not hide that the device's next mail is a repeat.
      if (!isEdge || alarm.kind !== 'attachments') this.history.advance(alarm, channel, { id, seq })
      onStored(channel)
      return isTruncated ? 'truncated' : 'stored'
    }
    throw new Error('repeated conflicts with other nodes that store alarms from this address')
  }

  async #store(message: MessagePost, alarm: Received): Promise<PostedView> {
    const startedAt = this.#o.clock.monotonic()
    const posted = await postReport(this.#o, alarm, message, callerOf(alarm))
    this.#currentAt = Math.max(this.#currentAt, startedAt)
    return posted
  }
}

/** The program's name identifies a device only if no other device uses the program. */
export function senderOf(
  { program, address, device, text, request }: Omit<Received, 'receivedAt' | 'isRetry'>,
  isRelayed: boolean,
): string[] {
  const isShared = !request && hasSeveralAddresses(program)
  const isNamed = device === address || text.slice(0, 200).split(/[\s:]/).includes(device)
  return [...(isShared ? [address] : []), ...((isShared || isRelayed) && device && !isNamed ? [device] : [])]
}

const hasSeveralAddresses = ({ networks }: PersonRecord): boolean =>
  networks.length > 1 || networks.some((network) => !/^[^/]*$|^[^:]*\/32$|\/128$/.test(network))
