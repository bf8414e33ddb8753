/** An alarm's state, and the storage interface that the rules need. People and channels are identified by their numbers. */
import { hash } from 'node:crypto'
import type { AckRequest, AlarmState, CloseReason } from '@holdfast/api/contract/alarm-state'
import { isSameKey } from '@holdfast/api/contract/key-case'
import type { FaultData } from '@holdfast/api/contract/operations'

/** Entries that are queued at a site have positions above this, and so after every sequence. */
export const queuedPositions = 2 ** 32
/** An all-clear also covers the keys that extend its own with this separator. */
export const subkeySeparator = '\n'

/** Whether `alarmKey` is `key` or extends it, in any case. */
export const isUnderKey = (alarmKey: string | null | undefined, key: string): boolean =>
  isSameKey(alarmKey?.slice(0, key.length), key) &&
  (alarmKey?.[key.length] ?? subkeySeparator) === subkeySeparator

export interface Alarm {
  /** `alarmId` of its message. */
  readonly id: string
  readonly channelNo: number
  /** 0: the message is queued at this site. */
  readonly seq: number
  readonly senderNo: number
  readonly alarmKey: string | null
  /** Index in `priorities`. */
  readonly priority: number
  readonly at: number
  readonly ack: AckRequest
  /** Of an escalation: the ID of the original alarm. */
  readonly escalates: string | null
  /** The highest escalation step that was posted; of an escalation, its own step. */
  readonly step: number
  readonly grouped: number
  /** Messages about other conditions have joined it, so an all-clear does not close it. No new alarm is mixed. */
  readonly isMixed: boolean
  /** Number of reminders. A node rings when it grows. */
  readonly reminders: number
  /** Client ID of the last reminder, to detect a retry. */
  readonly reminderId: string | null
  /** The earliest acknowledgement of the current revision, which may have been given to an escalation. */
  readonly taken: { personNo: number; at: number } | null
  readonly closed: { reason: CloseReason; at: number; by: number | null } | null
  /** Client ID of the message or edit that last asked again; null: none has. */
  readonly revision: string | null
  /** Position of the entry that last asked, and of the message with the current text; null: `seq`. */
  readonly revisionSeq: number | null
  readonly textSeq: number | null
  /** Identifies the content of the latest message; null: unknown or edited. */
  readonly digest: string | null
  /** Time of the latest message; null if unknown. Such an alarm may group different faults, and ends when it is closed. */
  readonly reportedAt: number | null
  readonly clearedAt: number | null
  /** The name under which nodes measure the deadline; null: `id`. The alarms of a flapping fault share it. */
  readonly timer: string | null
  readonly help: readonly HelpRequest[]
  /** Someone has acknowledged an escalation of the current revision. */
  readonly isEscalationTaken: boolean
  /** Of an escalation: the revision of the original whose text it has. */
  readonly copiedRevision: string | null
  /** Of an escalation: the `helpId` that it is about; null: the deadline. */
  readonly escalatedHelp: string | null
  /** Time of the first acknowledgement, if the alarm has asked again since. */
  readonly firstTakenAt: number | null
  /** It opened during a maintenance silence, so its time to acknowledge means nothing. */
  readonly wasSilenced: boolean
  /** Null if it was not recorded; the alarm's next change stores it. Use `stateOf`. */
  readonly state: AlarmState | null
  readonly fault: Fault | null
  /** The texts before the current one that nobody has acknowledged, oldest first. */
  readonly earlier: readonly (readonly [position: number, digest: string | null])[]
  /** It began the current revision. Of an escalation: its original was handed back after it was posted. */
  readonly handedBack: Intervention | null
  /** The steps up to `step` are due, whatever the deadline. */
  readonly escalatedEarly: (Intervention & { step: number }) | null
  /** The recipients for whom a roll call's leader has answered. Each also has an acknowledgement. */
  readonly seenSafe: readonly Sighting[]
}

/** A person's operation on an alarm. */
export interface Intervention {
  /** Its client ID, to detect a retry. */
  readonly id: string
  readonly personNo: number
  readonly at: number
}

export interface Sighting {
  readonly personNo: number
  /** The roll call's leader. */
  readonly by: number
  readonly at: number
  /** The person's request that it ended. */
  readonly help?: HelpRequest
}

/** What the alarm's reports said about it. */
export interface Fault
  extends Pick<FaultData, 'event' | 'readings' | 'latching' | 'isOver' | 'activeS' | 'severity' | 'wording'> {
  /** It collects the events of a maintenance silence. */
  summary?: true | undefined
  /** The last `clearAlarm`. It applies while `at` is the alarm's `clearedAt`. */
  markedCleared?: { personNo: number; at: number } | undefined
  /** The priority of the latest report, if it is below the alarm's. */
  loweredTo?: number | undefined
  /** The occurrence of each active member. A fault that is no group has the 1 member `''`, if its source names the occurrence. */
  members?: FaultData['members']
  /** By member, the monitor that last reported it. */
  reporters?: Record<string, string> | undefined
  /** The wordings or digests of the fault's previous texts, while its source repeats. Each is acknowledged or still shown. */
  otherTexts?: string[] | undefined
  /** It rings nobody before this time, as during a silence. */
  delayedUntil?: number | undefined
  /** Of a source's roll call, oldest first. */
  joined?: JoinedReport[] | undefined
  /** With `ack.eachRole`: by role ID, the person who has answered for it. */
  roleAnswers?: Record<string, number> | undefined
}

/** A report in a roll call. Its key, text and client ID are hashed, because the row outlasts a deleted message. */
export interface JoinedReport {
  name: string
  content: string
  at: number
  priority: number
  severity?: number | undefined
  /** Absent: it asked everyone. */
  message?: string
}

/** A duty role as the node that proposes an answer sees it. */
export interface RoleHolders {
  role: string
  holders: number[]
  reachable: number[]
}

/** The `data` that the proposing node adds, because the state machine reads neither time zones nor connections. */
export interface DutyData {
  /** Of an acknowledgement: the roles that its channel rings first. */
  duty?: RoleHolders[]
  /** Of a message with `ack.onShift`: the people who hold a duty role. */
  onShift?: number[]
}

export interface HelpRequest {
  readonly personNo: number
  readonly at: number
  /** The person who acknowledged its escalation. */
  readonly takenBy?: number
}

export type Answer = 'safe' | 'help'
export interface Reply {
  answer?: Answer | undefined
  /** Its author has not seen the current content, so only a request for help counts. */
  isOutdated?: boolean
  duty?: DutyData['duty']
}
export type Collector = 'roll-call' | 'summary'
export type Origin = Pick<Alarm, 'channelNo' | 'senderNo'>

export interface AlarmMessage extends Origin, Pick<Alarm, 'id' | 'seq' | 'priority' | 'at'> {
  clientId: string
  /** `seq`, or the place in a site's queue. */
  position: number
  digest: string
  isFromPerson: boolean
  isSilenced?: boolean
  /** A silence names its fault, rather than its whole source. */
  isSilencedByKey?: boolean
  /** A core node lacks the feature `followState`. */
  hasFormerRules?: boolean
  /** With `ack.onShift`: the people whom it asks. Never empty. */
  onShift?: readonly number[] | undefined
  ack?: AckRequest | undefined
  alarmKey?: string | undefined
  occurrence?: string | undefined
  allClear?: true | undefined
  fault?: FaultData | undefined
  clearsUntil?: number | undefined
  /** `id` is that of the original alarm. */
  escalates?:
    | { id: string; step: number; revision: string; help: string | undefined; replaces?: number | undefined }
    | undefined
}

export interface AlarmEdit extends Pick<AlarmMessage, 'clientId' | 'position' | 'at'> {
  /** Position of the edited message. */
  textSeq: number
  /** The edited message asks for no acknowledgement. */
  isNote?: boolean
}

/** The channel's current members, as far as they can answer. */
export interface Audience {
  /** Active human members. */
  members(channelNo: number): number[]
}

export interface Acknowledgement {
  readonly personNo: number
  readonly at: number
  /** Name of the edge node that forwarded it; null: it was given at the core. */
  readonly site: string | null
  /** Only while it is added: the roll call's leader who gives it for the person. */
  readonly recordedBy?: number
}

export interface AlarmSource {
  get(id: string): Alarm | undefined
  /** A sender's open alarms in one channel, oldest first. */
  openOf(channelNo: number, senderNo: number): Alarm[]
  countOpen(origin: Origin): number
  /** The newest open alarm with this content and no key. */
  openWithDigest(origin: Origin, digest: string): Alarm | undefined
  /** Keys are compared without case. */
  latestWithKey(origin: Origin, key: string): Alarm | undefined
  /** The newest open alarm that collects further reports. */
  openCollector(origin: Origin, kind: Collector): Alarm | undefined
  /** The alarms that an all-clear with this key covers. */
  unclearedWithKey(origin: Origin, key: string): Alarm[]
  escalationsOf(id: string, state?: 'all' | 'open'): Alarm[]
  /** Position of one of the sender's messages or edits. */
  positionOf(origin: Origin, clientId: string): number | undefined
  /** The stored list; see `recipientsOf`. */
  recipients(id: string): readonly number[]
  acknowledgements(id: string): Acknowledgement[]
  hasAcknowledged(id: string, personNo: number): boolean
  /** Number of recipients who have acknowledged. */
  countAcknowledged(id: string): number
}

/** The end of an alarm that was closed already. `ended`: by an all-clear during a silence. */
export type AlarmEnd = 'ended' | 'replaced' | 'cancelled' | 'expired'

export type AlarmEvent =
  | 'grouped'
  | 'escalated'
  | 'taken'
  | 'reminded'
  | 'closed'
  | 'revised'
  | 'reopened'
  | 'handed-back'
  | 'escalation-requested'
  | 'seen-safe'
  | 'seen-safe-undone'
  | 'cleared'
  | 'changed'
  | AlarmEnd
  | Answer

export interface AlarmStore extends AlarmSource {
  create(alarm: Alarm, recipients: readonly number[]): void
  /** @param personNo the recipient whom a leader has marked as safe, or no longer */
  update(alarm: Alarm, event: AlarmEvent, personNo?: number): void
  addAcknowledgement(alarm: Alarm, acknowledgement: Acknowledgement): void
  /** By default those of all recipients. */
  removeAcknowledgements(id: string, personNo?: number): void
  setRecipients(id: string, recipients: readonly number[]): void
}

export function newAlarm(message: AlarmMessage, ack: AckRequest): Alarm {
  const { id, channelNo, seq, senderNo, priority, at, alarmKey = null, escalates } = message
  return {
    ...{ id, channelNo, seq, senderNo, priority, at, alarmKey, ack },
    ...{ escalates: escalates?.id ?? null, step: escalates?.step ?? 0 },
    ...{ grouped: 0, isMixed: false, reminders: 0, reminderId: null, taken: null, closed: null },
    ...{ revision: null, revisionSeq: null, textSeq: null, digest: null, reportedAt: null, clearedAt: null },
    ...{ timer: null, help: [], isEscalationTaken: false, copiedRevision: null, escalatedHelp: null },
    firstTakenAt: null,
    wasSilenced: message.isSilenced === true,
    ...{ state: null, fault: null, earlier: [] },
    ...{ handedBack: null, escalatedEarly: null, seenSafe: [] },
  }
}

/** Whether an edit or a request for help still asks again. */
export const isAnswerable = ({ closed, clearedAt }: Alarm): boolean =>
  closed === null || (closed.reason === 'acknowledged' && clearedAt === null)

/** Only an alarm whose current text someone has acknowledged can be marked as cleared. */
export const isClearable = (alarm: Alarm): boolean =>
  alarm.state === 'taken' ||
  (alarm.ack.from === 'any' &&
    alarm.escalates === null &&
    (alarm.closed === null ? isReopened(alarm) : isAnswerable(alarm)))

/** Whether the alarm still waits for its fault to last. */
export const isDelayed = ({ fault }: Pick<Alarm, 'fault'>, at: number): boolean =>
  at < (fault?.delayedUntil ?? 0)

export const isCollector = ({ ack, fault }: Alarm, kind: Collector): boolean =>
  kind === 'summary' ? fault?.summary === true : ack.rollCall === true

/** The key by which a silence names an alarm or a report. Without a key of its own, its content stands in. */
export const faultKeyOf = ({
  alarmKey,
  digest,
}: {
  alarmKey?: string | null | undefined
  digest: string | null
}): string => alarmKey ?? `text:${digest}`

export function strictestTerms(alarm: Alarm, message: AlarmMessage): Pick<Alarm, 'priority' | 'ack'> {
  const { ack = alarm.ack } = message
  const forAll = [alarm.ack, ack].filter(({ from }) => from === 'all')
  const isShared = (flag: 'eachRole' | 'onShift') => forAll.length > 0 && forAll.every((each) => each[flag])
  return {
    priority: Math.max(alarm.priority, message.priority),
    ack: {
      withinMs: Math.min(alarm.ack.withinMs, ack.withinMs),
      from: ack.from === 'all' ? 'all' : alarm.ack.from,
      ...((alarm.ack.rollCall || ack.rollCall) && { rollCall: true }),
      ...(isShared('eachRole') && { eachRole: true }),
      ...(isShared('onShift') && { onShift: true }),
    },
  }
}

type Revised = Pick<Alarm, 'id' | 'revision'>

export const senderIdOf = ({ id }: Pick<Alarm, 'id'>): string => id.slice(0, id.indexOf(' '))
/** Client ID of the message or edit that last asked for acknowledgement. */
export const revisionOf = ({ id, revision }: Revised): string => revision ?? id.slice(id.indexOf(' ') + 1)
/** Unique in the facility. For the first revision, it is the alarm's ID. */
export const revisionId = (alarm: Revised): string => `${senderIdOf(alarm)} ${revisionOf(alarm)}`
/** The next revision of a taken alarm. It is equal on every node, so both sides of an outage reopen the alarm once. */
export const reopenId = (alarm: Revised): string => `reopen-${hash('sha256', revisionId(alarm), 'base64url')}`
export const isReopened = ({ revision }: Revised): boolean =>
  revision !== null && /^reopen-[\w-]{43}$/.test(revision)
export const timerOf = ({ id, timer }: Pick<Alarm, 'id' | 'timer'>): string => timer ?? id
/** The highest escalation step that is posted or was requested. */
export const dueStepOf = ({ step, escalatedEarly }: Alarm): number =>
  Math.max(step, escalatedEarly?.step ?? 0)
export const helpId = ({ personNo, at }: HelpRequest): string => `${personNo} ${at}`

/** Whether someone who was shown the message or edit with this client ID has seen the alarm's current content. */
export const covers = (source: Pick<AlarmSource, 'positionOf'>, alarm: Alarm, shown: string): boolean =>
  alarm.revision === null ||
  alarm.revision === shown ||
  (source.positionOf(alarm, shown) ?? 0) >= (alarm.revisionSeq ?? 0)

/** Whether an escalation has the current text of its original. */
export const isCurrentCopy = (
  source: Pick<AlarmSource, 'positionOf'>,
  escalation: Alarm,
  original: Alarm,
): boolean => covers(source, original, escalation.copiedRevision ?? '')

/** Whether an alarm is an escalation whose original waits for an answer to a newer text. */
export function isReplacedCopy(source: Pick<AlarmSource, 'get' | 'positionOf'>, alarm: Alarm): boolean {
  const original = alarm.escalates === null ? undefined : source.get(alarm.escalates)
  return original?.closed === null && !isCurrentCopy(source, alarm, original)
}

/** Parses the ID of an `acknowledgement` record. */
export function acknowledgementOf(recordId: string): { alarmId: string; personNo: number } {
  const space = recordId.indexOf(' ')
  return { personNo: Number(recordId.slice(0, space)), alarmId: recordId.slice(space + 1) }
}
