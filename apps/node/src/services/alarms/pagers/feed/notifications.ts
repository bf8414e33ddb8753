/** Lays out notifications. A button covers only texts that its event carries whole. */

import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import { english, Renderings, type Say } from '../pager-languages.ts'
import { encodeClaim } from './ack-token.ts'

/** ntfy's limit on a message. */
export const messageBytes = 4096
/** An estimate of an expanded notification, which cannot scroll. Android also drops all text after 1,024 characters. */
const screen = { lines: 12, columns: 45 } as const
export const alarmsPerGroup = 10
export const withoutText = (say: Say): string => say`Open Holdfast to read it.`
export const soundHint = (say: Say): string => `\n${say`Tap to stop the sound.`}`

export interface Notification {
  title: string
  message: string
  /** ntfy's scale: 2 is silent, 3 its default, and 5 the only one that can keep alerting. */
  priority: 2 | 3 | 4 | 5
  /** The page that a tap opens. Without one, a tap opens the topic in the app, which stops a looping sound. */
  path?: string | undefined
  buttons?: { id: string; label: string; claim: string }[]
}

/** A message or an alarm with its whole text. All pagers share the object. */
export interface Item extends Omit<Notification, 'buttons'> {
  /** No page has the rest of its text, so it may exceed the limit, which only ntfy's server enforces. */
  isUncut?: true
  /** Of an alarm: its deadline in ms since 1970. An older core forwards neither this nor `isAboutPeople`. */
  dueAt?: number
  /** A roll call or a request for help. */
  isAboutPeople?: true
  /** Of an alarm whose message is only `withoutText`. An older core does not forward this. */
  isHidden?: true
  /** The content that a button acknowledges. */
  alarm?: AlarmRef & { shown: string; isRollCall: boolean }
}

export const welcome = (say: Say): Notification => ({
  title: 'Holdfast',
  message: say`This phone is connected. It rings for alarms, urgent messages, direct messages, mentions and replies.`,
  priority: 3,
  path: '/messages',
})

export const testAlarm = (say: Say): Notification => ({
  title: say`Test alarm`,
  message: say`This is a test. An urgent message rings like this.`,
  priority: 5,
  path: '/messages',
})

export const earlierUrgent = (say: Say): Notification => ({
  title: say`Earlier urgent messages`,
  message: say`Newer notifications have replaced them. Tap to read them.`,
  priority: 2,
})

export function truncate(text: string): string {
  if (Buffer.byteLength(text) <= messageBytes) return text
  const start = Buffer.from(text).subarray(0, messageBytes - Buffer.byteLength('…'))
  // A streaming decoder drops a character that the cut has split.
  return `${new TextDecoder().decode(start, { stream: true })}…`
}

/** East Asian characters take 2 columns, as do the 2 code units of an emoji. */
const wide = /[\u2e80-\ud7ff\uff00-\uff60]/g

function fitsScreen(text: string): boolean {
  if (text.length > screen.lines * (screen.columns + 1)) return false
  const lines = text.replace(wide, '  ').split('\n')
  return lines.reduce((sum, { length }) => sum + (Math.ceil(length / screen.columns) || 1), 0) <= screen.lines
}

/** Repeats a title only where it changes. */
const listOf = (items: readonly Item[]): string =>
  items
    .map(({ title, message }, n) => `${title === items[n - 1]?.title ? '' : `${title}:\n`}• ${message}`)
    .join('\n')

function layOut(say: Say, title: string, text: string, items: readonly Item[]): Notification {
  const [first] = items
  const isWhole = fitsScreen(text)
  const alarms = items.flatMap(({ alarm }) => alarm ?? [])
  // The app's topic screen shows the whole event with its buttons, and a pager's owner may not be signed in anywhere else.
  const message = items.length === 1 && first?.isUncut ? text : truncate(text)
  return {
    title: isWhole ? title : say`Tap to read all: ${title}`,
    message,
    priority: Math.max(...items.map(({ priority }) => priority)) as Notification['priority'],
    path: items.every((item) => item.title === first?.title) ? first?.path : undefined,
    ...(message === text && alarms.length > 0 && { buttons: buttonsFor(say, alarms) }),
  }
}

function buttonsFor(
  say: Say,
  alarms: readonly NonNullable<Item['alarm']>[],
): NonNullable<Notification['buttons']> {
  if (alarms[0]?.isRollCall)
    return [
      { id: 'safe', label: say`I am safe`, claim: encodeClaim(alarms, 'safe') },
      { id: 'help', label: say`I need help`, claim: encodeClaim(alarms, 'help') },
    ]
  const label = alarms.length === 1 ? say`Acknowledge` : say`Acknowledge these ${alarms.length}`
  return [{ id: 'acknowledge', label, claim: encodeClaim(alarms) }]
}

const singles = new Renderings<Item, Notification>()

type Titles<Value> = Record<string, (say: Say, value: Value) => string>

const groupTitles = {
  alarms: (say, count) => say`${count} alarms`,
  ended: (say, count) => say`${count} ended alarms`,
  messages: (say, count) => say`${count} new messages`,
} satisfies Titles<number>

const alarmTitles = {
  new: (_, title) => title,
  updated: (say, title) => say`Updated: ${title}`,
  reminder: (say, title) => say`Reminder: ${title}`,
  unstored: (say, title) => say`Not yet stored: ${title}`,
} satisfies Titles<string>

/** @param omitted the number of earlier items that the group only counts */
export function notificationOf(
  say: Say,
  items: readonly Item[],
  kind: keyof typeof groupTitles,
  omitted = 0,
): Notification {
  const [item] = items
  if (item === undefined || items.length + omitted > 1) {
    const note = omitted === 0 ? '' : `${say`Open Holdfast for the first ${omitted}.`}\n`
    return layOut(say, groupTitles[kind](say, items.length + omitted), note + listOf(items), items)
  }
  return singles.get(item, say, () => layOut(say, item.title, item.message, items))
}

/** @param more the number of open alarms that are not on the phone */
export function alarmNotification(
  say: Say,
  items: readonly Item[],
  cause: keyof typeof alarmTitles,
  more: number,
): Notification {
  const notification = notificationOf(say, items, 'alarms')
  if (cause === 'new' && more === 0) return notification
  const title = alarmTitles[cause](say, notification.title)
  return { ...notification, title: more === 0 ? title : say`${title} (${more} more open)` }
}

/** Fills up to `limit` groups that fit the screen, from the start of the list. A roll call, or a long or hidden text, stays alone. */
export function groupAlarms<T extends { item: Item }>(alarms: readonly T[], limit: number): T[][] {
  const groups: T[][] = []
  for (const alarm of alarms) {
    const last = groups.at(-1)
    const items = [...(last ?? []), alarm].map(({ item }) => item)
    const hasRoom =
      items.length <= alarmsPerGroup &&
      !items.some((item) => item.alarm?.isRollCall || item.isHidden || item.message === withoutText(english))
    if (last !== undefined && hasRoom && fitsScreen(listOf(items))) last.push(alarm)
    else if (groups.length < limit) groups.push([alarm])
    else break
  }
  return groups
}

/** Leaves room for the note on omitted messages. */
const groupBytes = messageBytes - 64

/** Fills up to `limit` groups that fit an event, from the end of the list. The app's topic screen shows such a group whole. */
export function groupMessages<T extends { item: Item }>(messages: readonly T[], limit: number): T[][] {
  const groups: T[][] = []
  let bytes = 0
  for (const message of messages.toReversed()) {
    const size = Buffer.byteLength(listOf([message.item])) + 1
    if (groups.length === 0 || bytes + size > groupBytes) {
      if (groups.length === limit) break
      groups.unshift([])
      bytes = 0
    }
    groups[0]?.unshift(message)
    bytes += size
  }
  return groups
}
