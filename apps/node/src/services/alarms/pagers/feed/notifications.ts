/** The text that a phone shows. With the facility setting `pagerText` off, it names neither text, sender nor channel. */
import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { AlarmRef, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Priority } from '@holdfast/api/contract/names'
import type { Directory } from '../../../../state/directory.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import { encodeAlarm } from './ack-token.ts'
import type { Page } from './pages.ts'

/** ntfy's limit on a message. */
const messageBytes = 4096

export interface Notification {
  title: string
  message: string
  /** ntfy's scale: 3 is its default, and 5 the only one that can keep alerting. */
  priority: 3 | 4 | 5
  /** The page that a tap opens. */
  path: string
  /** The alarm behind the Acknowledge button, and its part of the token. */
  alarm?: AlarmRef & { encoded: string }
}

export const priorityOf = (priority: Priority | undefined, isAlarm: boolean): Notification['priority'] =>
  priority === 'urgent' ? 5 : priority === 'high' || isAlarm ? 4 : 3

export function truncate(text: string): string {
  if (Buffer.byteLength(text) <= messageBytes) return text
  const start = Buffer.from(text).subarray(0, messageBytes - Buffer.byteLength('…'))
  // A streaming decoder drops a character that the cut has split.
  return `${new TextDecoder().decode(start, { stream: true })}…`
}

const pathOf = (channel: string, seq: number): string =>
  `/messages?id=${encodeURIComponent(channel)}${seq === 0 ? '' : `&seq=${seq}`}`

const titleOf = (sender: string, channelName: string | null, isAlarm: boolean): string =>
  `${isAlarm ? 'Alarm from ' : ''}${sender}${channelName === null ? '' : ` in #${channelName}`}`

const buttonFor = ({ channel, from, id }: AlarmRef) => ({
  alarm: { channel, from, id, encoded: encodeAlarm({ channel, from, id }) },
})

const withoutText = 'Open Holdfast to read it.'

export const welcome: Notification = {
  title: 'Holdfast',
  message: 'This phone is connected. It rings for alarms, urgent messages, direct messages and mentions.',
  priority: 3,
  path: '/messages',
}

export const testAlarm: Notification = {
  title: 'Test alarm',
  message: 'This is a test. An urgent message rings like this.',
  priority: 5,
  path: '/messages',
}

export class Notifications {
  readonly #directory: Directory
  /** A page is rendered once for all its pagers. */
  readonly #rendered = new WeakMap<Page, Notification>()
  #showsText: boolean | null = null

  constructor(directory: Directory) {
    this.#directory = directory
  }

  settingsChanged(): void {
    this.#showsText = null
  }

  of(page: Page): Notification {
    const notification = this.#rendered.get(page) ?? this.#render(page)
    this.#rendered.set(page, notification)
    return notification
  }

  /** @param top the most important of the messages */
  group(top: Page, count: number): Notification {
    const { title, message, ...rest } = this.of(top)
    return { ...rest, title: `${count} new messages`, message: truncate(`${title}: ${message}`) }
  }

  /** @param others the number of further alarms that wait for the user */
  repeat(alarm: AlarmView, others: number): Notification {
    const title = this.#hasText() ? titleOf(alarm.senderName, alarm.channelName, true) : 'Alarm'
    return {
      title: `Reminder: ${title}${others === 0 ? '' : ` (${others} more open)`}`,
      message: this.#hasText() ? truncate(alarm.text) || withoutText : withoutText,
      priority: priorityOf(alarm.priority, true),
      path: pathOf(alarm.channel, alarm.seq),
      ...buttonFor(alarm),
    }
  }

  #hasText(): boolean {
    this.#showsText ??= facilitySettings(this.#directory).pagerText
    return this.#showsText
  }

  #render({ entry, isAlarm }: Page): Notification {
    const common = {
      priority: priorityOf(entry.priority, isAlarm),
      path: pathOf(entry.channel, entry.seq),
      ...(isAlarm && buttonFor(entry)),
    }
    if (!this.#hasText()) {
      const title = isAlarm ? 'Alarm' : entry.priority === 'urgent' ? 'Urgent message' : 'New message'
      return { ...common, title, message: withoutText }
    }
    const { people, channels } = this.#directory
    const sender = people.get(entry.from)?.displayName ?? 'Unknown sender'
    const text = messagePlainText(entry).trim() || entry.files?.map(({ name }) => name).join(', ')
    return {
      ...common,
      title: titleOf(sender, channels.get(entry.channel)?.name ?? null, isAlarm),
      message: truncate(text || withoutText),
    }
  }
}
