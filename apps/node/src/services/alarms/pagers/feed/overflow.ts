/** The silent notification that counts and lists the open alarms without a notification of their own. */
import { msg } from '@holdfast/api/contract/node-text'
import type { Say } from '../pager-languages.ts'
import { byStrictness } from './backlog.ts'
import {
  fittingCount,
  type Item,
  listBytes,
  listOf,
  messageBytes,
  type Notification,
} from './notifications.ts'

export const overflowSlot = 'overflow'

/**
 * A tap opens the browser's alarm list. If that lacks any of the alarms, it opens a longer list in the app instead.
 * @param omitted the number of further alarms whose texts this node lacks
 */
export function overflowNotification(say: Say, alarms: readonly Item[], omitted = 0): Notification {
  const isInBrowser = alarms.every(({ path }) => path !== undefined)
  const sorted = alarms.toSorted(byStrictness)
  const listed = sorted.slice(0, fittingCount(sorted, isInBrowser ? messageBytes : listBytes))
  const rest = alarms.length + omitted - listed.length
  const note = rest === 0 ? '' : `\n${say(msg`Not listed here: ${rest}. They ring in turn.`)}`
  return {
    title: say(msg`More open alarms: ${alarms.length + omitted}`),
    message: `${say(msg`Tap for the list.`)}\n${listOf(listed)}${note}`,
    priority: 2,
    path: isInBrowser ? '/messages?view=alarms' : undefined,
  }
}
