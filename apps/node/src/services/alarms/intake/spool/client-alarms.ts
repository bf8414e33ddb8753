/**
 * Spools the alarms and urgent messages of clients while the node cannot store them. The sender is still refused and may retry at any
 * node. Both sides use the message's own ID, so it is stored once.
 */
import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../../platform/clock.ts'
import { lru } from '../../../../platform/lru.ts'
import { errorText } from '../../../../platform/texts.ts'
import { digestOf } from '../../../../state/alarms/alarm-message.ts'
import { may } from '../../../../state/conversation.ts'
import type { Directory } from '../../../../state/directory.ts'
import type { AlarmSpool, SendFrame, Sending } from '../../../messaging/messages/alarm-spool.ts'
import type { Conversations } from '../../../messaging/messages/conversations.ts'
import { hashOf, type SpooledAlarm } from '../alarm.ts'
import { type Dispatcher, withoutChatAdvice } from './dispatcher.ts'
import { type OutageWatchOptions, watchForOutage } from './outage-watch.ts'
import type { Spool } from './spool.ts'

const retryLimits = {
  /** The same message without an ID is a retry for this long after a refusal, and then a second call. */
  withinMs: 15_000,
  messages: 1000,
} as const

/** A sender retries other refusals within moments, or must correct the message. */
const outageCodes: ReadonlySet<ErrorCode> = new Set(['no-quorum', 'read-only', 'disk-full'])

export interface ClientAlarmsOptions extends OutageWatchOptions {
  directory: Directory
  conversations: Pick<Conversations, 'sentBefore'>
  /** @returns whether the message is known to be in a spool */
  store(sending: Sending, refusal: HoldfastError): boolean
}

interface OwnSpoolOptions {
  clock: Pick<Clock, 'now'>
  spool: Pick<Spool, 'has'>
  dispatcher: Pick<Dispatcher, 'add'>
}

export const storeInOwnSpool =
  ({ clock, spool, dispatcher }: OwnSpoolOptions): ClientAlarmsOptions['store'] =>
  (sending, refusal) => {
    const alarm = recordOf(sending, clock.now())
    if (!spool.has(alarm.id)) void dispatcher.add(alarm, null, true, refusal)
    return spool.has(alarm.id)
  }

/** A client sends an all-clear again by itself. From a spool, it could end a later alarm. */
const rings = (frame: SendFrame): boolean => isTimeCritical(frame) && !frame.allClear

const contentOf = ({ by, frame }: Sending): string => hashOf([by.personId, { ...frame, id: '' }])

export class ClientAlarms implements AlarmSpool {
  readonly #o: ClientAlarmsOptions
  /** By content, the spooled messages whose IDs the node has chosen. `refusedAt` is monotonic. */
  readonly #newIds = lru<string, { id: string; refusedAt: number }>(retryLimits.messages)

  constructor(options: ClientAlarmsOptions) {
    this.#o = options
  }

  keep(sending: Sending, refusal: HoldfastError): HoldfastError | null {
    const { store, clock } = this.#o
    const { code, retryAfterMs } = refusal
    if (!outageCodes.has(code) || !this.#maySpool(sending)) return null
    if (sending.hasNewId)
      this.#newIds.set(contentOf(sending), { id: sending.frame.id, refusedAt: clock.monotonic() })
    if (!store(sending, refusal)) return null
    const text = joinTexts([
      withoutChatAdvice(errorText(refusal)),
      msg`This message rings the people whom this node can reach, and will be stored later. Nobody can acknowledge it until then.`,
    ])
    return new HoldfastError(code, text, { cause: refusal, ...(retryAfterMs !== null && { retryAfterMs }) })
  }

  watch({ frame }: Sending, onOutage: (refusal: HoldfastError) => void): (() => void) | null {
    return rings(frame) ? watchForOutage(this.#o, this.#o.clock.monotonic(), onOutage) : null
  }

  retriedId(sending: Sending): string | undefined {
    if (!rings(sending.frame)) return undefined
    const content = contentOf(sending)
    const { id, refusedAt = Number.NEGATIVE_INFINITY } = this.#newIds.get(content) ?? {}
    // Another refusal renews it. After a success, the same text is a new message.
    this.#newIds.delete(content)
    return this.#o.clock.monotonic() - refusedAt < retryLimits.withinMs ? id : undefined
  }

  /** Only the core can verify an offline session's signature, and a forwarded write stays with its edge node. */
  #maySpool({ by, frame }: Sending): boolean {
    const { directory, conversations } = this.#o
    const [person, channel] = [directory.people.get(by.personId), directory.channels.get(frame.channel)]
    if (!rings(frame) || frame.escalates || by.isOffline || by.edge !== undefined) return false
    if (person === undefined || channel === undefined || !may('send', channel, person)) return false
    return conversations.sentBefore(channel.id, person.no, frame.id) === null
  }
}

/** The record is the same at every node, so a message that 2 nodes have spooled rings once. */
function recordOf({ by, frame, hasNewId }: Sending, at: number): SpooledAlarm {
  const { channel, body, format, ack, alarmKey, occurrence, priority = 'urgent' } = frame
  const id = hashOf([by.personId, frame.id])
  return {
    ...{ id, no: 0, at, programId: by.personId, address: by.remote, protocol: 'node', device: '', to: [] },
    ...{ priority, fingerprint: id, key: id, subject: id, kind: 'fault', run: 'begins', storedIn: [] },
    text: messagePlainText({ body, data: format && { format } }),
    terms: {
      ...{ ack, alarmKey, occurrence, isAlarmSource: false },
      fault: { ...frame.fault, content: digestOf(frame, frame) },
    },
    request: { channel, id: frame.id },
    client: { frame, sessionId: by.sessionId, hasNewId },
  }
}
