/**
 * A forwarded message is text: an optional comment, a blank line, and a quote that ends the message.
 *
 *     > Forwarded from Ana Keller, 2026-03-01 14:05 UTC:
 *     > Pump 3 is hot.
 *
 * Every client and node therefore shows, searches and exports it. It names no channel. The attribution is the forwarder's claim.
 */

export interface Forward {
  comment: string
  /** Display name. */
  author: string
  /** Milliseconds since 1970; stored to the minute. */
  at: number
  /** Empty for a message that has only files. */
  text: string
}

const opening = '> Forwarded from '
const heading = /^> Forwarded from (.+), (\d{4}-\d\d-\d\d) (\d\d:\d\d) UTC:$/s

export function forwardBody({ comment, author, at, text }: Forward): string {
  const time = new Date(at).toISOString().slice(0, 16).replace('T', ' ')
  const lines = text === '' ? [] : text.split(/\r\n?|\n/).map((line) => (line === '' ? '>' : `> ${line}`))
  const quote = [`${opening}${author}, ${time} UTC:`, ...lines].join('\n')
  return comment.trim() === '' ? quote : `${comment.trim()}\n\n${quote}`
}

/** Null: the text is not a forwarded message. `comment` is a prefix of `body`, so offsets into it stay valid. */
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
