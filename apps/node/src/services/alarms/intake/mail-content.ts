import { redactText } from '../../../platform/credentials/redact-text.ts'
import { Decoder } from '../../../platform/decoder.ts'
import { fieldsOfLines } from '../rules/report.ts'
import type { Alarm, Attachment } from './alarm.ts'
import { type Mail, parseMail } from './mail-parser.ts'

const maxIconBytes = 16 * 1024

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
export async function alarmOfMail(
  raw: Buffer,
  envelopeSender: string,
  decoder = new Decoder(),
): Promise<Alarm> {
  const mail = await parseMail(raw, decoder)
  const { text: plain = '', html = '', isHtmlTruncated } = mail
  const subjectLine = mail.headerLines.find(({ key }) => key === 'subject')?.line() ?? ''
  const subject = subjectLine.slice(subjectLine.indexOf(':') + 1).replaceAll(/[\r\n]+/g, ' ')
  const files = mail.attachments
    .filter((each) => html === '' || !isIcon(each))
    .map(
      ({ filename, mimeType, content }, index): Attachment => ({
        name: filename || `attachment-${index + 1}.${extensionOf(mimeType)}`,
        type: mimeType,
        content: typeof content === 'string' ? Buffer.from(content) : new Uint8Array(content),
      }),
    )
  let body = plain.trim()
  if (isHtmlTruncated) {
    body = `${body}\n[truncated]`.trim()
    files.unshift({ name: 'full-text.html', type: 'text/html', content: Buffer.from(redactText(html)) })
  }
  const hasNoParts = plain === '' && html === '' && files.length === 0
  // Without an empty line before it, a text such as "Alarm: pump 3" is parsed as a header.
  const unknown = mail.headerLines.filter(({ key }) => !standardHeader.test(key))
  if (hasNoParts || unknown.length === mail.headerLines.length)
    body = [...unknown.map(({ line }) => line()), body].join('\n').trim()
  // Parts are not found if their boundary differs from the declared one.
  if (
    hasNoParts &&
    mail.headers.some(({ key, value }) => key === 'content-type' && /^multipart/i.test(value))
  )
    files.push({
      name: 'original.eml',
      type: 'message/rfc822',
      content: Buffer.from(redactText(raw.toString('latin1')), 'latin1'),
    })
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
    ...(files.length > 0 && { fileNames: files.map(({ name }) => name) }),
    ...decoder.remarks,
  }
}

/** A logo or symbol of the HTML's layout. Cameras also embed their images, but as JPEG. */
const isIcon = ({
  mimeType,
  contentId,
  related,
  disposition,
  content,
}: Mail['attachments'][number]): boolean =>
  /^image\/(?:png|gif|svg)/.test(mimeType) &&
  contentId !== undefined &&
  (related === true || disposition === 'inline') &&
  Buffer.byteLength(content) <= maxIconBytes

function extensionOf(type: string): string {
  if (type === 'text/plain') return 'txt'
  if (type === 'message/rfc822') return 'eml'
  return /\/([a-z0-9]{2,4})$/.exec(type)?.[1] ?? 'bin'
}
