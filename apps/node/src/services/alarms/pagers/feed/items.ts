/** The texts of messages and alarms. With the facility setting `pagerText` off, they name neither text, person nor channel. */
import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { CloseReason, UnstoredAlarm } from '@holdfast/api/contract/alarm-state'
import { formatDeadline } from '@holdfast/api/contract/deadline'
import { fileNames } from '@holdfast/api/contract/file-name'
import { voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { type Alarm, queuedPositions, revisionOf } from '../../../../state/alarms/alarm.ts'
import type { Directory } from '../../../../state/directory.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import type { BoardAlarm } from '../../runtime/alarm-board.ts'
import { type Item, soundHint, withoutText } from './notifications.ts'
import type { Page } from './pages.ts'

const outcomes: Record<CloseReason, string> = {
  acknowledged: 'Taken',
  'all-clear': 'All clear',
  cancelled: 'Cancelled',
  expired: 'Expired',
}

const priorityOf = (priority: Priority | undefined, isAlarm: boolean): Item['priority'] =>
  priority === 'urgent' ? 5 : priority === 'high' || isAlarm ? 4 : 3

const pathOf = (channel: string, seq: number): string =>
  `/messages?id=${encodeURIComponent(channel)}${seq === 0 || seq > queuedPositions ? '' : `&seq=${seq}`}`

export class Items {
  readonly #directory: Directory
  readonly #dueAt: (alarm: Alarm) => number
  /** An item is rendered once for all its pagers. */
  #rendered = new WeakMap<Page | BoardAlarm, Item>()
  #showsText: boolean | null = null

  constructor(directory: Directory, dueAt: (alarm: Alarm) => number) {
    this.#directory = directory
    this.#dueAt = dueAt
  }

  settingsChanged(): void {
    this.#showsText = null
    this.#rendered = new WeakMap()
  }

  of(source: Page | BoardAlarm): Item {
    let item = this.#rendered.get(source)
    if (item === undefined) {
      item = 'entry' in source ? (source.forwarded?.item ?? this.#message(source)) : this.#alarm(source)
      this.#rendered.set(source, item)
    }
    return item
  }

  unstored(alarm: UnstoredAlarm): Item {
    const hasText = this.#hasText()
    return {
      title: hasText ? `Alarm from ${this.#source(alarm)}` : 'Alarm',
      message: hasText ? alarm.text : withoutText,
      priority: 5,
      isUncut: true,
    }
  }

  /** For the sender and the managers; the newest request is first. */
  help(current: BoardAlarm): Item {
    const { help } = current.alarm
    const { message, path } = this.of(current)
    const fields = { priority: 5, path, isAboutPeople: true, dueAt: help[0]?.at ?? 0 } as const
    if (!this.#hasText()) return { title: 'Someone needs help', message, ...fields }
    const names = help.map(({ personNo }) => this.#name(personNo)).reverse()
    const title = `${names.join(', ')} ${names.length === 1 ? 'needs' : 'need'} help`
    const short = names.length > 2 ? `${names.length} people need help` : title
    return { title: short, message: `${title}.\n${message}`, ...fields }
  }

  /** Replaces an alarm that no longer waits for the user. */
  notice(alarm: Alarm, text: string, outcome: string): Item {
    const hint = priorities[alarm.priority] === 'urgent' ? soundHint : ''
    return { title: outcome, message: `${(this.#hasText() && text) || withoutText}${hint}`, priority: 2 }
  }

  /** Why an alarm no longer waits for the user. */
  outcome({ closed, taken, ack, help, escalates }: Alarm, personNo: number): string {
    if (escalates !== null && closed?.reason === 'cancelled' && closed.by === null)
      return 'Replaced by a newer text'
    if (closed === null && help.some((each) => each.personNo === personNo)) return 'You asked for help'
    if (closed === null || (closed.reason === 'acknowledged' && ack.from === 'all')) return 'Answered'
    const by =
      closed.reason === 'acknowledged'
        ? (taken?.personNo ?? closed.by)
        : closed.reason === 'cancelled'
          ? closed.by
          : null
    return `${outcomes[closed.reason]}${by !== null && this.#hasText() ? ` by ${this.#name(by)}` : ''}`
  }

  #hasText(): boolean {
    this.#showsText ??= facilitySettings(this.#directory).pagerText
    return this.#showsText
  }

  #name(personNo: number): string {
    return this.#directory.peopleByNo.get(personNo)?.displayName ?? 'Unknown user'
  }

  #source({ from, channel }: { from: string; channel: string }): string {
    const { people, channels } = this.#directory
    const name = channels.get(channel)?.name
    return `${people.get(from)?.displayName ?? 'Unknown sender'}${name ? ` in #${name}` : ''}`
  }

  #alarm({ alarm, ref, text, files }: BoardAlarm): Item {
    const isRollCall = alarm.ack.rollCall === true && alarm.ack.from === 'all'
    const kind = isRollCall ? 'Roll call' : 'Alarm'
    const attached = files.length === 0 ? '' : `\nTap to open: ${fileNames(files)}`
    const message = this.#hasText() ? text.trim() + attached : ''
    // A pager cannot play a voice note.
    const isReadable = text.trim() !== '' && files.every((file) => voiceNoteSeconds(file) === null)
    const hasButtons =
      isReadable && (this.#hasText() || facilitySettings(this.#directory).pagerAckWithoutText)
    return {
      title: this.#hasText()
        ? `${kind} from ${this.#source(ref)}, deadline ${formatDeadline(alarm.ack.withinMs)}`
        : kind,
      message: message || withoutText,
      priority: priorityOf(priorities[alarm.priority], true),
      path: pathOf(ref.channel, alarm.textSeq ?? alarm.seq),
      dueAt: this.#dueAt(alarm),
      ...(isRollCall && { isAboutPeople: true }),
      ...(hasButtons && { alarm: { ...ref, shown: revisionOf(alarm), isRollCall } }),
    }
  }

  #message({ entry, isAlarm, isAllClear, outcome: ended }: Page): Item {
    const outcome = isAllClear ? outcomes['all-clear'] : ended
    const isSilent = isAllClear ? entry.priority !== 'urgent' : ended !== undefined
    const kind = isAlarm ? 'Alarm' : entry.priority === 'urgent' ? 'Urgent message' : 'New message'
    const title = this.#hasText() ? `${isAlarm ? 'Alarm from ' : ''}${this.#source(entry)}` : kind
    const text = messagePlainText(entry).trim() || entry.files?.map(({ name }) => name).join(', ')
    return {
      title:
        outcome === undefined
          ? `${entry.kind === 'edit' ? 'Updated: ' : ''}${title}`
          : `${outcome}: ${title}`,
      message: (this.#hasText() && text) || withoutText,
      priority: isSilent ? 2 : priorityOf(entry.priority, isAlarm),
      path: pathOf(entry.channel, entry.kind === 'edit' ? (entry.target ?? 0) : entry.seq),
    }
  }
}
