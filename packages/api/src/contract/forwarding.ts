/**
 * A forward's text is an optional comment, a blank line, and a quote that ends the message, so that every client can show, search
 * and export it. It names no channel.
 *
 *     > Forwarded from Ana Keller, 2026-03-01 14:05 UTC:
 *     > Pump 3 is hot.
 *
 * Anybody can type that text. Only `data.forwarded`, which no client can set, says that a node copied the quote from a message.
 */

/** The message to forward: by its sequence, or by its sender and client ID, which a queued message has too and a restore cannot reassign. */
export type ForwardRef = { channel: string; seq: number } | { channel: string; from: string; id: string }

export interface ForwardedQuote extends Omit<Forward, 'comment'> {
  /** Person ID of the author. */
  from: string
  /** Client ID of the original; absent once the quote has `ended`. */
  id?: string
  /** The original was deleted or has expired, or it was edited and its new text is withheld. `text` then says so in English. */
  ended?: 'deleted' | 'changed'
}

export interface Forward {
  comment: string
  /** Display name. */
  author: string
  /** Milliseconds since 1970; the text has it to the minute. */
  at: number
  /** Empty for a message that has only files. */
  text: string
}

const opening = '> Forwarded from '
const heading = /^> Forwarded from (.+), (\d{4}-\d\d-\d\d) (\d\d:\d\d) UTC:$/s

const quoted = (text: string): string[] =>
  text === '' ? [] : text.split(/\r\n?|\n/).map((line) => (line === '' ? '>' : `> ${line}`))

const afterComment = (comment: string, lines: string[]): string =>
  [comment.trim(), lines.join('\n')].filter((part) => part !== '').join('\n\n')

const utcMinute = (at: number): string => `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`

export const forwardBody = ({ comment, author, at, text }: Forward): string =>
  afterComment(comment, [`${opening}${author}, ${utcMinute(at)}:`, ...quoted(text)])

/** Null: the text does not have the form of a forward. `comment` is a prefix of `body`, so offsets into it stay valid. */
export function parseForward(body: string): Forward | null {
  if (!body.includes(opening)) return null
  const lines = body.trimEnd().split('\n')
  const start = lines.findLastIndex((line) => !line.startsWith('>')) + 1
  const [, author, day, time] = heading.exec(lines[start] ?? '') ?? []
  const at = Date.parse(`${day}T${time}Z`)
  if (author === undefined || Number.isNaN(at)) return null
  return {
    comment: lines.slice(0, start).join('\n').trimEnd(),
    author,
    at,
    text: lines
      .slice(start + 1)
      .map((line) => line.replace(/^> ?/, ''))
      .join('\n'),
  }
}

/** The part of a message that its sender wrote. Only this part can mention anybody. */
export const ownText = (body: string): string => parseForward(body)?.comment ?? body

/** The text without a forward's heading, for a display that names the author where no text can imitate it. */
export function withoutHeading(body: string, quote: ForwardedQuote | undefined): string {
  return quote === undefined ? body : afterComment(ownText(body), quoted(quote.text))
}
