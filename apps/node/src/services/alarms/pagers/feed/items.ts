/** The texts of messages and alarms. With the facility setting `pagerText` off, they name neither text, person nor channel. */

import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import { nodeTextOf, type WithNodeTexts } from '@holdfast/api/client/translation/render'
import type { CloseReason } from '@holdfast/api/contract/alarm-state'
import { deadlineValue } from '@holdfast/api/contract/duration'
import type { DutyNoticeKind } from '@holdfast/api/contract/duty-notices'
import { fileNames } from '@holdfast/api/contract/file-name'
import { voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import { withoutHeading } from '@holdfast/api/contract/forwarding'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { msg, personValue } from '@holdfast/api/contract/node-text'
import { type Alarm, isReopened, queuedPositions, revisionOf } from '../../../../state/alarms/alarm.ts'
import { ringsOnce } from '../../../../state/alarms/alarm-states.ts'
import { dutyNoticeOf } from '../../../../state/built-in-programs.ts'
import type { Directory } from '../../../../state/directory.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import type { BoardAlarm } from '../../runtime/alarm-board.ts'
import { receiptKey } from '../../runtime/routing/hearing.ts'
import { english, Renderings, type Say } from '../pager-languages.ts'
import { type Item, messageBytes, soundHint, withoutText } from './notifications.ts'
import type { Page } from './pages.ts'

const outcomes: Record<CloseReason, (say: Say, by: string | null) => string> = {
  acknowledged: (say, by) => (by === null ? say(msg`Taken`) : say(msg`Taken by ${by}`)),
  'all-clear': (say) => say(msg`All clear`),
  cancelled: (say, by) => (by === null ? say(msg`Cancelled`) : say(msg`Cancelled by ${by}`)),
  expired: (say) => say(msg`Expired`),
}

const dutyTitles: Record<DutyNoticeKind, (say: Say) => string> = {
  on: (say) => say(msg`You are on duty`),
  off: (say) => say(msg`Your duty has ended`),
  plan: (say) => say(msg`Your shifts have changed`),
}

const priorityOf = (priority: Priority | undefined, isAlarm: boolean): Item['priority'] =>
  priority === 'urgent' ? 5 : priority === 'high' || isAlarm ? 4 : 3

function kindOf(alarm: Alarm, say: Say): string {
  if (alarm.ack.rollCall && alarm.ack.from === 'all') return say(msg`Roll call`)
  if (alarm.fault?.summary) return say(msg`Events during maintenance`)
  if (alarm.state === 'cleared') return say(msg`Cleared alarm`)
  if (alarm.handedBack !== null) return say(msg`Handed-back alarm`)
  return isReopened(alarm) ? say(msg`Uncleared alarm`) : say(msg`Alarm`)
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

  /** Translates the parts of a text that the node wrote, unless that makes it too long to have a button. */
  translate(text: string, origin: WithNodeTexts, say: Say): string {
    const nodeText = nodeTextOf(text, origin)
    const translated = nodeText ? say(nodeText).trim() : text
    return translated === text || Buffer.byteLength(translated) > messageBytes ? text : translated
  }

  /** For the sender and the managers; the newest request is first. */
  help(current: BoardAlarm, say: Say): Item {
    const { help } = current.alarm
    const { message, path } = this.of(current, say)
    const fields = { priority: 5, path, isAboutPeople: true, dueAt: help[0]?.at ?? 0 } as const
    if (!this.#hasText()) return { title: say(msg`Someone needs help`), message, isHidden: true, ...fields }
    const names = help.map(({ personNo }) => this.#name(personNo, say)).reverse()
    const list = names.join(', ')
    const title = names.length === 1 ? say(msg`${list} needs help`) : say(msg`${list} need help`)
    const short = names.length > 2 ? say(msg`${names.length} people need help`) : title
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
    const outcome = current.alarm.fault?.summary ? title : say(msg`All clear`)
    return { ...this.notice(say, current.alarm, message, outcome), ...(alarm && { alarm }) }
  }

  /** Why an alarm no longer waits for the user. */
  outcome(alarm: Alarm, personNo: number, say: Say): string {
    const { closed, taken, ack, help, escalates, clearedAt } = alarm
    if (escalates !== null && closed?.reason === 'cancelled' && closed.by === null)
      return say(msg`Replaced by a newer text`)
    if (closed === null && help.some((each) => each.personNo === personNo))
      return say(msg`You asked for help`)
    const leader = alarm.seenSafe.find((each) => each.personNo === personNo)?.by
    if (leader !== undefined && (closed === null || closed.reason === 'acknowledged'))
      return this.#hasText() ? say(msg`Seen safe by ${this.#name(leader, say)}`) : say(msg`Seen safe`)
    if (closed === null || (closed.reason === 'acknowledged' && ack.from === 'all')) return say(msg`Answered`)
    if (clearedAt !== null && closed.reason === 'acknowledged' && taken?.personNo === personNo)
      return say(msg`Taken and cleared`)
    const by =
      closed.reason === 'acknowledged'
        ? (taken?.personNo ?? closed.by)
        : closed.reason === 'cancelled'
          ? closed.by
          : null
    return outcomes[closed.reason](say, by !== null && this.#hasText() ? this.#name(by, say) : null)
  }

  handedBack(personNo: number, say: Say): string {
    return this.#hasText() ? say(msg`Handed back by ${this.#name(personNo, say)}`) : say(msg`Handed back`)
  }

  #hasText(): boolean {
    this.#showsText ??= facilitySettings(this.#directory).pagerText
    return this.#showsText
  }

  #name(personNo: number, say: Say): string {
    const person = this.#directory.peopleByNo.get(personNo)
    return say(person ? personValue(person) : msg`Unknown user`)
  }

  #source(
    { from, channel, channelName }: { from: string; channel: string; channelName?: string | null },
    say: Say,
  ): string {
    const { people, channels } = this.#directory
    const name = channelName ?? channels.get(channel)?.name
    const person = people.get(from)
    const sender = say(person ? personValue(person) : msg`Unknown sender`)
    return name ? say(msg`${sender} in #${name}`) : sender
  }

  #alarm(current: BoardAlarm, say: Say): Item {
    const { alarm, ref, text, earlierTexts, nodeTexts, files, unstored } = current
    const origin = { ...ref, nodeTexts }
    const isRollCall = alarm.ack.rollCall === true && alarm.ack.from === 'all'
    const kind = kindOf(alarm, say)
    const earlier = earlierTexts.map((each) => `\n• ${this.translate(each.trim(), origin, say)}`).join('')
    const attached = files.length === 0 ? '' : `\n${say(msg`Tap to open: ${fileNames(files)}`)}`
    const message = this.#hasText() ? this.translate(text.trim(), origin, say) + earlier + attached : ''
    // A pager cannot play a voice note.
    const isReadable = text.trim() !== '' && files.every((file) => voiceNoteSeconds(file) === null)
    const hasButtons =
      isReadable && (this.#hasText() || facilitySettings(this.#directory).pagerAckWithoutText)
    const source = this.#source({ ...ref, channelName: unstored?.forwarded?.name ?? null }, say)
    const title =
      ringsOnce(alarm) || unstored
        ? say(msg`${kind} from ${source}`)
        : say(msg`${kind} from ${source}, deadline ${deadlineValue(alarm.ack.withinMs)}`)
    return {
      title: this.#hasText() ? title : kind,
      message: message || withoutText(say),
      priority: priorityOf(priorities[alarm.priority], true),
      dueAt: this.#facts.dueAt(alarm),
      receiptKey: receiptKey(alarm),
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
        message: say(
          msg`Too many messages arrived while this phone was disconnected. Open Holdfast to check the older ones.`,
        ),
        priority: 3,
        path: pathOf(entry.channel, entry.seq),
      }
    }
    const ended = outcomeIn?.(say)
    const allClear = () =>
      this.#facts.outlasts?.(entry) ? say(msg`Source reset, alarm still open`) : say(msg`All clear`)
    const outcome = isAllClear ? allClear() : ended
    const duty = dutyNoticeOf(this.#directory, entry)
    const isSilent = isAllClear ? entry.priority !== 'urgent' : ended !== undefined || (duty ?? 'on') !== 'on'
    const kind = isAlarm
      ? say(msg`Alarm`)
      : entry.priority === 'urgent'
        ? say(msg`Urgent message`)
        : say(msg`New message`)
    const quote = entry.data?.forwarded
    const sender = this.#source(entry, say)
    // No message can write into the title.
    const source = quote ? say(msg`${sender}, forwarded from ${quote.author}`) : sender
    const body = withoutHeading(entry.body, quote)
    const heading = !this.#hasText() ? kind : isAlarm ? say(msg`Alarm from ${source}`) : source
    const title = duty === undefined ? heading : dutyTitles[duty](say)
    const text =
      this.translate(messagePlainText({ ...entry, body }).trim(), entry, say) ||
      entry.files?.map(({ name }) => name).join(', ')
    return {
      title:
        outcome !== undefined
          ? `${outcome}: ${title}`
          : entry.kind === 'edit'
            ? say(msg`Updated: ${title}`)
            : title,
      message: (this.#hasText() && text) || withoutText(say),
      priority: isSilent ? 2 : priorityOf(entry.priority, isAlarm),
      path: pathOf(entry.channel, entry.kind === 'edit' ? (entry.target ?? 0) : entry.seq),
    }
  }
}
