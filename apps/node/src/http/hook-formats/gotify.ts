/** Gotify's `POST /message`, which Proxmox and many self-hosted tools send: `title`, `message`, `priority` and `extras`. */

import type { PostedView } from '@holdfast/api/contract/messages'
import type { Priority } from '@holdfast/api/contract/names'
import {
  type Fields,
  fieldsIn,
  highest,
  joined,
  labelPriority,
  type Notification,
  textIn,
} from './notification.ts'
import { fieldsText } from './unknown-json.ts'

/** Extras in these namespaces instruct Gotify's own apps. */
const isForApps = (name: string): boolean => /^(client|android|ios|web)::/.test(name)

export const isGotifyPriority = (value: unknown): boolean => /^-?\d{1,9}$/.test(textIn(value))

/** Proxmox sends 1 or 3 for information, 5 for a warning and 9 for an error. */
const priorityFor = (number: number): Priority => (number >= 8 ? 'urgent' : number >= 4 ? 'high' : 'normal')

/**
 * Null for another sender's body. Devices use the same field names with other scales, so they alone do not identify the format.
 * @param isGotify the request has Gotify's path or header
 */
export function gotifyMessage(body: Fields, isGotify: boolean): Notification | null {
  const { title, message, priority, extras, ...others } = body
  const extraEntries = Object.entries(fieldsIn(extras))
  if (
    textIn(message) + (isGotify ? textIn(title) : '') === '' ||
    'text' in body ||
    (typeof title === 'object' && title !== null)
  )
    return null
  if (!isGotify && !extraEntries.some(([name]) => isForApps(name))) return null
  const { click, bigImageUrl } = fieldsIn(fieldsIn(extras)['client::notification'])
  const isMarkdown = fieldsIn(fieldsIn(extras)['client::display']).contentType === 'text/markdown'
  const isNumber = isGotifyPriority(priority)
  const text = joined([
    textIn(title),
    textIn(message),
    textIn(fieldsIn(click).url),
    textIn(bigImageUrl),
    fieldsText([
      ...Object.entries(isNumber ? others : { priority, ...others }),
      ...extraEntries.filter(([name]) => !isForApps(name)),
    ]),
  ])
  const level = highest([labelPriority(body), isNumber ? priorityFor(Number(priority)) : undefined])
  return { text, level, fields: { title: textIn(title) }, ...(isMarkdown && { format: 'markdown' }) }
}

/** Adds the fields of Gotify's answer, whose `id` is a number. */
export const gotifyAnswer = (posted: PostedView, { title, message, priority }: Fields) => ({
  ...posted,
  id: posted.seq,
  appid: 0,
  title: textIn(title),
  message: textIn(message),
  priority: isGotifyPriority(priority) ? Number(priority) : 0,
  date: new Date(posted.at).toISOString(),
})
