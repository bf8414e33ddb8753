import { writtenDigest } from '@holdfast/api/client/signed'
import { refusalOf } from '@holdfast/api/contract/access'
import { dutyNoticeKind } from '@holdfast/api/contract/duty-notices'
import { HoldfastError, isTransient, textOfError } from '@holdfast/api/contract/errors'
import { heartbeatFailureKey } from '@holdfast/api/contract/heartbeats'
import { operations } from '@holdfast/api/contract/operations'
import { unknownWriter, type Writer } from '../../../../edge/link/protocol.ts'
import type { Log } from '../../../../log/log.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { type LeftMessage, undeliveredContent } from '../../../../state/apply/undelivered.ts'
import { asCommand } from '../../../../state/command-shape.ts'
import { isMember } from '../../../../state/conversation.ts'
import { directChannelId, findDirect } from '../../../../state/direct-pairs.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../../state/directory.ts'
import { retentionDaysOf } from '../../../../state/facility-settings.ts'
import { silenceKeys } from '../../../../state/heartbeat-addresses.ts'
import { isProvisional } from '../../../../state/keys.ts'
import { deviceSession } from '../../../../state/newest-token.ts'
import { nodeTextData } from '../../../../state/node-text-data.ts'
import {
  decodeOperation,
  frameOf,
  isOperationCommand,
  type Operation,
  operationOf,
} from '../../../../state/operations/codec.ts'
import { isPagerOperation } from '../../../../state/pager-session.ts'
import type { ReceiptRow } from '../../../../state/receipt-row.ts'
import { hasRingingRule } from '../../../../state/site-alert-rules.ts'
import type { Conversations, Settled } from '../../../messaging/messages/conversations.ts'
import { isPostingProgram } from '../../../messaging/tokens/site-programs.ts'
import { forwarded } from '../link/edge-frames.ts'
import { DelegatedSessions, type DelegatedSessionsOptions } from './delegated-sessions.ts'
import { signedForms } from './signed-operation.ts'

/** Between two tries to propose an entry that is refused for now. */
const againMs = 100
/** An entry that can be neither stored nor set aside stays at its site, which says it again after so long. */
const putOffMs = 3_600_000
const dayMs = 86_400_000

/** Whether the core may take the same entry later: nothing of it is decided. */
export const isForNow = ({ code }: HoldfastError): boolean => isTransient(code) || code === 'disk-full'

export interface ForwardedWritesOptions extends DelegatedSessionsOptions {
  log: Pick<Log, 'admit'>
  clock: Pick<Clock, 'now'>
  conversations: Conversations
  /** Whether the edge gets a channel. */
  has: (channelNo: number) => boolean
  /** A channel's head at the edge node when the link opened or the courier file was written. */
  firstHead?: (channelNo: number) => number | undefined
  /** Whether somebody has ever signed in at the edge. */
  wasThere: (personId: string) => boolean
  /** The edge node was removed: nothing is stored, and everything set aside for who wrote it. */
  isRemoved?: true
  /** Whether somebody has got back the entry with this id, whatever they did with it. */
  wasUndelivered: (personId: string, id: string) => boolean
  /** Name of an entry, as `entryNameSql` gives it; undefined: there is none. */
  nameAt?: (channelNo: number, seq: number) => string | undefined
  /** An entry is of somebody whom this state does not have, as after a restore. */
  onUnknown?: () => void
  /** Creates the direct channel that an edge node opened during an outage. @throws HoldfastError */
  openDirect: (personId: string, peerId: string) => Promise<unknown>
  /** Keeps a message that was refused for its sender. */
  storeUndelivered: (message: LeftMessage) => Promise<void>
}

export interface WaitedEntry {
  writtenAt: number | null
  proof: string | null
  writer: Writer | null
}

interface Saying {
  settled: Settled
  isOpen: () => boolean
  meanwhile?: () => Promise<void>
}

/** The writes of an edge node's users. They pass the checks that a client here would meet. */
export class ForwardedWrites {
  readonly delegated: DelegatedSessions
  readonly #o: ForwardedWritesOptions

  constructor(options: ForwardedWritesOptions) {
    this.#o = options
    this.delegated = new DelegatedSessions(options)
  }

  /** Whether an entry that is refused so stays undecided. */
  waitsFor(error: HoldfastError): boolean {
    return this.#o.isGateway ? isTransient(error.code) : isForNow(error)
  }

  mark(receipts: readonly ReceiptRow[]): void {
    const { directory, conversations, has } = this.#o
    for (const [channelNo, personNo, delivered, read] of receipts) {
      const delegated = this.delegated.get(personNo)
      const channel = directory.channelsByNo.get(channelNo)
      if (delegated && channel && isMember(channel, personNo) && has(channelNo))
        conversations.mark(delegated.participant, { channel: channel.id, delivered, read })
    }
  }

  /**
   * Proposes what somebody wrote; `settled` is called once. Resolves when the next one may be proposed: while this one is refused only
   * for now, it waits, so that nothing overtakes it.
   * @param writtenAt when it has waited for the line, ms since 1970
   * @param proof of the device of who wrote it
   * @param isOpen whether the line is still there
   * @param meanwhile does what need not wait for it
   */
  async say(value: unknown, { settled, isOpen, meanwhile, ...waited }: WaitedEntry & Saying): Promise<void> {
    const command = asCommand(value)
    if (command === null || !isOperationCommand(command))
      return settled(
        new HoldfastError('bad-request', 'An edge node may forward only operations in a conversation.'),
        { seq: 0 },
        0,
      )
    const operation = decodeOperation(command)
    const refused = (error: HoldfastError) => this.#refuse(operation, { ...waited, settled }, error)
    while (isOpen()) {
      try {
        const isOffline = await this.#demandWriter(operation, waited)
        if (waited.writer?.refusal) throw new HoldfastError('forbidden', waited.writer.refusal)
        const pair = this.#missingPair(operation, waited.writer)
        // Any commit during the creation can make `revalidate` forget the writer, who is therefore checked again.
        if (pair) await this.#o.openDirect(...pair).then(() => this.#demandWriter(operation, waited))
        const decided = Promise.withResolvers<void>()
        this.#propose(operation, { ...waited, isOffline }, (error, stored, at) => {
          if (error === null || this.waitsFor(error)) settled(error, stored, at)
          else void refused(error)
          decided.resolve()
        })
        // A message with files enters the log only after they are replicated; neither the queue nor an all-clear may overtake it.
        if (operation.files && (waited.writtenAt !== null || operation.data?.alarmKey)) await decided.promise
        return
      } catch (error) {
        if (!(error instanceof HoldfastError)) throw error
        if (!this.waitsFor(error)) return await refused(error)
        await meanwhile?.()
        // The fake timers of the tests replace only the global timer, not `node:timers/promises`.
        await new Promise((resolve) => setTimeout(resolve, againMs))
      }
    }
  }

  /** The number of a queued write's verified author, in whose name its files are stored. @throws HoldfastError */
  async authorOf(write: unknown): Promise<number> {
    const [, value, writtenAt = null, proof = null, writer = null] = forwarded.safeParse(write).data ?? []
    const command = asCommand(value)
    if (command === null || !isOperationCommand(command))
      throw new HoldfastError('bad-request', 'The message is not valid.')
    const operation = decodeOperation(command)
    await this.#demandWriter(operation, { writtenAt, proof, writer }).catch((error: HoldfastError) => {
      throw error.code === 'conflict' ? new HoldfastError('forbidden', textOfError(error)) : error
    })
    if (!isProvisional(operation.channelNo) && !this.#o.has(operation.channelNo))
      throw new HoldfastError('forbidden', 'This edge node does not serve this channel.')
    if (!this.delegated.get(operation.personNo)) throw notHeard()
    return operation.personNo
  }

  /**
   * An entry counts by the session in which it was written, not by another one of its person: that one may have been a thief's. A session that
   * the edge opened by itself proves nothing but the device, which therefore signs each entry.
   * @returns whether it was written in such an offline session
   * @throws HoldfastError
   */
  async #demandWriter(operation: Operation, { proof, writer }: WaitedEntry): Promise<boolean> {
    const { directory, sessions } = this.#o
    const { channelNo, personNo } = operation
    const person = directory.peopleByNo.get(personNo)
    const pair = provisionalPair(channelNo, writer)
    const channelId = pair ? directChannelId(...pair) : directory.channelsByNo.get(channelNo)?.id
    if (
      writer !== null &&
      (writer.session === null ||
        writer.person !== person?.id ||
        !(writer.channel === channelId || (pair && writer.channel === findDirect(directory, ...pair)?.id)))
    )
      throw new HoldfastError(
        'conflict',
        "The core was rolled back to a state in which this message's sender, session or channel does not exist.",
      )
    if (person === undefined || channelId === undefined) return false
    const delegated = this.delegated.get(personNo)
    const session = writer?.session ?? null
    const isOpen = session === null || delegated?.proofs.has(session) || (await this.#isOpen(session))
    const authorizes = (id: string) =>
      !delegated?.devices.has(id) && (!delegated?.pagers.has(id) || isPagerOperation(operation))
    if (isOpen && [...(delegated?.proofs.keys() ?? [])].some(authorizes)) return false
    const isValid = isOpen || session === deviceSession
    if (
      isValid &&
      (isAlarm(operation, person) || isOfAlarmProgram(operation)) &&
      sessions.admitsAlarms(person)
    ) {
      this.delegated.sessionOf(person.id)
      return false
    }
    const isAlert =
      operation.name === 'send' && person.id === directory.settings.get('alerts.config').senderId
    if (isAlert && (this.#o.isGateway || !hasRingingRule(directory, channelNo)))
      throw new HoldfastError('forbidden', 'No delivery rule lets this edge node ring in this channel.')
    if (isValid && (isAlert || isHeartbeatAlarm(operation, person, directory))) {
      this.delegated.sessionOf(person.id)
      return false
    }
    // The site has let them in by the password that it knew.
    if (proof !== null && (writer === null || writer.changedAt === person.updatedAt))
      for (const signed of signedForms(operation, writer)) {
        const nonce = await writtenDigest(frameOf(signed, writer?.channel ?? channelId))
        const device = await sessions.deviceAtEdge({ proof, nonce, isOfEntry: true }).catch(() => null)
        if (device?.personId === person.id) {
          this.delegated.believeDevice(device)
          return true
        }
      }
    if (isOpen && person.can) sessions.demandNetwork(person, this.#o.remote)
    if (isOpen) throw notHeard()
    throw new HoldfastError(
      'forbidden',
      person.can
        ? "The program's token expired or was revoked while this message was queued. Resend it only if it is genuine."
        : 'Your session expired or was revoked while this message was queued. Resend it only if you wrote it.',
    )
  }

  /** The channel of a forwarded write. That of a provisional number is found by its pair. */
  channelOf(channelNo: number, writer: Writer | null): ChannelRecord | undefined {
    const { directory } = this.#o
    const pair = provisionalPair(channelNo, writer)
    return pair ? findDirect(directory, ...pair) : directory.channelsByNo.get(channelNo)
  }

  /** The author and the peer, if their direct channel must be created first. */
  #missingPair({ channelNo }: Operation, writer: Writer | null): [string, string] | null {
    return this.#o.isRemoved || this.channelOf(channelNo, writer) ? null : provisionalPair(channelNo, writer)
  }

  async #isOpen(sessionId: string): Promise<boolean> {
    const { directory, sessions } = this.#o
    const session = directory.sessions.get(sessionId)
    return session !== undefined && (await sessions.find(session.tokenHash).catch(() => null)) !== null
  }

  /** @throws HoldfastError */
  #propose(
    operation: Operation,
    { writtenAt, writer, isOffline }: WaitedEntry & { isOffline: boolean },
    settled: Settled,
  ): void {
    const { directory, conversations, log, clock, has, wasUndelivered } = this.#o
    const { personNo, clientId: id, target } = operation
    const delegated = this.delegated.get(personNo)
    const person = directory.peopleByNo.get(personNo)
    if (delegated === undefined || person === undefined) throw notHeard()
    if (this.#o.isRemoved)
      throw new HoldfastError('forbidden', 'The edge node was removed before this message reached the core.')
    if (writtenAt !== null && wasUndelivered(person.id, id))
      throw new HoldfastError('conflict', 'This message was already returned to its sender as undelivered.')
    const channel = this.channelOf(operation.channelNo, writer)
    if (channel === undefined || !(isProvisional(operation.channelNo) || has(channel.no)))
      throw new HoldfastError('not-member', 'This edge node does not serve this channel.')
    const channelNo = channel.no
    // It may have been stored and removed since, and nothing would show that it comes twice.
    if (clock.now() - (writtenAt ?? Infinity) > (retentionDaysOf(directory, channel) ?? Infinity) * dayMs)
      throw new HoldfastError('conflict', "This message is older than the channel's retention period.")
    const isKept = target !== null && target >= channel.floor
    if (isKept && writer?.about !== undefined && writer.about !== this.#o.nameAt?.(channelNo, target))
      throw new HoldfastError(
        'conflict',
        'The core was rolled back to a state without the message that this one refers to.',
      )
    // A site's own texts are posted in the name of a program.
    const nodeText = operation.name === 'send' && person.can ? operation.data?.nodeText : undefined
    const frame = { ...frameOf(operation, channel.id), ...(nodeText !== undefined && { nodeText }) }
    // Otherwise a stolen edge node could have any message of its users copied into a channel that it reads.
    if (frame.t === 'send' && frame.forward && !has(directory.channels.get(frame.forward.channel)?.no ?? 0))
      throw new HoldfastError(
        'not-member',
        'This edge node does not serve the channel of the forwarded message.',
      )
    const refusal = refusalOf(`frame.${frame.t}`, {
      role: person.role,
      ...(person.can && { can: person.can }),
    })
    if (refusal !== null && !isAlarm(operation, person)) throw refusal
    const participant = isOffline ? { ...delegated.participant, isOffline } : delegated.participant
    log.admit(participant.lane ?? person.id)
    if (writtenAt === null) conversations.perform(participant, frame, settled)
    else if (frame.t === 'acknowledge')
      conversations.perform(participant, frame, settled, {
        writtenAt,
        seen: this.#o.firstHead?.(channelNo) ?? 0,
      })
    else {
      const isChecked = operations[frame.t].revises && operation.queued === undefined
      const seen = isChecked ? this.#seenBy(writer, channelNo) : undefined
      conversations.perform(participant, frame, settled, { writtenAt, seen })
    }
  }

  /** The sequence up to which the author of a queued edit knew the edits of its target; undefined: it cannot be checked. */
  #seenBy(writer: Writer | null, channelNo: number): number | undefined {
    const { firstHead, nameAt } = this.#o
    // Without a recorded revision, the head that the site has reported is the best bound.
    if (writer?.revision === undefined) return firstHead?.(channelNo)
    const { seq, name } = writer.revision
    // After a rollback, the sequence may belong to another entry.
    return name === undefined || name === nameAt?.(channelNo, seq) ? seq : 0
  }

  /** What has waited for the line and is refused is kept for its sender, if it has text. */
  async #refuse(
    operation: Operation,
    { writtenAt: at, writer, settled }: WaitedEntry & { settled: Settled },
    refusal: HoldfastError,
  ): Promise<void> {
    const { directory, conversations, has, wasThere, storeUndelivered: undelivered } = this.#o
    const answer = (error: HoldfastError) => settled(error, { seq: 0 }, 0)
    const { name, channelNo, personNo, clientId: id, target, body } = operation
    const from = writer ? directory.people.get(writer.person) : directory.peopleByNo.get(personNo)
    if (from === undefined) this.#o.onUnknown?.()
    if (from === undefined && writer !== null) return answer(new HoldfastError('conflict', unknownWriter))
    if (at === null || from === undefined || refusal.code === 'unauthenticated') return answer(refusal)
    if (!this.delegated.get(from.no) && !wasThere(from.id) && !isPostingProgram(from))
      return answer(notHeard())
    const peer = writer?.peer
    const byId = writer ? directory.channels.get(writer.channel) : directory.channelsByNo.get(channelNo)
    const named = peer ? findDirect(directory, from.id, peer) : byId
    // The derived id identifies the addressee without the channel.
    const missing = peer ? directChannelId(from.id, peer) : ''
    // The sender sees its name: an edge node must not learn by that which channels there are.
    const channel = named && (has(named.no) || isMember(named, from.no)) ? named.id : missing
    // Only the answer may have been lost.
    const sent = conversations.sentBefore(channel, from.no, id, name)
    if (sent !== null) return settled(null, { seq: sent.seq, duplicate: true }, sent.at)
    if (body === '') return answer(refusal)
    const purpose = operations[name].revises
      ? `It was to replace ${target ? `message ${target}` : 'a queued message'}. `
      : ''
    const reason = purpose + refusal.message
    let valid: Operation
    try {
      // Nothing is kept that no client could have sent.
      valid = operationOf(frameOf(operation, named?.id ?? writer?.channel ?? ''), channelNo, personNo)
    } catch {
      return answer(refusal)
    }
    if (from.can) valid.data = { ...valid.data, ...nodeTextData(body, operation.data?.nodeText) }
    const content = undeliveredContent(this.#retarget(valid, named, writer?.about))
    answer(await undelivered({ ...content, from: from.id, channel, at, reason }).then(() => refusal, putOff))
  }

  /**
   * After a rollback, the target's sequence may belong to another entry. The target is then named by its sender and client ID,
   * which it keeps when it is resent.
   */
  #retarget(operation: Operation, channel: ChannelRecord | undefined, about?: string): Operation {
    const { target, queued } = operation
    if (target === null || queued !== undefined) return operation
    const exists = channel !== undefined && target >= 1 && target <= channel.head
    if (exists && (about === undefined || about === this.#o.nameAt?.(channel.no, target))) return operation
    const [, senderNo, id] = /^(\d+) (.+)$/.exec(about ?? '') ?? []
    const from = this.#o.directory.peopleByNo.get(Number(senderNo))?.id
    return from && id ? { ...operation, queued: { from, id } } : { ...operation, name: 'send', target: null }
  }
}

const isOfAlarmProgram = ({ name, data, clientId }: Operation): boolean =>
  name === 'reopenAlarm' ||
  (name === 'send' && (data?.escalates !== undefined || dutyNoticeKind(clientId) !== undefined))

const isAlarm = ({ name }: Operation, { can }: PersonRecord): boolean =>
  name === 'send' && (can?.includes('device') ?? false)

/** A site posts it while the program is silent, so there is no token to present. */
const isHeartbeatAlarm = ({ name, data }: Operation, program: PersonRecord, directory: Directory): boolean =>
  name === 'send' &&
  [heartbeatFailureKey, ...silenceKeys(directory, program)].some((key) => key === data?.alarmKey) &&
  program.status === 'active' &&
  directory.sources.get(program.id).heartbeatEveryMs !== null &&
  directory.sessionsOf(program.id).length > 0

/** The ids of the author and the peer, if the edge node opened the channel during an outage. */
const provisionalPair = (channelNo: number, writer: Writer | null): [string, string] | null =>
  isProvisional(channelNo) && writer?.peer ? [writer.person, writer.peer] : null

const putOff = ({ code, message }: HoldfastError) =>
  new HoldfastError(code, message, { retryAfterMs: putOffMs })

/** Who is not known has not said it: the edge keeps it until they sign in again. */
const notHeard = () => new HoldfastError('unauthenticated', 'This session has ended; sign in again.')
