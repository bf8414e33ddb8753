/**
 * The one way in for machines' alarms: 1. the source's rules decide · 2. the input is logged for staff · 3. the report is stored,
 * or else spooled, where it rings as "not yet stored".
 */

import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { PostedView } from '@holdfast/api/contract/messages'
import type { Standing } from '../../../data/standing.ts'
import { lru } from '../../../platform/lru.ts'
import { newId } from '../../../platform/random.ts'
import { stateOf } from '../../../state/alarms/alarm-states.ts'
import type { ChannelRecord, PersonRecord } from '../../../state/directory.ts'
import { sourceOf } from '../../../state/sources.ts'
import { type Decision, decide, outcomeOf, type Source } from '../rules/decide.ts'
import type { InputLog } from '../rules/input-log.ts'
import { keyName } from '../rules/key-name.ts'
import type { KnownFaults } from '../rules/known-faults.ts'
import type { Report } from '../rules/report.ts'
import {
  type Alarm,
  type Context,
  hasOwnState,
  laneOf,
  type PostRequest,
  type Sender,
  type SpooledAlarm,
  spooledOf,
} from './alarm.ts'
import { type AlarmPoster, isTemporary } from './alarm-poster.ts'
import { cleanText, firstBytes, messageText, shortName } from './alarm-text.ts'
import type { Drops } from './drops.ts'
import { callerOf, changesNothing, type FieldContext } from './message-fields.ts'
import { redactReport, redactSubmission } from './redact-report.ts'
import { isAlarm } from './request-poster.ts'
import { isAllClear, routeOf } from './route.ts'
import { type SourceTraits, traitsOf } from './source-traits.ts'
import type { Dispatcher } from './spool/dispatcher.ts'
import { watchForOutage } from './spool/outage-watch.ts'
import type { Spool } from './spool/spool.ts'

/** The devices whose latest input is remembered. */
const maxDevices = 20_000
const withoutRules: Source = { rules: [], presets: [], keysSpanTopics: true, alarmRule: null }

export interface SubmitterOptions extends FieldContext {
  standing: Pick<Standing, 'readOnly'>
  poster: Pick<AlarmPoster, 'channelsOf' | 'requests'>
  dispatcher: Pick<Dispatcher, 'add' | 'flush'>
  spool: Pick<Spool, 'laneFor'>
  inputs: Pick<InputLog, 'add'>
  known: Pick<KnownFaults, 'of'>
  drops: Pick<Drops, 'add'>
  /** Only on a cluster member. */
  hasAbsentMember?: () => boolean
}

/** A report by HTTP, or from the node itself. */
export interface Submission extends Omit<PostRequest, 'channel'> {
  /** By ID or name. */
  channel: string
  report: Report
  /** `node`: a heartbeat or an alert, to which the source's rules do not apply. */
  protocol: 'webhook' | 'ntfy' | 'node'
  /** Identifies the whole request of a `sourceId`. */
  digest?: string | undefined
  /** The message's ID if the sender has chosen none. */
  defaultId?: string | undefined
  /** The fields that an ordinary message leaves out, and an alarm shows. */
  details?: string | undefined
  /** A readable form of the text. It replaces the text if the report rings or a rule matches it. */
  decoded?: string | undefined
  /** The request itself asks for an all-clear, whatever the source's rules. */
  asksToClear?: boolean | undefined
}

interface Poster {
  program: PersonRecord
  caller: Caller
  /** Of the channel that the request names. */
  isMember: boolean
  defaultId?: string | undefined
}

export type Receipt = PostedView & { ignored?: true; truncated?: true }

export class Submitter {
  readonly #o: SubmitterOptions
  /** By lane, the fingerprint of the device's latest input. */
  readonly #latest = lru<string, string>(maxDevices)

  constructor(options: SubmitterOptions) {
    this.#o = options
  }

  traitsOf(programId: string): SourceTraits {
    return traitsOf(this.#o.directory, programId)
  }

  /** @returns whether the device may be told that its input is safe: stored, in an edge node's outbox, spooled or ignored */
  async fromDevice(received: Alarm, program: PersonRecord, sender: Sender): Promise<boolean> {
    const { poster, dispatcher, drops, clock } = this.#o
    const redacted = redactReport({ ...received, text: cleanText(received.text) })
    const whole = redacted.text
    // One character more than fits, so that the truncation is still detected.
    const alarm = { ...redacted, text: firstBytes(whole, limits.bodyBytes + 4) }
    const context = { ...sender, programId: program.id, at: clock.now() }
    if (whole === '') {
      drops.add(context, 'empty', 'the alarm has no text')
      return false
    }
    const addressed = poster.channelsOf({ program, to: [...(alarm.to ?? [])] })
    const { decision, source, chosen } = this.#decide(alarm, program, context, addressed)
    const channels = chosen ?? addressed
    const lane = laneOf({ ...context, device: shortName(alarm.device ?? ''), kind: 'fault' })
    const previous = this.#latest.get(lane)
    this.#latest.delete(lane)
    if (decision.action === 'ignore') {
      if (decision.rule.origin === 'default')
        drops.add(context, 'severity', 'it is below warning, and no rule matches it')
      return true
    }
    const to = chosen?.flatMap(({ name }) => name ?? []) ?? alarm.to ?? []
    const spooled = spooledOf({ ...alarm, to }, decision, context, source.keysSpanTopics)
    this.#latest.set(lane, spooled.fingerprint)
    const isRepeat = previous === spooled.fingerprint && this.#mayDrop(spooled, channels)
    const { files, awaitsConfirmation } = alarm
    const isEnclosed = files && (files.length > 0 || Buffer.byteLength(alarm.text) > limits.bodyBytes / 2)
    const enclosure = isEnclosed ? { text: whole, files } : null
    return await dispatcher.add(
      { ...spooled, run: isRepeat ? 'continues' : 'begins' },
      enclosure,
      awaitsConfirmation,
    )
  }

  /**
   * @param by a program, or the caller with its token
   * @throws HoldfastError if the report is not stored, so that the sender can try another node. After a 5xx, an alarm is in the spool.
   */
  async submit(submission: Submission, by: Caller | PersonRecord): Promise<Receipt> {
    const { directory, clock } = this.#o
    const {
      report,
      protocol,
      digest,
      defaultId,
      details,
      decoded,
      asksToClear,
      channel: reference,
      ...fields
    } = submission.protocol === 'node' ? submission : redactSubmission(submission)
    const caller = 'personId' in by ? by : callerOf({ program: by, address: '' })
    const program = directory.people.get(caller.personId)
    if (program === undefined) throw new HoldfastError('session-ended', 'This program no longer exists.')
    const named = directory.findChannel(reference)
    const arrival = { address: caller.remote, protocol, programId: program.id, at: clock.now() }
    const whole = decoded ?? (details ? `${report.text}\n${details}` : report.text)
    const isMember = named?.members.has(program.no) === true
    const { decision, chosen } = this.#decide(
      { ...report, text: whole },
      program,
      arrival,
      isMember ? [named] : [],
    )
    // A reply and uploaded files belong to the channel that the request names.
    const isMovable = isMember && (fields.reply ?? fields.files) === undefined
    const channel = (isMovable && chosen?.at(-1)) || named
    const request = { ...fields, channel: channel?.id ?? reference }
    const context = { ...arrival, request }
    decision.isAlarmSource ||= asksToClear === true || protocol === 'node'
    if (decision.action === 'ignore' && isMember)
      return {
        channel: named.id,
        seq: 0,
        id: fields.id ?? defaultId ?? newId('m'),
        at: context.at,
        ignored: true,
      }
    const showsAll =
      decision.action === 'ring' ||
      (decision.action === 'post' && decision.priority === 'urgent') ||
      (decoded !== undefined && 'position' in decision.rule)
    const shown = showsAll ? whole : report.text
    const { isTruncated, ...texts } = messageText({
      sender: [],
      text: shown,
      nodeText: report.nodeText,
      notes: [],
    })
    const spooled = spooledOf({ ...report, ...texts, id: digest ?? fields.id }, decision, context, true)
    const posting = this.#post({ ...spooled, request }, { program, caller, isMember, defaultId })
    // The fault may be active in several channels, as when its rule was changed between 2 reports.
    const others = isMember && isAllClear(decision) ? (chosen ?? []).filter((each) => each !== channel) : []
    const copies = others.map(({ id }) => {
      const copy = {
        ...spooled,
        id: newId('m'),
        storedIn: [],
        request: { channel: id, format: fields.format },
      }
      return this.#post(copy, { program, caller, isMember, defaultId: copy.id })
    })
    const [posted] = await Promise.all([posting, ...copies])
    return { ...posted, ...(isTruncated && { truncated: true }) }
  }

  async #post(
    spooled: SpooledAlarm & { request: PostRequest },
    { program, caller, isMember, defaultId }: Poster,
  ): Promise<PostedView> {
    const { poster, dispatcher, clock } = this.#o
    const alarm = { ...spooled, program, receivedAt: clock.monotonic(), isRetry: false }
    try {
      // A report must not overtake an earlier one about the same fault.
      if (isAlarm(alarm)) await this.#untilOutage(dispatcher.flush(alarm), alarm)
      const posting = poster.requests.post(alarm, caller, defaultId)
      return await (isAlarm(alarm) ? this.#untilOutage(posting, alarm) : posting)
    } catch (error) {
      if (isAlarm(alarm) && isMember && isTemporary(error))
        await dispatcher.add({ ...spooled, run: 'continues' }, null, true, error)
      throw error
    }
  }

  #untilOutage<Result>(writing: Promise<Result>, { receivedAt }: { receivedAt: number }): Promise<Result> {
    const outage = Promise.withResolvers<never>()
    return Promise.race([writing, outage.promise]).finally(watchForOutage(this.#o, receivedAt, outage.reject))
  }

  /** Whether a repeat may be left out, if a message about it is recent. */
  #mayDrop(alarm: SpooledAlarm, channels: readonly ChannelRecord[]): boolean {
    const { spool, hasAbsentMember } = this.#o
    // Nobody can have acknowledged a report that still waits.
    if (spool.laneFor(alarm) !== undefined) return true
    // An absent member may hold an all-clear in its spool, and must find the later report.
    if (alarm.terms.ack && hasOwnState(alarm) && hasAbsentMember?.()) return false
    return channels.every((channel) => changesNothing(this.#o, alarm, channel))
  }

  /** @returns as `chosen`, the channels that the rules select instead of those that the sender has addressed */
  #decide(
    report: Report,
    program: PersonRecord,
    { protocol, address, at }: Context,
    addressed: readonly ChannelRecord[],
  ): { decision: Decision; source: Source; chosen?: ChannelRecord[] | undefined } {
    const { directory, inputs, poster, liveAlarms } = this.#o
    if (protocol === 'node') return { decision: decide(withoutRules, report), source: withoutRules }
    const [source, known] = [sourceOf(directory, program.id), this.#o.known.of(program)]
    const decision = decide(source, report, known)
    const isActive = (id: string, name: string) =>
      liveAlarms.overlay
        .unclearedWithKey(
          { channelNo: directory.channels.get(id)?.no ?? 0, senderNo: program.no },
          keyName(name),
        )
        .some((alarm) => stateOf(alarm) !== 'ended')
    const ids = routeOf(decision, {
      rules: source.rules,
      known,
      addressed: addressed.map(({ id }) => id),
      isActive,
    })
    // An alarm whose channel has been archived or removed still rings in the others.
    const routed = ids.length === 0 ? [] : poster.channelsOf({ program, to: [] })
    const found = ids.flatMap((id) => routed.find((channel) => channel.id === id) ?? [])
    const chosen = found.length > 0 ? found : undefined
    const channels = (chosen ?? addressed).map(({ id, head }) => ({ id, head }))
    const channelIds = channels.map(({ id }) => id)
    if (decision.action === 'ring') {
      if (chosen && decision.key) decision.fault = { ...decision.fault, routed: true }
      known.onRing(decision, report.text.slice(report.envelopeLength), channelIds)
    } else if (isAllClear(decision)) known.onAllClear(decision, channelIds)
    inputs.add(program.id, { at, protocol, address, report, outcome: outcomeOf(decision), channels })
    return { decision, source, chosen }
  }
}
