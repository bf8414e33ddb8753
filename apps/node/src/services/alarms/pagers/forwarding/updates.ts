/** The data that the core sends for the pagers at an edge node. Later versions may only add fields. */
import type { Ask } from '../feed/backlog.ts'
import type { Item } from '../feed/notifications.ts'
import type { Page } from '../feed/pages.ts'

/** The kind of the `tell` frame, whose payload is an `Update[]`. The first of a link is empty, and invites subscriptions. */
export const pagesKind = 'pages'

export type AlarmUpdate =
  /** Without `ask`, it rings only if the edge node lacks this text. */
  { id: string; item: Item; ask: Ask | null } | { id: string; item: null; notice: Item | null }

/** The changes for 1 user. */
export interface Update {
  person: string
  alarms: AlarmUpdate[]
  pages: Page[]
  isRepeatDue: boolean
  /** All pages before this time have been sent. */
  resumeFrom: number
}

export interface Missed {
  pages: Page[]
  resumeFrom: number
}

/** The site's browser UI lacks the channel, so a tap opens the whole text in the app. */
export const forwardedItem = ({ path: _, ...item }: Item): Item => item

/** Keeps only the fields that order a page, and the text of its notification. */
export function forwardedPage({ outcomeIn: _, ...page }: Page, item: Item, alarmId?: string): Page {
  const { channel, seq, id, from, at, kind, priority } = page.entry
  return {
    ...page,
    isAlarm: false,
    entry: { channel, seq, id, from, at, kind, body: '', ...(priority && { priority }) },
    forwarded: { item: forwardedItem(item), alarmId },
  }
}
