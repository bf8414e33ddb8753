import { setImmediate as nextTurn } from 'node:timers/promises'
import PostalMime, { type Email } from 'postal-mime'
import { fieldsOfLines } from '../rules/report.ts'
import type { Alarm, Attachment } from './alarm.ts'
import { textOfHtml } from './mail-html.ts'

const contentLimits = {
  /** Lines parsed before other work gets a turn. */
  linesPerTurn: 500,
  /** Characters of HTML that are converted to text. Longer HTML is also attached. */
  htmlLength: 256 * 1024,
  /** A plain part that refers to the HTML part is shorter than this. */
  stubLength: 300,
  /** A mail up to this size is parsed again if its declared charset is wrong. */
  reparseBytes: 1024 * 1024,
} as const

/** Header values that mark a mail as important (RFC 2156 and common practice). */
const importantValues = new Map([
  ['x-priority', /^(?:[12]|high|urgent)/i],
  ['importance', /^high/i],
  ['priority', /^(?:urgent|high)/i],
  ['x-msmail-priority', /^high/i],
])
const standardHeader =
  /^(?:from|to|b?cc|date|subject|sender|reply-to|return-path|received|message-id|mime-version|importance|priority|user-agent|auto-submitted|(?:content|x|dkim)-.*)$/

type Mail = Email & { isHtmlTruncated: boolean }
/** `subMessage`: the headers of a forwarded mail. */
type TextEntry = { type: 'text'; value: string } | { type: 'subMessage' }

/** The internals of the pinned postal-mime. */
interface ParserInternals {
  processLine(...line: unknown[]): Promise<void>
  renderTextContent(): void
  /** The texts of each part. Alternatives share an entry. */
  textMap: Map<unknown, { plain?: TextEntry[]; html?: TextEntry[] }>
  textTypes: Set<string>
}

/**
 * `SUBJECT: TEXT`, with the attachments as files.
 * @throws when the mail exceeds a limit of the parser, such as the nesting depth
 */
export async function alarmOfMail(raw: Buffer, envelopeSender: string): Promise<Alarm> {
  const mail = await parse(raw)
  const { subject = '', text: plain = '', html = '', isHtmlTruncated } = await withRightCharset(mail, raw)
  const files = mail.attachments.map(
    ({ filename, mimeType, content }, index): Attachment => ({
      name: filename || `attachment-${index + 1}.${extensionOf(mimeType)}`,
      type: mimeType,
      content: typeof content === 'string' ? Buffer.from(content) : new Uint8Array(content),
    }),
  )
  let body = plain.trim()
  if (isHtmlTruncated) {
    body = `${body}\n[truncated]`.trim()
    files.unshift({ name: 'full-text.html', type: 'text/html', content: Buffer.from(html) })
  }
  const hasNoParts = plain === '' && html === '' && files.length === 0
  // Without an empty line before it, a text such as "Alarm: pump 3" is parsed as a header.
  const unknown = mail.headerLines.filter(({ key }) => !standardHeader.test(key))
  if (hasNoParts || unknown.length === mail.headerLines.length)
    body = [...unknown.map(({ line }) => line), body].join('\n').trim()
  // Parts are not found if their boundary differs from the declared one.
  if (
    hasNoParts &&
    mail.headers.some(({ key, value }) => key === 'content-type' && /^multipart/i.test(value))
  )
    files.push({ name: 'original.eml', type: 'message/rfc822', content: raw })
  const { name = '', address = '' } = mail.from ?? {}
  const device = (name && address ? `${name} <${address}>` : name || address) || envelopeSender
  const names = files.map((file) => file.name).join(', ')
  const isImportant = mail.headers.some(({ key, value }) => importantValues.get(key)?.test(value))
  return {
    text:
      [subject.trim(), body].filter((part) => part !== '').join(': ') ||
      `Mail${device && ` from ${device}`}: ${names || '(empty)'}`,
    priority: isImportant ? 'high' : 'normal',
    fields: { subject: subject.trim(), from: address || envelopeSender, ...fieldsOfLines(body) },
    device,
    id: envelopeSender,
    files,
  }
}

/** The parser never yields to the event loop, and a large mail has 300,000 lines. */
async function parse(raw: Buffer): Promise<Mail> {
  const parser = new PostalMime()
  const internal = parser as unknown as ParserInternals
  const processLine = internal.processLine.bind(parser)
  let lines = 0
  internal.processLine = (...line) => {
    lines += 1
    return lines % contentLimits.linesPerTurn === 0
      ? nextTurn().then(() => processLine(...line))
      : processLine(...line)
  }
  const render = internal.renderTextContent.bind(parser)
  let isHtmlTruncated = false
  internal.renderTextContent = () => {
    isHtmlTruncated = convertHtmlParts(internal)
    render()
  }
  return { ...(await parser.parse(raw)), isHtmlTruncated }
}

/**
 * Gives every HTML part a plain alternative, because the parser's own conversion drops all text between `<` and `>`.
 * @returns whether the HTML exceeds its limit
 */
function convertHtmlParts({ textMap, textTypes }: ParserInternals): boolean {
  let remaining: number = contentLimits.htmlLength
  const convert = (entry: TextEntry): TextEntry => {
    if (entry.type !== 'text') return entry
    const source = entry.value.slice(0, Math.max(remaining, 0))
    remaining -= entry.value.length
    return { type: 'text', value: textOfHtml(source, remaining < 0) }
  }
  for (const part of textMap.values()) {
    const plain = textOf(part.plain)
    // Some senders write only a note such as "Please use an HTML viewer" into the plain part.
    const mayBeStub = plain.length < contentLimits.stubLength && /\bhtml\b/i.test(plain)
    if (part.html === undefined || (plain !== '' && !mayBeStub)) continue
    const converted = part.html.map(convert)
    if (part.plain === undefined || textOf(converted) !== '') part.plain = converted
    textTypes.add('plain')
  }
  return remaining < 0
}

const textOf = (entries: readonly TextEntry[] = []): string =>
  entries.map((entry) => (entry.type === 'text' ? entry.value.trim() : '')).join('')

/** Some firmware declares UTF-8 or ASCII whatever it sends. The parser detects the encoding if it does not know the declared one. */
async function withRightCharset(mail: Mail, raw: Buffer): Promise<Mail> {
  const texts = [mail.subject ?? '', mail.text ?? '', mail.html ?? '']
  if (raw.length > contentLimits.reparseBytes || !texts.some((text) => /\P{ASCII}/u.test(text))) return mail
  const isNotUtf8 = texts.some((text) => text.includes('\ufffd') && !/[^\p{ASCII}\ufffd]/u.test(text))
  const label = isNotUtf8 ? /(charset="?|=\?)utf-?8/gi : /(charset="?|=\?)(?:us-)?ascii/gi
  const source = raw.toString('latin1')
  const relabelled = source.replaceAll(label, '$1unknown-8bit')
  return relabelled === source ? mail : await parse(Buffer.from(relabelled, 'latin1'))
}

function extensionOf(type: string): string {
  if (type === 'text/plain') return 'txt'
  if (type === 'message/rfc822') return 'eml'
  return /\/([a-z0-9]{2,4})$/.exec(type)?.[1] ?? 'bin'
}
