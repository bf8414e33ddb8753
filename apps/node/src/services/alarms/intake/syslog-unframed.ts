/**
 * Finds the messages in syslog text that has no delimiters. Text can look like a header, so a doubtful split is made only where it
 * cannot drop or lower a part. Otherwise the parts stay together, at the highest of their severities.
 */
import { priorityOf } from './syslog-format.ts'

/** A message grows to this size at most by doubtful parts, so that none of them is truncated. */
export const maxJoinedBytes = 16 * 1024
const maxHeaderBytes = 320

export const pri = String.raw`<(?:1[0-8]\d|19[01]|0?\d?\d)>`
/** The starts of a header after its priority: a version, a sequence number, 2 kinds of timestamp, and a Cisco mnemonic. */
const formats = [
  String.raw`1 (?:\d{4}-|- )`,
  String.raw`\d{1,10}: `,
  String.raw`[*.]?[A-Z][a-z]{2} [ \d]?\d `,
  String.raw`\d{4}-\d\d-`,
  '%[A-Z]',
]
export const strongHeader = `${pri} ?(?:${formats.join('|')})`
const quote = String.raw`[\s"'=(\[:]`
const time = String.raw`[*.]?[A-Z][a-z]{2} [ \d]?\d (?:\d{4} )?\d\d:\d\d:\d\d\S*|\d{4}-\d\d-\d\d[T ]\d\d:\S+`

const patterns = {
  header: new RegExp(String.raw`^${pri}|${strongHeader}|${pri}[A-Za-z]|(?<!${quote})${pri} ?[^\s<]`, 'g'),
  formats: [...formats, '[A-Za-z]'].map((format) => new RegExp(`^${pri} ?${format}`)),
  /** A complete header with its host name; Cisco's may have none. */
  complete: new RegExp(
    String.raw`^${pri} ?(?:\d{1,10}: (?:(\S+): )?(?:${time})|(?:1 -|(?:1 )?(?:${time})) (\S+) )`,
  ),
  quote: new RegExp(quote),
}

interface Header {
  at: number
  severity: number
  format: number
  /** Null: the header is incomplete. */
  host: string | null
  isQuoted: boolean
}

/** Everything that looks like a header. */
export const headersIn = (text: string): Header[] =>
  Array.from(text.matchAll(patterns.header), ({ index }) => headerAt(text, index))

export function headerAt(text: string, at: number): Header {
  const start = text.slice(at, at + maxHeaderBytes)
  const complete = patterns.complete.exec(start)
  return {
    at,
    severity: Number.parseInt(start.slice(1), 10) & 7,
    format: patterns.formats.findIndex((format) => format.test(start)),
    host: complete && (complete[1] ?? complete[2] ?? ''),
    isQuoted: patterns.quote.test(text.charAt(at - 1)),
  }
}

/** Whether both are complete headers of 1 format and host. */
export const isCertain = (first: Header, next: Header): boolean =>
  !next.isQuoted && first.host !== null && first.host === next.host && first.format === next.format

export function splitUnframed(text: string): string[] {
  const starts = [0]
  let first: Header | undefined
  for (const next of headersIn(text)) {
    if (first && !isBoundary(first, next)) first.severity = Math.min(first.severity, next.severity)
    else {
      if (next.at > 0) starts.push(next.at)
      first = next
    }
  }
  return starts.map((start, index) => text.slice(start, starts[index + 1]))
}

function isBoundary(first: Header, next: Header): boolean {
  if (isCertain(first, next) || next.at - first.at > maxJoinedBytes) return true
  const isHarmless = next.severity <= first.severity || priorityOf(first.severity) === null
  return isHarmless && !next.isQuoted && next.format === first.format
}
