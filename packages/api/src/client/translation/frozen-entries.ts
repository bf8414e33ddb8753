/**
 * Translates the entries that a node stored without an ID and values, before 0.5.0. Their formats are final, so this file does not change.
 * Any client may use the node's client IDs, so the sender must match too.
 */

import { dutyNoticeKind } from '../../contract/duty-notices.ts'
import type { LastMessage } from '../../contract/frames.ts'
import { limits } from '../../contract/limits.ts'
import type { PersonView } from '../../contract/people.ts'
import type { Translate } from './frozen-sentences.ts'
import type { WithNodeTexts } from './render.ts'

/** An entry, an alarm or a queued message. */
export interface TextOrigin extends WithNodeTexts {
  id?: string | undefined
  kind?: string | undefined
  /** The sender's ID. */
  from?: string | undefined
}

interface ResolvedOrigin extends TextOrigin {
  /** Undefined: the sender is unknown. */
  sender: Pick<PersonView, 'isProgram' | 'isBuiltIn'> | undefined
}

const escalationId = /^escalation-[\w-]{43}$/
/** 0.4.0 numbered the IDs of outages and heartbeats. */
const alertId = /^(alert-([\da-f]{32}|m_\w+)|outage-[\da-f]{24}-\d+(-clear)?)$/
const heartbeatId = /^holdfast-heartbeat-([\da-f]{32}|\d+-\d+(-clear)?)$/
/** A remark that the node adds to a report from its spool. */
const note = /^\[.*\]$/
const addedId = /^added(-\d+){2,}$/
const addedText = /^(Joined by|By) the role .* reads from here on\.$/
const maxLines = 200

export const mayBeServerWritten = ({ id = '', kind }: TextOrigin): boolean =>
  kind === 'notice' ||
  [alertId, addedId, escalationId, heartbeatId].some((pattern) => pattern.test(id)) ||
  dutyNoticeKind(id) !== undefined

function isServerWritten(text: string, { id = '', kind, sender }: ResolvedOrigin): boolean {
  if (kind === 'notice') return true
  // The node announces new members in the name of the user who added them.
  if (addedId.test(id)) return sender?.isProgram === false && addedText.test(text)
  if (heartbeatId.test(id)) return sender?.isProgram === true
  return sender?.isBuiltIn === true && mayBeServerWritten({ id })
}

function translateLines(text: string, translate: Translate): string | null {
  const lines: string[] = []
  for (const line of text.split('\n')) {
    const translated = line && (translate(line) ?? (note.test(line) ? line : null))
    if (translated === null || lines.push(translated) > maxLines) return null
  }
  return lines.join('\n')
}

/** The last paragraph is the node's, and for a request for help also the first. The rest is the alarm's own text. */
function translateEscalation(text: string, translate: Translate): string | null {
  const paragraphs = text.split('\n\n')
  const notes = paragraphs.pop() ?? ''
  // A very long alarm leaves no room for the notes.
  if (!notes.includes(' (escalation step ')) return null
  const help = paragraphs.splice(0, notes.startsWith('Answer to an alarm ') ? 1 : 0)
  const isOfAlert = notes.includes(' alarm from Holdfast alerts in #')
  const parts = [
    ...help.map(translate),
    ...paragraphs.map((each) => (isOfAlert && translateLines(each, translate)) || each),
    translateLines(notes, translate),
  ]
  return parts.includes(null) ? null : parts.join('\n\n')
}

/** Returns the text of users and equipment, and any text with an unknown sentence, unchanged. */
export function translateEntry(text: string, origin: ResolvedOrigin, translate: Translate): string {
  if (!isServerWritten(text, origin)) return text
  // The lines after the first are the program's own message.
  if (heartbeatId.test(origin.id ?? '')) return text.replace(/^.+/, (line) => translate(line) ?? line)
  return (escalationId.test(origin.id ?? '') ? translateEscalation : translateLines)(text, translate) ?? text
}

/** A preview ends in the middle of a sentence, and only whole lines can be translated. */
export function previewSource({
  id,
  from,
  body,
}: NonNullable<LastMessage['source']>): Pick<LastMessage, 'source'> {
  if (!mayBeServerWritten({ id })) return {}
  const max = limits.previewSourceCharacters
  const end = body.length < max ? body.length : body.lastIndexOf('\n', max)
  return end > 0 ? { source: { id, from, body: body.slice(0, end) } } : {}
}
