/** Runs postal-mime with the node's decoder and HTML conversion. mail.test.ts covers each internal, which guards an update of the pinned version. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import PostalMime, { type Email } from 'postal-mime'
import { type Decoder, declaredEncoding } from '../../../platform/decoder.ts'
import { decodeHeader } from '../../../platform/encoded-words.ts'
import { fieldsOfLines } from '../rules/report.ts'
import { textOfHtml } from './mail-html.ts'

const parserLimits = {
  /** Lines parsed before other work gets a turn. */
  linesPerTurn: 500,
  /** Characters of HTML that are converted to text. Longer HTML is also attached. */
  htmlLength: 256 * 1024,
  /** A plain part that refers to the HTML part is shorter than this. */
  stubLength: 300,
  /** The start of an HTML part that is searched for its charset, as in browsers. */
  metaBytes: 1024,
} as const

export interface Mail extends Pick<Email, 'text' | 'html' | 'attachments' | 'from' | 'headers'> {
  isHtmlTruncated: boolean
  /** The mail's own headers. `line` decodes one when it is needed, so that a header that nobody sees makes no mail unreadable. */
  headerLines: { key: string; line: () => string }[]
}

/** `subMessage`: the headers of a forwarded mail. */
type TextEntry = { type: 'text'; value: string } | { type: 'subMessage' }

interface MimeNode {
  state: string
  headerLines: string[]
  content: ArrayBuffer | Uint8Array | null
  contentType: { parsed: { value: string; params: { charset?: string } } }
  feed(line: Uint8Array, ...rest: unknown[]): boolean
  getTextContent(): string
}

/** The internals of the pinned postal-mime. */
interface ParserInternals {
  root: MimeNode
  processLine(...line: unknown[]): Promise<void>
  collectNode(node: MimeNode, ...rest: unknown[]): Promise<void>
  renderTextContent(): void
  /** The texts of each part. Alternatives share an entry. */
  textMap: Map<unknown, { plain?: TextEntry[]; html?: TextEntry[] }>
  textTypes: Set<string>
}

/** @throws when the mail exceeds a limit of the parser, such as the nesting depth */
export async function parseMail(raw: Buffer, decoder: Decoder): Promise<Mail> {
  const parser = new PostalMime()
  const internal = parser as unknown as ParserInternals
  yieldRegularly(internal)
  const headers = keepHeaderBytes(internal.root)
  const charsets = decodeParts(internal, decoder)
  const render = internal.renderTextContent.bind(parser)
  let isHtmlTruncated = false
  internal.renderTextContent = () => {
    isHtmlTruncated = convertHtmlParts(internal)
    render()
  }
  const mail = await parser.parse(raw)
  // A header that names no charset has that of the text. It cannot be UTF-16.
  const charset = charsets.find((each) => !each.startsWith('utf-16'))
  const headerLines = headers.map((lines) => {
    const bytes = Buffer.concat(lines)
    const [key = ''] = bytes.toString('latin1').split(':', 1)
    return { key: key.trim().toLowerCase(), line: () => decodeHeader(bytes, decoder, charset) }
  })
  return { ...mail, headerLines, isHtmlTruncated }
}

/** The parser never yields to the event loop, and a large mail has 300,000 lines. */
function yieldRegularly(parser: ParserInternals): void {
  const processLine = parser.processLine.bind(parser)
  let lines = 0
  parser.processLine = (...line) => {
    lines += 1
    return lines % parserLimits.linesPerTurn === 0
      ? nextTurn().then(() => processLine(...line))
      : processLine(...line)
  }
}

/** @returns a list that fills with the lines of each header */
function keepHeaderBytes(root: MimeNode): Uint8Array[][] {
  const headers: Uint8Array[][] = []
  const feed = root.feed.bind(root)
  root.feed = (line, ...rest) => {
    const endsHeaders = feed(line, ...rest)
    if (root.state !== 'header') return endsHeaders
    const folded = line[0] === 0x20 || line[0] === 0x09 ? headers.at(-1) : undefined
    if (folded) folded.push(line)
    else headers.push([line])
    return endsHeaders
  }
  return headers
}

/** Converts each text part to UTF-8 before the parser reads it. @returns a list that fills with the encodings that they declare */
function decodeParts(parser: ParserInternals, decoder: Decoder): string[] {
  const charsets: string[] = []
  const collectNode = parser.collectNode.bind(parser)
  parser.collectNode = (node, ...rest) => {
    const getTextContent = node.getTextContent.bind(node)
    node.getTextContent = () => {
      const { value: type, params } = node.contentType.parsed
      const bytes = Buffer.from(new Uint8Array(node.content ?? []))
      const charset =
        declaredEncoding(params.charset) ?? (type === 'text/html' ? metaCharsetOf(bytes) : undefined)
      if (charset !== undefined) charsets.push(charset)
      node.content = Buffer.from(decoder.text(bytes, charset))
      params.charset = 'utf-8'
      return getTextContent()
    }
    return collectNode(node, ...rest)
  }
  return charsets
}

/** A tag that is readable as ASCII is not UTF-16, whatever it says. */
function metaCharsetOf(html: Buffer): string | undefined {
  const [, label] =
    /<meta[^>]*charset\s*=\s*["']?([\w:.-]+)/i.exec(html.toString('latin1', 0, parserLimits.metaBytes)) ?? []
  return declaredEncoding(label)?.replace(/^utf-16.*/, 'utf-8')
}

/**
 * Gives every HTML part a plain alternative, because the parser's own conversion drops all text between `<` and `>`.
 * @returns whether the HTML exceeds its limit
 */
function convertHtmlParts({ textMap, textTypes }: ParserInternals): boolean {
  let remaining: number = parserLimits.htmlLength
  const convert = (entry: TextEntry): TextEntry => {
    if (entry.type !== 'text') return entry
    const source = entry.value.slice(0, Math.max(remaining, 0))
    remaining -= entry.value.length
    return { type: 'text', value: textOfHtml(source, remaining < 0) }
  }
  for (const part of textMap.values()) {
    const plain = textOf(part.plain)
    if (part.html === undefined || (plain !== '' && !mayBeStub(plain))) continue
    const converted = part.html.map(convert)
    const html = textOf(converted)
    if (part.plain === undefined || (html !== '' && !repeats(html, plain))) part.plain = converted
    textTypes.add('plain')
  }
  return remaining < 0
}

const textOf = (entries: readonly TextEntry[] = []): string =>
  entries.map((entry) => (entry.type === 'text' ? entry.value.trim() : '')).join('')

/** Some senders write only a note such as "Please use an HTML viewer" into the plain part. A report has fields, or its HTML repeats it. */
const mayBeStub = (plain: string): boolean =>
  plain.length < parserLimits.stubLength &&
  /\bhtml\b/i.test(plain) &&
  Object.keys(fieldsOfLines(plain)).length < 2

function repeats(html: string, plain: string): boolean {
  const wordsOf = (text: string) => new Set(text.toLowerCase().match(/[\p{L}\d]+/gu))
  const words = wordsOf(plain)
  return words.size > 0 && words.isSubsetOf(wordsOf(html))
}
