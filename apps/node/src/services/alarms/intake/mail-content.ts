import { setImmediate as nextTurn } from 'node:timers/promises'
import PostalMime, { type Email } from 'postal-mime'
import type { Alarm, Attachment } from './alarm.ts'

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

/**
 * `SUBJECT: TEXT`, with the attachments as files.
 * @throws when the mail exceeds a limit of the parser, such as the nesting depth
 */
export async function alarmOfMail(raw: Buffer, envelopeSender: string): Promise<Alarm> {
  const mail = await parse(raw)
  const { subject = '', text: plain = '', html = '' } = await withRightCharset(mail, raw)
  const files = mail.attachments.map(
    ({ filename, mimeType, content }, index): Attachment => ({
      name: filename || `attachment-${index + 1}.${extensionOf(mimeType)}`,
      type: mimeType,
      content: typeof content === 'string' ? Buffer.from(content) : new Uint8Array(content),
    }),
  )
  let body = plain.trim()
  // Some senders write only a note such as "Please use an HTML viewer" into the plain part.
  const mayBeStub = body.length < contentLimits.stubLength && /\bhtml\b/i.test(body)
  if ((body === '' || mayBeStub) && html !== '') {
    body = (await textOfHtml(html.slice(0, contentLimits.htmlLength))) || body
    if (html.length > contentLimits.htmlLength)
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
    device,
    id: envelopeSender,
    files,
  }
}

/** The parser never yields to the event loop, and a large mail has 300,000 lines. */
function parse(raw: Buffer): Promise<Email> {
  const parser = new PostalMime()
  const internal = parser as unknown as { processLine(...line: unknown[]): Promise<void> }
  const processLine = internal.processLine.bind(parser)
  let lines = 0
  internal.processLine = (...line) => {
    lines += 1
    return lines % contentLimits.linesPerTurn === 0
      ? nextTurn().then(() => processLine(...line))
      : processLine(...line)
  }
  return parser.parse(raw)
}

/** Some firmware declares UTF-8 or ASCII whatever it sends. The parser detects the encoding if it does not know the declared one. */
async function withRightCharset(mail: Email, raw: Buffer): Promise<Email> {
  const texts = [mail.subject ?? '', mail.text ?? '', mail.html ?? '']
  if (raw.length > contentLimits.reparseBytes || !texts.some((text) => /\P{ASCII}/u.test(text))) return mail
  const isNotUtf8 = texts.some((text) => text.includes('\ufffd') && !/[^\p{ASCII}\ufffd]/u.test(text))
  const label = isNotUtf8 ? /(charset="?|=\?)utf-?8/gi : /(charset="?|=\?)(?:us-)?ascii/gi
  const source = raw.toString('latin1')
  const relabelled = source.replaceAll(label, '$1unknown-8bit')
  return relabelled === source ? mail : await parse(Buffer.from(relabelled, 'latin1'))
}

/** The parser converts HTML to text only for a mail that has a plain part as well. */
async function textOfHtml(html: string): Promise<string> {
  const mail = [
    ...['Content-Type: multipart/mixed; boundary=x', '', '--x', '', '', '--x'],
    ...['Content-Type: text/html; charset=utf-8', 'Content-Transfer-Encoding: base64', ''],
    ...[Buffer.from(html).toString('base64'), '--x--'],
  ]
  const { text = '' } = await PostalMime.parse(mail.join('\n'))
  return text.trim()
}

function extensionOf(type: string): string {
  if (type === 'text/plain') return 'txt'
  if (type === 'message/rfc822') return 'eml'
  return /\/([a-z0-9]{2,4})$/.exec(type)?.[1] ?? 'bin'
}
