/** The alarm board as pagers see it. The requests for help of 1 alarm count as a further alarm for its sender and managers. */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import { priorities } from '@holdfast/api/contract/names'
import { msg } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import { type Alarm, helpId } from '../../../../state/alarms/alarm.ts'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { accessTo, alarmRefOf, mayManage } from '../../../../state/alarms/alarm-view.ts'
import { isAnnounced } from '../../../../state/alarms/roll-call.ts'
import type { Directory } from '../../../../state/directory.ts'
import { matches, subjectOf } from '../../../../state/duty/silences.ts'
import type { Roster } from '../../duty/roster.ts'
import type { AlarmBoard } from '../../runtime/alarm-board.ts'
import type { AlarmFeed } from '../../runtime/alarm-feed.ts'
import { waitsFor } from '../../runtime/alarm-repeats.ts'
import { rings } from '../../runtime/routing/alarm-router.ts'
import type { Confirmer, Deliveries } from '../../runtime/routing/deliveries.ts'
import type { UnstoredAlarms } from '../../runtime/unstored/unstored-alarms.ts'
import type { TimelineRecorder } from '../../timeline/recorder.ts'
import { english, type Say } from '../pager-languages.ts'
import type { Ask, Listed } from './backlog.ts'
import type { Items } from './items.ts'
import type { Item } from './notifications.ts'
import { PagerActions, type PagerActionsOptions } from './pager-actions.ts'
import type { Page } from './pages.ts'

/** An escalation's recipients may have no access to the channel of the all-clear, so they do not get its text. */
const allClearHint = (say: Say) => say(msg`The all-clear in the alarm’s channel may contain instructions.`)
const helpPrefix = 'help:'
export const helpItemId = (id: string): string => helpPrefix + id

export interface PagerAlarmsOptions extends Pick<PagerActionsOptions, 'clock'> {
  roster: Pick<Roster, 'holders' | 'roles' | 'silences'>
  directory: Directory
  db: Database.Database
  alarmFeed: AlarmFeed
  deliveries: Pick<Deliveries, 'written'>
  timeline: Pick<TimelineRecorder, 'sent' | 'deferred'>
  liveAlarms: Pick<
    AlarmBoard,
    'hasAnswered' | 'overlay' | 'open' | 'get' | 'mayReceive' | 'remainingMs' | 'silenceUnstored'
  >
  unstored: Pick<UnstoredAlarms, 'omittedForPagersOf'>
  /** At an edge node: a user's open alarms in channels that it does not replicate. */
  forwardedTo?: (personNo: number) => ReadonlyMap<string, { item: Item }> | undefined
}

export class PagerAlarms {
  readonly actions: PagerActions
  readonly #o: PagerAlarmsOptions
  readonly #items: Items
  readonly #rows: AlarmRows
  /** The `helpId`s of each open alarm that has any. */
  readonly #help = new Map<string, Set<string>>()

  constructor(options: PagerAlarmsOptions, items: Items) {
    this.#o = options
    this.#items = items
    this.actions = new PagerActions(options)
    this.#rows = AlarmRows.of(options.db)
  }

  idsFor(personNo: number): string[] {
    const forwarded = this.#o.forwardedTo?.(personNo)?.keys() ?? []
    return [
      ...Array.from(this.#help.keys(), helpItemId),
      ...this.#o.alarmFeed.waitingIds(personNo),
      ...forwarded,
    ]
  }

  /** The number of unstored alarms whose texts this node lacks. */
  omittedFor(personNo: number): number {
    return this.#o.unstored.omittedForPagersOf(personNo)
  }

  /** A notification with this alarm has been written to the user's pager. */
  sent({ id, cause }: Pick<Ask, 'id' | 'cause'>, personNo: number): void {
    if (id.startsWith(helpPrefix))
      this.#o.timeline.sent(id.slice(helpPrefix.length), personNo, 'pager', 'help')
    else this.#o.timeline.sent(id, personNo, 'pager', cause === 'reminder' ? 'again' : 'new')
  }

  /** Asks the stream for a receipt. @param isListed the alarm appears only among the further open alarms */
  expectReceipt(
    stream: Confirmer,
    { id, item }: Pick<Listed, 'id' | 'item'>,
    personNo: number,
    isListed = false,
  ): void {
    if (item.receiptKey === undefined) return
    this.#o.deliveries.written(stream, {
      alarmId: id,
      key: item.receiptKey,
      personNo,
      device: 'pager',
      isListed,
    })
  }

  /** The user's pager has no room for a new alarm now. */
  deferred(id: string, personNo: number): void {
    if (!id.startsWith(helpPrefix)) this.#o.timeline.deferred(id, personNo)
  }

  /** The channel ID of an open alarm; empty for any other. */
  channelOf(id: string): string {
    return (
      this.#o.liveAlarms.open.get(id.startsWith(helpPrefix) ? id.slice(helpPrefix.length) : id)?.ref
        .channel ?? ''
    )
  }

  /** The current content; null: the alarm does not wait for the user. */
  item(id: string, personNo: number): Item | null {
    const { liveAlarms, alarmFeed, directory } = this.#o
    const isHelp = id.startsWith(helpPrefix)
    const current = liveAlarms.get(isHelp ? id.slice(helpPrefix.length) : id)
    if (current === undefined || liveAlarms.mayReceive(current, personNo, isRecipient) === null)
      return this.#o.forwardedTo?.(personNo)?.get(id)?.item ?? null
    const say = this.#items.sayTo(personNo)
    if (!isHelp) return alarmFeed.isWaiting(id, personNo) ? this.#items.of(current, say) : null
    const isTold =
      mayManage(directory, current.alarm, personNo) && this.#hasUntoldHelp(current.alarm, personNo)
    return isTold ? this.#items.help(current, say) : null
  }

  /** Whether someone else needs help, and no escalation of that request rings the user. */
  #hasUntoldHelp({ id, help }: Alarm, personNo: number): boolean {
    const { liveAlarms, alarmFeed } = this.#o
    const escalated = liveAlarms.overlay
      .escalationsOf(id, 'open')
      .flatMap((each) => (alarmFeed.isWaiting(each.id, personNo) ? each.escalatedHelp : []))
    return help.some((each) => each.personNo !== personNo && !escalated.includes(helpId(each)))
  }

  /** Records an alarm's requests for help. @returns whether they have changed */
  updateHelp(id: string): boolean {
    const requests = this.#o.liveAlarms.open.get(id)?.alarm.help.map(helpId) ?? []
    const known = this.#help.get(id)
    if (requests.length === 0) return this.#help.delete(id)
    this.#help.set(id, new Set(requests))
    return requests.length !== known?.size || requests.some((each) => !known.has(each))
  }

  /** Reads an alarm once. @returns a function that gives each user's notice of its end */
  notices(id: string): (personNo: number) => Item | null {
    const { liveAlarms } = this.#o
    const isHelp = id.startsWith(helpPrefix)
    const alarm = liveAlarms.overlay.get(isHelp ? id.slice(helpPrefix.length) : id)
    if (alarm === undefined || this.#hasReturned(alarm)) return () => null
    const { overlay } = liveAlarms
    const { text: ownText, nodeTexts } =
      liveAlarms.open.get(id) ?? overlay.textsOf(alarm, overlay.withContent(alarm).content)
    const isClearedCopy = alarm.escalates !== null && alarm.closed?.reason === 'all-clear'
    const textIn = (say: Say) => {
      const text = this.#items.translate(ownText, { ...alarmRefOf(this.#o.directory, alarm), nodeTexts }, say)
      return isClearedCopy ? `${allClearHint(say)}\n${text}` : text
    }
    const stored = alarm.help.length === 0 ? [] : (this.#rows.get(alarm.id)?.help ?? [])
    const byLanguage = new Map<Say, Map<string, Item>>()
    const subject = isHelp ? { ...alarm, priority: priorities.indexOf('urgent') } : alarm
    return (personNo) => {
      const say = this.#items.sayTo(personNo)
      if (!this.#mayRead(alarm, personNo))
        return this.#items.notice(say, subject, say(msg`You have left its channel.`), say(msg`Alarm removed`))
      const isOwn = (request: { personNo: number }) => request.personNo === personNo
      if (alarm.help.some(isOwn) && !stored.some(isOwn))
        return {
          ...this.#items.notice(
            say,
            subject,
            textIn(say),
            say(msg`Your request has reached only this site. Also call for help another way`),
          ),
          priority: 3,
        }
      if (this.#hasLaterStep(id, personNo)) return null
      const current = liveAlarms.open.get(id)
      if (current?.routing.isHeard && current.recipients.has(personNo))
        return this.#items.cleared(current, say)
      const isWithdrawn = isHelp && (alarm.closed === null || alarm.help.length === 0)
      const outcome = isWithdrawn
        ? say(msg`Request for help withdrawn`)
        : (this.#standby(alarm, personNo, say) ?? this.#items.outcome(alarm, personNo, say))
      const offers = isHelp ? undefined : this.actions.afterAnswer(alarm, personNo)
      if (offers) return this.#items.notice(say, subject, textIn(say), outcome, offers)
      const byOutcome = byLanguage.get(say) ?? new Map<string, Item>()
      const item = byOutcome.get(outcome) ?? this.#items.notice(say, subject, textIn(say), outcome)
      byLanguage.set(say, byOutcome.set(outcome, item))
      return item
    }
  }

  /** The alarm that stands for a page. Undefined: the page is delivered as a message. */
  alarmOf({ entry, isAlarm }: Page): Alarm | undefined {
    if (!isAlarm) return undefined
    const {
      directory,
      liveAlarms: { overlay },
    } = this.#o
    if (entry.kind === 'edit') {
      const channelNo = directory.channels.get(entry.channel)?.no ?? 0
      return overlay.get(this.#rows.ofMessage(channelNo, entry.target ?? 0)?.id ?? '')
    }
    return overlay.ofRef(entry)
  }

  /** The silent page for an alarm that ended before the pager had it; none for an edit or a queued repeat. */
  endedPages(page: Page, alarm: Alarm, personNo = 0): Page[] {
    const { entry } = page
    if (this.isNewsAfterAnswer(page, alarm, personNo)) return [page]
    // A roll call of those on shift does not concern the others.
    if (this.#o.liveAlarms.open.get(alarm.id)?.recipients.has(personNo) === false && alarm.ack.onShift)
      return []
    if (entry.kind === 'edit' || (entry.seq === 0 && !opens(entry, alarm))) return []
    if (entry.data?.silenced || this.#standby(alarm, personNo, english) !== undefined) return []
    if (this.#hasLaterStep(alarm.id, personNo) || this.#hasReturned(alarm)) return []
    const outcomeIn = (say: Say) => this.#items.outcome(alarm, personNo, say)
    return [{ ...page, outcome: outcomeIn(english), outcomeIn }]
  }

  /** Whether a report has joined a roll call that the user has answered. No alarm rings them, so it is delivered as a message. */
  isNewsAfterAnswer({ entry }: Page, alarm: Alarm, personNo: number): boolean {
    return (
      alarm.closed === null &&
      isAnnounced(alarm, entry.id) &&
      this.#o.liveAlarms.hasAnswered(alarm.id, personNo)
    )
  }

  /** Whether an alarm without a notification still waits for the user. That of an escalation then stands for it. */
  #hasLaterStep(id: string, personNo: number): boolean {
    const current = this.#o.liveAlarms.open.get(id)
    return current !== undefined && waitsFor(current, personNo)
  }

  /** Whether an alarm from the source of an all-clear still rings after it. */
  outlasts({ channel, from, data }: Page['entry']): boolean {
    const { directory, liveAlarms } = this.#o
    const sender = directory.people.get(from)
    const origin = { channelNo: directory.channels.get(channel)?.no ?? 0, senderNo: sender?.no ?? 0 }
    const named = liveAlarms.overlay.latestWithKey(origin, data?.alarmKey ?? '')
    if (
      named?.closed === null &&
      !named.fault?.summary &&
      (named.clearedAt !== null || named.fault?.latching)
    )
      return true
    // A panel's further reports join its roll call, whatever their keys.
    return sender?.kind !== 'person' && liveAlarms.overlay.openCollector(origin, 'roll-call') !== undefined
  }

  /** Whether the fault of a closed alarm or escalation rings again, so that a notice of its end would be untrue. */
  #hasReturned(ended: Alarm): boolean {
    const { overlay, open } = this.#o.liveAlarms
    const alarm = ended.escalates === null ? ended : overlay.get(ended.escalates)
    if (alarm === undefined || ended.closed === null) return false
    if (alarm.closed === null) return alarm.ack.from === 'any' && ended.closed.reason === 'acknowledged'
    if (alarm.state !== 'ended' || alarm.alarmKey === null) return false
    const latest = overlay.latestWithKey(alarm, alarm.alarmKey)
    return latest !== undefined && latest.id !== alarm.id && (latest.closed === null || open.has(latest.id))
  }

  /** The IDs whose notices may be untrue once an alarm asks: its own, its predecessor's, and those of their escalations. */
  outdatedBy(id: string): string[] {
    const { open, overlay } = this.#o.liveAlarms
    const alarm = open.get(id)?.alarm
    if (alarm === undefined || alarm.escalates !== null) return []
    const previous = alarm.alarmKey === null ? undefined : this.#rows.previousWithKey(alarm)
    return [...(alarm.revision === null ? [] : [id]), ...(previous ? [previous.id] : [])].flatMap((each) => [
      each,
      ...overlay.escalationsOf(each).map((escalation) => escalation.id),
    ])
  }

  /** The reason why an open alarm does not ring the user. */
  #standby({ id }: Alarm, personNo: number, say: Say): string | undefined {
    const { liveAlarms, roster } = this.#o
    const current = liveAlarms.open.get(id)
    if (current === undefined || current.routing.isHeard || rings(current.routing, personNo)) return undefined
    const { alarm, routing } = current
    if (routing.silencedUntil === alarm.fault?.delayedUntil) return say(msg`Delayed`)
    if (routing.silencedUntil === null && this.#isRoleAnswered(alarm, personNo))
      return say(msg`Answered for your duty role`)
    if (routing.silencedUntil === null)
      return alarm.handedBack ? this.#items.handedBack(alarm.handedBack.personNo, say) : say(msg`Handed over`)
    // An escalation shares the silence of its original.
    const { alarm: silenced, ref } = liveAlarms.open.get(alarm.escalates ?? '') ?? current
    const isShelved = roster
      .silences(ref.channel)
      .some(
        (each) => each.shelved && each.until === routing.silencedUntil && matches(each, subjectOf(silenced)),
      )
    return isShelved ? say(msg`Shelved`) : say(msg`In maintenance`)
  }

  /** Whether the user holds a role that has its answer. */
  #isRoleAnswered(alarm: Alarm, personNo: number): boolean {
    const { roster } = this.#o
    const answered = roster.roles(Object.keys(alarm.fault?.roleAnswers ?? {}))
    return roster.holders(answered).includes(personNo)
  }

  #mayRead(alarm: Alarm, personNo: number): boolean {
    return accessTo(this.#o.directory, alarm, personNo, isRecipient) !== null
  }
}

const isRecipient = (): boolean => true
const opens = (entry: Page['entry'], alarm: Alarm): boolean => alarmId(entry) === alarm.id
