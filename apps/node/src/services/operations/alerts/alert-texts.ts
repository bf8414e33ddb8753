/** The rules for an alert's text where it is sent or stored. */

import { isDeepStrictEqual } from 'node:util'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import { type Wording, wording } from '../../../platform/texts.ts'
import type { Directory } from '../../../state/directory.ts'
import { subjectsOf, withoutNames } from '../../../state/references/text-parts.ts'

/** With these, a node's 300 alerts fit into the 1 MB of a call between members. */
export const alertTextLimits = { messageChars: 500, textBytes: 1500 } as const

/** Truncates the message. The ID and values stay only if they are valid, within their limit, and say exactly the message. */
export function withinLimits<Alert extends { message: string; text?: unknown }>(
  alert: Alert,
): Omit<Alert, 'text'> & Wording {
  const { text: given, ...rest } = alert
  const message = alert.message.slice(0, alertTextLimits.messageChars)
  const isShort = Buffer.byteLength(JSON.stringify(given ?? null)) <= alertTextLimits.textBytes
  const text = isShort ? nodeTextFor(message, given) : undefined
  return { ...rest, message, ...(text && { text }) }
}

/** Returns `alert` itself if it names no erased person. */
export function withoutErasedNames<Alert extends Wording>(
  alert: Alert,
  { people }: Pick<Directory, 'people'>,
): Alert {
  const isErased = (id: string) => people.get(id)?.status === 'erased'
  if (alert.text === undefined || !subjectsOf(alert.text).some(isErased)) return alert
  const text = withoutNames(alert.text, isErased)
  return isDeepStrictEqual(text, alert.text) ? alert : { ...alert, ...wording(text) }
}
