/** The rules for an alert's text where it is sent or stored. */
import { inEnglish, type NodeText, type TextValue } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import type { Wording } from '../../../platform/texts.ts'
import type { Directory } from '../../../state/directory.ts'
import { erasedPersonName } from '../../../state/erased.ts'

/** With these, a node's 300 alerts fit into the 1 MiB of a call between members. */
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
  let hasChanged = false
  const scrubText = ({ id, values }: NodeText): NodeText =>
    values ? { id, values: values.map(scrub) } : { id }
  const scrub = (value: TextValue): TextValue => {
    if (typeof value !== 'object') return value
    if ('id' in value) return scrubText(value)
    if (!('person' in value) || value.english === erasedPersonName) return value
    if (people.get(value.person)?.status !== 'erased') return value
    hasChanged = true
    return { ...value, english: erasedPersonName }
  }
  const text = alert.text && scrubText(alert.text)
  return text && hasChanged ? { ...alert, message: inEnglish(text), text } : alert
}
