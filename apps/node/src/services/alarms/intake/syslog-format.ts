/** Parses syslog messages: RFC 5424, RFC 3164 with its vendor variants, and text without a header. */

import type { Priority } from '@holdfast/api/contract/names'
import type { ReportFields } from '../rules/report.ts'
import { envelopeLengthIn } from './alarm-text.ts'

export interface SyslogLine {
  /** Without timestamps and sequence numbers, so that a repeat has the same text. */
  text: string
  /** 0: the system is unusable, to 7: debugging. */
  severity: number
  /** The originator's host name, if the header clearly has one. It is also part of the text. */
  host?: string
  /** The number of characters at the start of `text` that are the header's host name and tag. */
  envelopeLength: number
}
type Content = Omit<SyslogLine, 'severity'>

/** RFC 3164, section 4.3.3. */
const unknownSeverity = 5
/** Some senders put a byte order mark or an octet count before it, also over UDP. */
const priorityMark = /^\ufeff?(?:\d{1,9} )?<(\d{1,3})> ?/

/** VERSION TIMESTAMP HOSTNAME APP-NAME PROCID MSGID */
const rfc5424Header = /^1 (?:-|\d{4}-\S+) (\S+) (\S+) \S+ (\S+)(?: |$)/
/** Structured data about the transport, which changes between repeats (RFC 5424, section 7). */
const transportData = /^\[(?:timeQuality|origin|meta)[ \]]/

const month = '(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)'
const time = String.raw`\d\d?:\d\d:\d\d(?:[.,]\d{1,9})?`
const bsdStamp = String.raw`(?:\d{4} )?${month} {1,2}\d\d? (?:\d{4} )?${time}(?: (?:19|20)\d\d(?=[ :]))?`
const isoStamp = String.raw`\d{4}-\d\d-\d\d[T ]${time}(?:Z|[+-]\d\d:?\d\d)?`
/** Cisco marks an unsynchronised clock with `*` or `.`. A zone name needs context, because `UPS:` is a tag. */
const stamp = `[*.]?(?:${bsdStamp}|${isoStamp})(?: (?:UTC|GMT)(?=[ :])| [A-Z]{2,5}(?=: %))?`
const mnemonic = String.raw`%[A-Z][\w-]{0,64}-\d-`
const uptime = String.raw`(?:${time}|\d{1,3}[ywd]\d{1,2}[wdh])(?=: %)`
const sequence = String.raw`(?:\d{1,10}: )`
/** `51: switch-2: 000123: *Dec 26 10:00:01.101 CET: `; every part is optional, but a mnemonic must follow if the time is absent. */
const ciscoHeader = new RegExp(
  String.raw`^(?:: )?${sequence}?(?:([A-Za-z][\w.-]{0,254}|[\d.]{7,15}): )??${sequence}?(?:(?:${stamp}|${uptime}) ?: |(?=${mnemonic}))`,
)
const hasMnemonic = new RegExp(mnemonic)
const rfc3164Header = new RegExp(`^${sequence}?${stamp} +`)
/**
 * The host name is optional in practice. A first word counts as one only before a tag, and if it has a digit, dot or hyphen.
 * Taking a word of the text for a host would split one device's states among several repeat filters.
 */
const hostBeforeTag = /^(?=[A-Za-z_]{0,254}[\d.-])([\w.:-]{0,254}\w) \S{1,128}: /

/** A word without a process ID is a tag only in lower case, as programs are named. `FIRE: zone 3` is text. */
const programTag = String.raw`(?:[\w./-]{1,64}\[\d{1,10}\]|[a-z/][\w./-]{0,63}): `
const leadingTag = new RegExp(`^${programTag}`)
const tagWithId = /^[a-z/][\w./-]{0,63}\[\d{1,10}\]: /
/** A plain word is a host name only before a tag with a process ID, or in lower case before a tag. `Mains failure: ` is text. */
const plainHost = new RegExp(
  String.raw`^(?:[A-Za-z_]{1,255}(?= [\w./-]{1,64}\[\d{1,10}\]: )|[a-z_]{1,255}(?= ${programTag}))`,
)

/** @param defaultSeverity applies to a message without a priority */
export function readSyslog(line: string, defaultSeverity = unknownSeverity): SyslogLine {
  const [mark = '', priority] = priorityMark.exec(line) ?? []
  const severity = priority === undefined ? defaultSeverity : Number(priority) & 7
  const rest = line.slice(mark.length)
  const content = readRfc5424(rest) ?? readCisco(rest) ?? readRfc3164(rest)
  const text = withoutMarks(content.text).trim()
  const envelope = withoutMarks(content.text.slice(0, content.envelopeLength))
  return { ...content, severity, text, envelopeLength: envelopeLengthIn(text, envelope) }
}

const withoutMarks = (text: string): string => text.replaceAll('\ufeff', '')

function readRfc5424(line: string): Content | null {
  const [header, host = '-', app = '-', messageId = '-'] = rfc5424Header.exec(line) ?? []
  if (header === undefined) return null
  const { elements, rest } = readStructuredData(line.slice(header.length))
  const message = rest.replace(/^ ?\ufeff?/, '').trim()
  const data = elements.filter((element) => !transportData.test(element))
  const subject = message === '' && messageId !== '-' ? messageId : withoutCiscoHeader(message)
  const body = [subject, ...data].join(' ').trim() || elements.join(' ')
  const from = [host, app].filter((part) => part !== '-').join(' ')
  return {
    text: [from, body].filter((part) => part !== '').join(': '),
    envelopeLength: from === '' ? 0 : from.length + 2,
    ...(host !== '-' && { host }),
  }
}

/** Malformed structured data stays in `rest`, so that it is shown. */
function readStructuredData(text: string): { elements: string[]; rest: string } {
  if (text === '-' || text.startsWith('- ')) return { elements: [], rest: text.slice(1) }
  const elements: string[] = []
  let start = 0
  let isQuoted = false
  for (let at = 0; at < text.length && text[start] === '['; at++) {
    if (isQuoted && text[at] === '\\') at += 1
    else if (text[at] === '"') isQuoted = !isQuoted
    else if (text[at] === ']' && !isQuoted) {
      elements.push(text.slice(start, at + 1).replaceAll(/\\(["\\\]])/g, '$1'))
      start = at + 1
    }
  }
  return { elements, rest: text.slice(start) }
}

function readCisco(line: string): Content | null {
  const [header, host] = ciscoHeader.exec(line) ?? []
  if (header === undefined) return null
  const text = line.slice(header.length)
  return host === undefined
    ? { text, envelopeLength: 0 }
    : { text: `${host} ${text}`, host, envelopeLength: host.length + 1 }
}

/** A relay puts its own header before Cisco's. */
const withoutCiscoHeader = (message: string): string =>
  (hasMnemonic.test(message) ? readCisco(message)?.text : undefined) ?? message

function readRfc3164(line: string): Content {
  const [header] = rfc3164Header.exec(line) ?? []
  if (header === undefined) return { text: line, envelopeLength: tagWithId.exec(line)?.[0].length ?? 0 }
  const rest = line.slice(header.length)
  const host = hostOf(rest)
  const text = host === undefined ? rest : `${host} ${withoutCiscoHeader(rest.slice(host.length + 1))}`
  return { text, envelopeLength: syslogEnvelopeLength(text, host), ...(host !== undefined && { host }) }
}

const hostOf = (text: string): string | undefined =>
  hostBeforeTag.exec(text)?.[1] ?? plainHost.exec(text)?.[0]

/** @param text follows the timestamp of an RFC 3164 header */
export function syslogEnvelopeLength(text: string, host = hostOf(text)): number {
  if (host === undefined) return tagWithId.exec(text)?.[0].length ?? 0
  return host.length + 1 + (leadingTag.exec(text.slice(host.length + 1))?.[0].length ?? 0)
}

/** The header's timestamp, if it has microseconds. A device without a clock can repeat a coarser one after each boot. */
export const preciseStampOf = (line: string): string | undefined =>
  /^(?:1 )?([\d-]{10}T[\d:]{8}\.\d{3}(?!000)\d{3})/.exec(line.replace(priorityMark, ''))?.[1]

const levels = ['emergency', 'alert', 'critical', 'error', 'warning', 'notice', 'info', 'debug']

const tagged = /^(?:([\w.:-]{0,254}\w) )?([\w./-]{1,64})(?:\[\d{1,10}\])?: /
/** upsmon of Network UPS Tools names the UPS at a different position in each message. systemd gives it the tag `nut-monitor`. */
const upsName = /\bUPS (?:\[(\S{1,255})\]|(\S{1,255}?)):? /
const upsmonTags = ['upsmon', 'nut-monitor']

/** `origin` is the word before the tag, or else the tag. Unlike `host`, it also tells apart hosts whose names are plain words. */
export function fieldsOf({ text, severity, host }: Omit<SyslogLine, 'envelopeLength'>): ReportFields {
  const [, word, tag = ''] = tagged.exec(text) ?? []
  const [, bracketed, ups = bracketed] = (upsmonTags.includes(tag) && upsName.exec(text)) || []
  return {
    level: levels[severity] ?? '',
    ...(host && { host }),
    ...(tag && tag !== host && { tag, origin: word ?? tag }),
    ...(ups && { ups }),
  }
}

/** `Report.level`, where a higher number is worse. */
export const levelOf = (severity: number): number => 15 - 2 * severity

/** Null: it is below warning. */
export function priorityOf(severity: number): Priority | null {
  if (severity <= 2) return 'urgent'
  if (severity === 3) return 'high'
  return severity === 4 ? 'normal' : null
}
