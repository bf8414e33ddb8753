/** The texts of messages and alarms. With the facility setting `pagerText` off, they name neither text, person nor channel. */

import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import { translateEntry } from '@holdfast/api/client/translation/entries'
import type { CloseReason } from '@holdfast/api/contract/alarm-state'
import type { DutyNoticeKind } from '@holdfast/api/contract/duty-notices'
import { fileNames } from '@holdfast/api/contract/file-name'
import { voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { type Alarm, isReopened, queuedPositions, revisionOf } from '../../../../state/alarms/alarm.ts'
import { ringsOnce } from '../../../../state/alarms/alarm-states.ts'
import { dutyNoticeOf, isBuiltInSender } from '../../../../state/built-in-programs.ts'
import type { Directory } from '../../../../state/directory.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import type { BoardAlarm } from '../../runtime/alarm-board.ts'
import { english, Renderings, type Say } from '../pager-languages.ts'
import { type Item, messageBytes, soundHint, withoutText } from './notifications.ts'
import type { Page } from './pages.ts'

const outcomes: Record<CloseReason, (say: Say, by: string | null) => string> = {
  acknowledged: (say, by) => (by === null ? say`Taken` : say`Taken by ${by}`),
  'all-clear': (say) => say`All clear`,
  cancelled: (say, by) => (by === null ? say`Cancelled` : say`Cancelled by ${by}`),
  expired: (say) => say`Expired`,
}

const dutyTitles: Record<DutyNoticeKind, (say: Say) => string> = {
  on: (say) => say`You are on duty`,
  off: (say) => say`Your duty has ended`,
  plan: (say) => say`Your shifts have changed`,
}

const priorityOf = (priority: Priority | undefined, isAlarm: boolean): Item['priority'] =>
  priority === 'urgent' ? 5 : priority === 'high' || isAlarm ? 4 : 3

function kindOf(alarm: Alarm, say: Say): string {
  if (alarm.ack.rollCall && alarm.ack.from === 'all') return say`Roll call`
  if (alarm.fault?.summary) return say`Events during maintenance`
  if (alarm.state === 'cleared') return say`Cleared alarm`
  if (alarm.handedBack !== null) return say`Handed-back alarm`
  return isReopened(alarm) ? say`Uncleared alarm` : say`Alarm`
}

const pathOf = (channel: string, seq: number): string =>
  `/messages?id=${encodeURIComponent(channel)}${seq === 0 || seq > queuedPositions ? '' : `&seq=${seq}`}`

/** The facts about alarms that an item takes from the node's current state. */
export interface AlarmFacts {
  dueAt(alarm: Alarm): number
  offers?(current: BoardAlarm): Item['offers']
  /** Whether an alarm still rings after this all-clear: a latching one, or a roll call. */
  outlasts?(allClear: Page['entry']): boolean
}

export class Items {
  readonly sayTo: (personNo: number) => Say
  readonly #directory: Directory
  readonly #facts: AlarmFacts
  /** An item is rendered once for all its pagers with the same language. */
  #rendered = new Renderings<Page | BoardAlarm, Item>()
  #showsText: boolean | null = null

  constructor(directory: Directory, facts: AlarmFacts, sayTo: Items['sayTo'] = () => english) {
    this.sayTo = sayTo
    this.#directory = directory
    this.#facts = facts
  }

  settingsChanged(): void {
    this.#showsText = null
    this.#rendered = new Renderings()
  }

  of(source: Page | BoardAlarm, say: Say): Item {
    return this.#rendered.get(source, say, () =>
      'entry' in source ? (source.forwarded?.item ?? this.#message(source, say)) : this.#alarm(source, say),
    )
  }

  /** Translates a posted alert or the notes of an escalation, unless that makes it too long to have a button. */
  translate(text: string, { id, from }: { id: string; from: string }, say: Say): string {
    const person = this.#directory.people.get(from)
    const sender = person && {
      isProgram: person.can !== null,
      ...(isBuiltInSender(this.#directory, from) && { isBuiltIn: true as const }),
    }
    const translated = translateEntry(text, { id, sender }, say.translate)
    return translated === text || Buffer.byteLength(translated) > messageBytes ? text : translated
  }

  /** For the sender and the managers; the newest request is first. */
  help(current: BoardAlarm, say: Say): Item {
    const { help } = current.alarm
    const { message, path } = this.of(current, say)
    const fields = { priority: 5, path, isAboutPeople: true, dueAt: help[0]?.at ?? 0 } as const
    if (!this.#hasText()) return { title: say`Someone needs help`, message, isHidden: true, ...fields }
    const names = help.map(({ personNo }) => this.#name(personNo, say)).reverse()
    const list = names.join(', ')
    const title = names.length === 1 ? say`${list} needs help` : say`${list} need help`
    const short = names.length > 2 ? say`${names.length} people need help` : title
    return { title: short, message: `${title}.\n${message}`, ...fields }
  }

  /** Replaces an alarm that no longer waits for the user. */
  notice(say: Say, alarm: Alarm, text: string, outcome: string, offers?: Item['offers']): Item {
    const hint = priorities[alarm.priority] === 'urgent' ? soundHint(say) : ''
    const shown = this.#hasText() && text
    return {
      title: outcome,
      message: `${shown || withoutText(say)}${hint}`,
      priority: 2,
      ...(shown && offers && { offers }),
    }
  }

  /** The silent form of a cleared alarm that has rung. Its button acknowledges it. */
  cleared(current: BoardAlarm, say: Say): Item {
    const { title, message, alarm } = this.of(current, say)
    const outcome = current.alarm.fault?.summary ? title : say`All clear`
    return { ...this.notice(say, current.alarm, message, outcome), ...(alarm && { alarm }) }
  }

  /** Why an alarm no longer waits for the user. */
  outcome(alarm: Alarm, personNo: number, say: Say): string {
    const { closed, taken, ack, help, escalates, clearedAt } = alarm
    if (escalates !== null && closed?.reason === 'cancelled' && closed.by === null)
      return say`Replaced by a newer text`
    if (closed === null && help.some((each) => each.personNo === personNo)) return say`You asked for help`
    const leader = alarm.seenSafe.find((each) => each.personNo === personNo)?.by
    if (leader !== undefined && (closed === null || closed.reason === 'acknowledged'))
      return this.#hasText() ? say`Seen safe by ${this.#name(leader, say)}` : say`Seen safe`
    if (closed === null || (closed.reason === 'acknowledged' && ack.from === 'all')) return say`Answered`
    if (clearedAt !== null && closed.reason === 'acknowledged' && taken?.personNo === personNo)
      return say`Taken and cleared`
    const by =
      closed.reason === 'acknowledged'
        ? (taken?.personNo ?? closed.by)
        : closed.reason === 'cancelled'
          ? closed.by
          : null
    return outcomes[closed.reason](say, by !== null && this.#hasText() ? this.#name(by, say) : null)
  }

  handedBack(personNo: number, say: Say): string {
    return this.#hasText() ? say`Handed back by ${this.#name(personNo, say)}` : say`Handed back`
  }

  #hasText(): boolean {
    this.#showsText ??= facilitySettings(this.#directory).pagerText
    return this.#showsText
  }

  #name(personNo: number, say: Say): string {
    return this.#directory.peopleByNo.get(personNo)?.displayName ?? say`Unknown user`
  }

  #source(
    { from, channel, channelName }: { from: string; channel: string; channelName?: string | null },
    say: Say,
  ): string {
    const { people, channels } = this.#directory
    const name = channelName ?? channels.get(channel)?.name
    const sender = people.get(from)?.displayName ?? say`Unknown sender`
    return name ? say`${sender} in #${name}` : sender
  }

  #alarm(current: BoardAlarm, say: Say): Item {
    const { alarm, ref, text, earlierTexts, files, unstored } = current
    const isRollCall = alarm.ack.rollCall === true && alarm.ack.from === 'all'
    const kind = kindOf(alarm, say)
    const earlier = earlierTexts.map((each) => `\n• ${this.translate(each.trim(), ref, say)}`).join('')
    const attached = files.length === 0 ? '' : `\n${say`Tap to open: ${fileNames(files)}`}`
    const message = this.#hasText() ? this.translate(text.trim(), ref, say) + earlier + attached : ''
    // A pager cannot play a voice note.
    const isReadable = text.trim() !== '' && files.every((file) => voiceNoteSeconds(file) === null)
    const hasButtons =
      isReadable && (this.#hasText() || facilitySettings(this.#directory).pagerAckWithoutText)
    const source = this.#source({ ...ref, channelName: unstored?.forwarded?.name ?? null }, say)
    const title =
      ringsOnce(alarm) || unstored
        ? say`${kind} from ${source}`
        : say`${kind} from ${source}, deadline ${say.deadline(alarm.ack.withinMs)}`
    return {
      title: this.#hasText() ? title : kind,
      message: message || withoutText(say),
      priority: priorityOf(priorities[alarm.priority], true),
      dueAt: this.#facts.dueAt(alarm),
      ...(unstored ? { unstored: ref } : { path: pathOf(ref.channel, alarm.textSeq ?? alarm.seq) }),
      ...(message === '' && { isHidden: true }),
      ...(isRollCall && { isAboutPeople: true }),
      ...(hasButtons && !unstored && { alarm: { ...ref, shown: revisionOf(alarm), isRollCall } }),
      ...(isReadable && this.#hasText() && !unstored && { offers: this.#facts.offers?.(current) }),
    }
  }

  #message({ entry, isAlarm, isAllClear, outcomeIn, isScanLimit }: Page, say: Say): Item {
    if (isScanLimit) {
      const name = this.#hasText() && this.#directory.channels.get(entry.channel)?.name
      return {
        title: name ? `#${name}` : 'Holdfast',
        message: say`Too many messages arrived while this phone was disconnected. Open Holdfast to check the older ones.`,
        priority: 3,
        path: pathOf(entry.channel, entry.seq),
      }
    }
    const ended = outcomeIn?.(say)
    const allClear = () =>
      this.#facts.outlasts?.(entry) ? say`Source reset, alarm still open` : say`All clear`
    const outcome = isAllClear ? allClear() : ended
    const duty = dutyNoticeOf(this.#directory, entry)
    const isSilent = isAllClear ? entry.priority !== 'urgent' : ended !== undefined || (duty ?? 'on') !== 'on'
    const kind = isAlarm ? say`Alarm` : entry.priority === 'urgent' ? say`Urgent message` : say`New message`
    const source = this.#source(entry, say)
    const heading = !this.#hasText() ? kind : isAlarm ? say`Alarm from ${source}` : source
    const title = duty === undefined ? heading : dutyTitles[duty](say)
    const text =
      this.translate(messagePlainText(entry).trim(), entry, say) ||
      entry.files?.map(({ name }) => name).join(', ')
    return {
      title:
        outcome !== undefined
          ? `${outcome}: ${title}`
          : entry.kind === 'edit'
            ? say`Updated: ${title}`
            : title,
      message: (this.#hasText() && text) || withoutText(say),
      priority: isSilent ? 2 : priorityOf(entry.priority, isAlarm),
      path: pathOf(entry.channel, entry.kind === 'edit' ? (entry.target ?? 0) : entry.seq),
    }
  }
}
