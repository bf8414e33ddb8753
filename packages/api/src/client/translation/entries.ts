/** Finds and translates the parts of a message that the node wrote. The node's messages have client IDs of their own. */
import type { LastMessage } from '../../contract/frames.ts'
import { limits } from '../../contract/limits.ts'
import type { Translate } from './sentences.ts'

/** An entry, an alarm or a queued message. */
export interface TextOrigin {
  id?: string | undefined
  kind?: string | undefined
}

const escalationId = /^escalation-[\w-]{43}$/
const noticeId = /^(alert-([\da-f]{32}|m_\w+)|added(-\d+){2,})$/
const maxLines = 200

export const isServerWritten = ({ id = '', kind }: TextOrigin): boolean =>
  kind === 'notice' || noticeId.test(id) || escalationId.test(id)

function translateLines(text: string, translate: Translate): string | null {
  const lines: string[] = []
  for (const line of text.split('\n')) {
    const translated = line && translate(line)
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
export function translateEntry(text: string, origin: TextOrigin, translate: Translate): string {
  if (!isServerWritten(origin)) return text
  return (escalationId.test(origin.id ?? '') ? translateEscalation : translateLines)(text, translate) ?? text
}

/** A preview ends in the middle of a sentence, and only whole lines can be translated. */
export function previewSource({ id, body }: { id: string; body: string }): Pick<LastMessage, 'source'> {
  if (!isServerWritten({ id })) return {}
  const max = limits.previewSourceCharacters
  const end = body.length < max ? body.length : body.lastIndexOf('\n', max)
  return end > 0 ? { source: { id, body: body.slice(0, end) } } : {}
}
