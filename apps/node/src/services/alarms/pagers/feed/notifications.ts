/** Lays out notifications. A button covers only texts that its event carries whole. */

import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import { msg } from '@holdfast/api/contract/node-text'
import { english, Renderings, type Say } from '../pager-languages.ts'
import type { PagerAction } from '../pager-registry.ts'
import { encodeClaim, silenceRequestFor } from './ack-token.ts'

/** The limit of ntfy's server on a message. The app has none. */
export const messageBytes = 4096
/** The limit on a text that only the app can show. It holds the longest message. */
export const listBytes = 40 * 1024
/** Room for the notes around a list. */
const noteBytes = 192
/** An estimate of an expanded notification, which cannot scroll. Android also drops all text after 1,024 characters. */
const screen = { lines: 12, columns: 45 } as const
/** The app shows no more. */
const maxButtons = 3
export const alarmsPerGroup = 10
export const withoutText = (say: Say): string => say(msg`Open Holdfast to read it.`)
export const soundHint = (say: Say): string => `\n${say(msg`Tap to stop the sound.`)}`

export interface Notification {
  title: string
  message: string
  /** ntfy's scale: 2 is silent, 3 its default, and 5 the only one that can keep alerting. */
  priority: 2 | 3 | 4 | 5
  /** The page that a tap opens. Without one, a tap opens the topic in the app, which stops a looping sound. */
  path?: string | undefined
  /** `keeps`: the notification stays after a press, because its alarm still waits for an answer, or the node replaces it. */
  buttons?: { id: string; label: string; claim: string; keeps?: true }[]
}

/** A message or an alarm with its whole text. All pagers share the object. */
export interface Item extends Omit<Notification, 'buttons'> {
  /** Of an alarm: its deadline in ms since 1970. */
  dueAt?: number
  /** Of an alarm: the `receiptKey` of its revision. */
  receiptKey?: string
  /** A roll call or a request for help. */
  isAboutPeople?: true
  /** Of an alarm whose message is only `withoutText`. */
  isHidden?: true
  /** It waits in a spool, so its button only silences it. */
  unstored?: AlarmRef
  /** The content that a button acknowledges. */
  alarm?: AlarmRef & { shown: string; isRollCall: boolean }
  /** Further buttons, for a notification with this item alone. */
  offers?: (AlarmRef & { shown: string; actions: (PagerAction | 'help')[] }) | undefined
}

export const welcome = (say: Say): Notification => ({
  title: 'Holdfast',
  message: say(
    msg`This phone is connected. It rings for alarms, urgent messages, direct messages, mentions and replies.`,
  ),
  priority: 3,
  path: '/messages',
})

export const testAlarm = (say: Say): Notification => ({
  title: say(msg`Test alarm`),
  message: say(msg`This is a test. An urgent message rings like this.`),
  priority: 5,
  path: '/messages',
})

export const earlierMessages = (say: Say, count: number): Notification => ({
  title: say(msg`Earlier messages`),
  message: say(msg`Newer notifications have replaced at least ${count}. Tap to read them.`),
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
export const listOf = (items: readonly Item[]): string =>
  items
    .map(({ title, message }, n) => `${title === items[n - 1]?.title ? '' : `${title}:\n`}• ${message}`)
    .join('\n')

/** The number of items, from the start, whose list fits a size. */
export function fittingCount(items: readonly Item[], bytes: number): number {
  let left = bytes - noteBytes
  const count = items.findIndex(({ title, message }, n) => {
    left -= Buffer.byteLength(`${title === items[n - 1]?.title ? '' : `${title}:\n`}• ${message}\n`)
    return left < 0
  })
  return count === -1 ? items.length : count
}

function layOut(say: Say, title: string, text: string, items: readonly Item[]): Notification {
  const [first] = items
  const isWhole = fitsScreen(text)
  const alarms = items.flatMap(({ alarm }) => alarm ?? [])
  const isOneLink = items.every(({ title, path }) => title === first?.title && path !== undefined)
  // A text is shortened only if its link opens the rest. Without a link, a tap opens the whole event in the app.
  const message = items.length === 1 && isOneLink ? truncate(text) : text
  const answers = alarms.length > 0 ? buttonsFor(say, alarms) : []
  const buttons = [...answers, ...(items.length === 1 ? offeredButtons(say, first?.offers) : [])].slice(
    0,
    maxButtons,
  )
  return {
    title: isWhole ? title : say(msg`Tap to read all: ${title}`),
    message,
    priority: Math.max(...items.map(({ priority }) => priority)) as Notification['priority'],
    path: isOneLink ? first?.path : undefined,
    ...(message === text && buttons.length > 0 && { buttons }),
  }
}

function buttonsFor(
  say: Say,
  alarms: readonly NonNullable<Item['alarm']>[],
): NonNullable<Notification['buttons']> {
  if (alarms[0]?.isRollCall)
    return [
      { id: 'safe', label: say(msg`I am safe`), claim: encodeClaim(alarms, 'safe') },
      { id: 'help', label: say(msg`I need help`), claim: encodeClaim(alarms, 'help') },
    ]
  const label = alarms.length === 1 ? say(msg`Acknowledge`) : say(msg`Acknowledge these ${alarms.length}`)
  return [{ id: 'acknowledge', label, claim: encodeClaim(alarms) }]
}

const actionLabels = {
  clear: (say) => say(msg`Mark as cleared`),
  handBack: (say) => say(msg`Hand back`),
  shelve: (say) => say(msg`Shelve for 1 h`),
  help: (say) => say(msg`I need help`),
} satisfies Record<string, (say: Say) => string>

function offeredButtons(say: Say, offers: Item['offers']): NonNullable<Notification['buttons']> {
  if (offers === undefined) return []
  return offers.actions.map((action) => {
    const claim = encodeClaim([offers], action)
    return action in actionLabels
      ? { id: action, label: actionLabels[action as keyof typeof actionLabels](say), claim }
      : { id: 'escalate', label: say(msg`Escalate now`), claim, keeps: true }
  })
}

const singles = new Renderings<Item, Notification>()

type Titles<Value> = Record<string, (say: Say, value: Value) => string>

const groupTitles = {
  alarms: (say, count) => say(msg`${count} alarms`),
  ended: (say, count) => say(msg`${count} alarms no longer ring here`),
  messages: (say, count) => say(msg`${count} new messages`),
} satisfies Titles<number>

const alarmTitles = {
  new: (_, title) => title,
  updated: (say, title) => say(msg`Updated: ${title}`),
  reminder: (say, title) => say(msg`Reminder: ${title}`),
} satisfies Titles<string>

/**
 * @param omitted the number of earlier items that the group only counts
 * @param isForwarded this site's browser UI lacks some of them
 */
export function notificationOf(
  say: Say,
  items: readonly Item[],
  kind: keyof typeof groupTitles,
  omitted = 0,
  isForwarded = false,
): Notification {
  const [item] = items
  if (item === undefined || items.length + omitted > 1) {
    const hint = isForwarded
      ? say(msg`Open Holdfast at a core node for the first ${omitted}.`)
      : say(msg`Open Holdfast for the first ${omitted}.`)
    const note = omitted === 0 ? '' : `${hint}\n`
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
  const isUnstored = items[0]?.unstored !== undefined
  const notification = isUnstored ? unstoredNotification(say, items) : notificationOf(say, items, 'alarms')
  if (cause === 'new' && more === 0) return notification
  const title = isUnstored ? notification.title : alarmTitles[cause](say, notification.title)
  return { ...notification, title: more === 0 ? title : say(msg`${title} (${more} more open)`) }
}

function unstoredNotification(say: Say, items: readonly Item[]): Notification {
  const { title, message, priority } = notificationOf(say, items, 'alarms')
  const claim = encodeClaim(items.flatMap(({ unstored }) => (unstored ? silenceRequestFor(unstored) : [])))
  return {
    title: say(msg`Not yet stored: ${title}`),
    message: `${message}\n[${say(msg`Cannot be acknowledged until it is stored.`)}]`,
    priority,
    buttons: [{ id: 'silence', label: say(msg`Silence`), claim }],
  }
}

/**
 * Fills up to `limit` groups that fit the screen, from the start of the list. A roll call, or a long or hidden text, stays alone, and
 * unstored alarms stay among themselves.
 */
export function groupAlarms<T extends { item: Item }>(alarms: readonly T[], limit: number): T[][] {
  const groups: T[][] = []
  for (const alarm of alarms) {
    const last = groups.findLast(([first]) => !first?.item.unstored === !alarm.item.unstored)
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

/** Fills up to `limit` groups from the end of the list. They exceed `messageBytes` only if messages would otherwise be omitted. */
export function groupMessages<T extends { item: Item }>(messages: readonly T[], limit: number): T[][] {
  const fill = (bytes: number) => {
    const rest = [...messages]
    const groups: T[][] = []
    while (rest.length > 0 && groups.length < limit) {
      const count = fittingCount(rest.map(({ item }) => item).reverse(), bytes)
      groups.unshift(rest.splice(-Math.max(1, count)))
    }
    return groups
  }
  const groups = fill(messageBytes)
  return groups.flat().length === messages.length ? groups : fill(listBytes)
}
