/** Lays out notifications. A button covers only texts that its event carries whole. */
import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import { encodeClaim } from './ack-token.ts'

/** ntfy's limit on a message. */
export const messageBytes = 4096
/** An estimate of an expanded notification, which cannot scroll. Android also drops all text after 1,024 characters. */
const screen = { lines: 12, columns: 45 } as const
export const alarmsPerGroup = 10
export const withoutText = 'Open Holdfast to read it.'
export const soundHint = '\nTap to stop the sound.'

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
  /** The content that a button acknowledges. */
  alarm?: AlarmRef & { shown: string; isRollCall: boolean }
}

export const welcome: Notification = {
  title: 'Holdfast',
  message:
    'This phone is connected. It rings for alarms, urgent messages, direct messages, mentions and replies.',
  priority: 3,
  path: '/messages',
}

export const testAlarm: Notification = {
  title: 'Test alarm',
  message: 'This is a test. An urgent message rings like this.',
  priority: 5,
  path: '/messages',
}

export const earlierUrgent: Notification = {
  title: 'Earlier urgent messages',
  message: 'Newer notifications have replaced them. Tap to read them.',
  priority: 2,
}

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

function layOut(title: string, text: string, items: readonly Item[]): Notification {
  const [first] = items
  const isWhole = fitsScreen(text)
  const alarms = items.flatMap(({ alarm }) => alarm ?? [])
  // The app's topic screen shows the whole event with its buttons, and a pager's owner may not be signed in anywhere else.
  const message = items.length === 1 && first?.isUncut ? text : truncate(text)
  return {
    title: isWhole ? title : `Tap to read all: ${title}`,
    message,
    priority: Math.max(...items.map(({ priority }) => priority)) as Notification['priority'],
    path: items.every((item) => item.title === first?.title) ? first?.path : undefined,
    ...(message === text && alarms.length > 0 && { buttons: buttonsFor(alarms) }),
  }
}

function buttonsFor(alarms: readonly NonNullable<Item['alarm']>[]): NonNullable<Notification['buttons']> {
  if (alarms[0]?.isRollCall)
    return [
      { id: 'safe', label: 'I am safe', claim: encodeClaim(alarms, 'safe') },
      { id: 'help', label: 'I need help', claim: encodeClaim(alarms, 'help') },
    ]
  const label = alarms.length === 1 ? 'Acknowledge' : `Acknowledge these ${alarms.length}`
  return [{ id: 'acknowledge', label, claim: encodeClaim(alarms) }]
}

const singles = new WeakMap<Item, Notification>()

/**
 * @param noun names the items in the title of a group
 * @param omitted the number of earlier items that the group only counts
 */
export function notificationOf(items: readonly Item[], noun: string, omitted = 0): Notification {
  const [item] = items
  if (item === undefined || items.length + omitted > 1) {
    const note = omitted === 0 ? '' : `Open Holdfast for the first ${omitted}.\n`
    return layOut(`${items.length + omitted} ${noun}`, note + listOf(items), items)
  }
  return (
    singles.get(item) ??
    (singles.set(item, layOut(item.title, item.message, items)).get(item) as Notification)
  )
}

/** @param more the number of open alarms that are not on the phone */
export function alarmNotification(items: readonly Item[], prefix: string, more: number): Notification {
  const notification = notificationOf(items, 'alarms')
  if (prefix === '' && more === 0) return notification
  return {
    ...notification,
    title: `${prefix}${notification.title}${more === 0 ? '' : ` (${more} more open)`}`,
  }
}

/** Fills up to `limit` groups that fit the screen, from the start of the list. A roll call, or a long or hidden text, stays alone. */
export function groupAlarms<T extends { item: Item }>(alarms: readonly T[], limit: number): T[][] {
  const groups: T[][] = []
  for (const alarm of alarms) {
    const last = groups.at(-1)
    const items = [...(last ?? []), alarm].map(({ item }) => item)
    const hasRoom =
      items.length <= alarmsPerGroup &&
      !items.some((item) => item.alarm?.isRollCall || item.message === withoutText)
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
