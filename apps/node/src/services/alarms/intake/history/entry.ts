/** The stored messages of a device, as core and edge nodes compare them with a new alarm. */
import { isSameKey } from '@holdfast/api/contract/key-case'
import { hashOf, hasOwnState, protocolNames, type Received, type SpooledAlarm } from '../alarm.ts'

export const historyLimits = {
  /** A device that repeats its latest alarm is posted again after this time. */
  repeatMs: 60_000,
  /** An identical request is a retry for this long. */
  retryMs: 120_000,
  /** A channel's latest entries that are searched for the retry of a spooled request. */
  requestScan: 2000,
  /** IDs tried for one alarm while other nodes keep storing alarms of the same stream. */
  attempts: 20,
  /** Messages of a stream that are read for every alarm. */
  messages: 256,
  /** Streams that an edge node remembers. */
  streams: 2000,
  /** Messages that are searched for the copy of a late alarm, and claims that are kept. More than a device's quota of the spool. */
  claims: 12_000,
  /** The largest difference between the times at which 2 nodes receive one alarm. An alarm that has waited longer is late. */
  skewMs: 5000,
} as const

export interface Entry {
  id: string
  seq: number
  at: number
  alarmKey?: string | null | undefined
  allClear?: 1 | null
  /** These 3 are the message's `data.intake`. */
  receivedAt?: number | null
  stamp?: string | null
  clearsUntil?: number | null
  protocol: string
  device: string
  fingerprint: string
}

export interface Lookup {
  /** The id under which the alarm is stored as a new message. */
  newId: string
  /** The stored message that the alarm repeats. `isCopy`: the message stands for this very alarm. */
  repeats: { id: string; seq: number; isCopy: boolean } | null
  /** Other devices send from the same address, which is therefore a relay. */
  isRelayed: boolean
  /** It is an all-clear, and an open fault may be newer. */
  isOutdated?: boolean
  /** It is either a copy or a state that has returned. The device's next alarm may tell which. */
  isDoubtful?: boolean
  /** The timestamp of the stream's latest message. */
  latestAt?: number
}

export type Stored = Pick<Entry, 'id' | 'seq'>

export interface History {
  /** @param queue the alarm's current record, and those of its device that wait behind it */
  lookUp(alarm: Received, channel: string, queue: readonly SpooledAlarm[]): Lookup
  /** The sequence number of the stream's latest message at this node. */
  appliedSeq?(alarm: SpooledAlarm & Pick<Received, 'program'>, channel: string): number
  /** If the latest message about the alarm's fault is an all-clear that only other nodes have received: its time of receipt. */
  foreignAllClearAt?(alarm: Received, channel: string): number | undefined
  /** Records that this node has received the alarm of a message. */
  advance(alarm: Received, channel: string, message: Stored): void
}

/** Whether the alarm only repeats its device's latest message, which is `ageMs` old. */
export const isRepeatOf = (
  alarm: Received,
  { fingerprint }: Pick<Entry, 'fingerprint'>,
  ageMs: number,
): boolean =>
  alarm.run === 'continues' &&
  fingerprint === originOf(alarm).fingerprint &&
  Math.abs(ageMs) < (alarm.request ? historyLimits.retryMs : historyLimits.repeatMs)

/** MQTT clients share topics, so one client's message can outdate another's. A device without a name may be any of them. */
export function isOtherDevice(alarm: Received): (entry: Pick<Entry, 'protocol' | 'device'>) => boolean {
  const { protocol, device } = originOf(alarm)
  const isNamed = alarm.protocol !== 'mqtt' && device !== ''
  return (entry) => isNamed && entry.protocol === protocol && entry.device !== device && entry.device !== ''
}

/** Whether a message may report another state of the alarm's subject. */
export function mayReplace(alarm: Received): (entry: Entry) => boolean {
  const [isOther, { fingerprint }] = [isOtherDevice(alarm), originOf(alarm)]
  return (entry) =>
    entry.fingerprint !== fingerprint &&
    !isOther(entry) &&
    !(
      hasOwnState(alarm) &&
      entry.alarmKey &&
      !isSameKey(entry.alarmKey.slice(0, alarm.key.length), alarm.key)
    )
}

/** A stream is a device's address, the `id` that a request's body names, or else 1 request with its retries. */
export const streamOf = ({ address, request, fingerprint }: SpooledAlarm, channel: string) =>
  `in.${hashOf(request ? [channel, '', request.sourceId ?? fingerprint] : [channel, address]).slice(0, 16)}`

export const originOf = ({ protocol, device, fingerprint }: SpooledAlarm) => ({
  protocol: String(protocolNames.indexOf(protocol)),
  device: device && hashOf([device]).slice(0, 8),
  fingerprint: fingerprint.slice(0, 22),
})
