/** Converts the text of a post to message bodies. */
import { limits } from '@holdfast/api/contract/limits'
import { emojiNamed } from './emoji-names.ts'
import { type MessageRecord, propsRecord } from './records.ts'

/** Pasted terminal output has colour sequences, which are removed as a whole. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they begin with ESC
const controlCharacters = /\u001b\[[\d;]*m|[^\P{Cc}\t\n\r]/gu
/** Code comes first, so that emoji names and entities inside it stay as they are. */
const codeOrEscape = /```[\s\S]*?(?:```|$)|`[^`\n]*`|(?<![\w/]):([\w+-]{1,64}):(?!\w)|&(?:lt|gt|amp);/g
/** Slack escapes these characters. Mattermost displays entities as characters, and Holdfast does not. */
const entities: Record<string, string> = { '&lt;': '<', '&gt;': '>', '&amp;': '&' }

export function textOf({ message, props }: MessageRecord): { text: string; hadControls: boolean } {
  const raw = props ? withProps(message, props) : message
  const clean = raw.replace(controlCharacters, '')
  const text = clean
    .toWellFormed()
    .replaceAll(/\r\n?/g, '\n')
    .replace(codeOrEscape, (match, name?: string) => (name ? emojiNamed(name) : entities[match]) ?? match)
  return { text: text.trim() === '' ? '' : text, hadControls: clean.length < raw.length }
}

const joined = (separator: string, parts: (string | null | undefined)[]): string =>
  parts.filter(Boolean).join(separator)

function withProps(message: string, props: unknown): string {
  const { override_username: sender, attachments = [] } = propsRecord.safeParse(props).data ?? {}
  const cards = attachments.map(
    ({ pretext, title, title_link, text, fields, fallback }) =>
      joined('\n', [
        pretext,
        joined(' ', [title && `**${title}**`, title_link]),
        text,
        ...fields.map((field) => joined(': ', [field?.title, field?.value])),
      ]) || fallback,
  )
  const content = joined('\n\n', [message, ...cards])
  // The author of a webhook's post is the user who created the webhook.
  return sender && content ? `**${sender}** (integration)\n${content}` : content
}

/** Parts within the size limit of a message. A part ends at a line break or space if its second half has one. */
export function splitText(text: string): string[] {
  if (text.length * 3 <= limits.bodyBytes) return text === '' ? [] : [text]
  const parts: string[] = []
  const room = new Uint8Array(limits.bodyBytes)
  for (let rest = text; rest !== ''; ) {
    let part = rest.slice(0, new TextEncoder().encodeInto(rest.slice(0, room.length + 1), room).read)
    if (part.length < rest.length) {
      const end = [part.lastIndexOf('\n'), part.lastIndexOf(' ')].find((index) => index > part.length / 2)
      if (end !== undefined) part = part.slice(0, end + 1)
    }
    if (part.trim() !== '') parts.push(part)
    rest = rest.slice(part.length)
  }
  return parts
}
