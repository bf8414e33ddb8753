/** Converts the text of a post to message bodies. */
import { limits } from '@holdfast/api/contract/limits'
import { emojiNamed } from './emoji-names.ts'
import { type CardRecord, type MessageRecord, propsRecord } from './records.ts'
import { isSlackEscaped, slackCode, slackProse, withSlackBold, withSlackLinks } from './slack-text.ts'

/** Pasted terminal output has colour sequences, which are removed as a whole. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they begin with ESC
const controlCharacters = /\u001b\[[\d;]*m|[^\P{Cc}\t\n\r]/gu
/** Slack's code blocks may begin and end within a line. */
const slackCodeSpans = /```[\s\S]+?```|`[^`\n]+`/g
const markdownCodeSpans = new RegExp(
  [
    /```[\s\S]*?(?:```+|$)/,
    /(?<=^|\n) {0,3}~~~[\s\S]*?(?:\n {0,3}~~~|$)/,
    // Indented code.
    /(?<=^|\n\n)(?:(?: {4}|\t)(?![ \t]*(?:[-+*]|\d+[.)]) ).*(?:\n|$))+/,
    /``[^\n]+?``|`[^`\n]*`/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
)
const emojiName = /(?<![\w/]):([\w+-]{1,64}):(?!\w)/g
/** Slack escapes these characters everywhere. Mattermost displays them as characters outside code, and Holdfast never does. */
const entities: Record<string, string> = { '&lt;': '<', '&gt;': '>', '&amp;': '&' }
const unescaped = (text: string): string =>
  text.replace(/&(?:lt|gt|amp);/g, (match) => entities[match] ?? match)

/** @param isConverted mmetl wrote the export */
export function textOf(
  { message, props }: MessageRecord,
  isConverted: boolean,
): { text: string; hadControls: boolean } {
  let hadControls = false
  const convert = (raw: string, isCard: boolean): string => {
    const clean = raw.replace(controlCharacters, '')
    hadControls ||= clean.length < raw.length
    const text = clean.toWellFormed().replaceAll(/\r\n?/g, '\n')
    return converted(text, { isCard, isSlack: isConverted && isSlackEscaped(text) })
  }
  const integration = props ? propsRecord.safeParse(props).data : undefined
  const { override_username: sender, attachments = [] } = integration ?? {}
  const cards = attachments.map((card) => cardText(card, (raw) => raw && convert(raw, true)))
  const content = joined('\n\n', [convert(message, false), ...cards])
  // The author of a webhook's post is the user who created the webhook.
  const text = sender && content ? `**${convert(sender, false)}** (integration)\n${content}` : content
  return { text: text.trim() === '' ? '' : text, hadControls }
}

function converted(text: string, { isCard, isSlack }: { isCard: boolean; isSlack: boolean }): string {
  const prose = (part: string): string => {
    const linked = isSlack
      ? slackProse(isCard ? withSlackBold(part) : part)
      : isCard
        ? withSlackLinks(part)
        : part
    return unescaped(linked).replace(emojiName, (match, name: string) => emojiNamed(name) ?? match)
  }
  let [result, end] = ['', 0]
  for (const { 0: span, index } of text.matchAll(isSlack ? slackCodeSpans : markdownCodeSpans)) {
    const before = prose(text.slice(end, index))
    end = index + span.length
    const code = isSlack ? unescaped(slackCode(span)) : span
    if (!isSlack || !span.startsWith('```')) result += before + code
    else {
      // Holdfast needs each fence on its own line.
      const block = `\`\`\`\n${code.slice(3, -3).replace(/^\n|\n$/g, '')}\n\`\`\``
      const isLineStart = index === 0 || (before || result).endsWith('\n')
      result +=
        before + (isLineStart ? '' : '\n') + block + (end === text.length || text[end] === '\n' ? '' : '\n')
    }
  }
  return result + prose(text.slice(end))
}

const joined = (separator: string, parts: (string | null | undefined)[]): string =>
  parts.filter(Boolean).join(separator)

type Text = string | null | undefined

function cardText(card: CardRecord, convert: (text: Text) => Text): Text {
  const title = convert(card.title)
  return (
    joined('\n', [
      convert(card.pretext),
      joined(' ', [title && `**${title}**`, convert(card.title_link)]),
      convert(card.text),
      ...card.fields.map((field) => joined(': ', [convert(field?.title), convert(field?.value)])),
    ]) || convert(card.fallback)
  )
}

/** Parts within the size limit of a message. A part ends at a line break or space if its second half has one. */
export function splitText(text: string): string[] {
  if (text.length * 3 <= limits.bodyBytes) return text === '' ? [] : [text]
  const parts: string[] = []
  const room = new Uint8Array(limits.bodyBytes)
  for (let rest = text; rest !== '';) {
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
