/** Parses emphasis, inline code and links. A marker counts only as one of an identical pair around whole words. */
import { linkEnd } from './links.ts'
import type { TextNode } from './tree.ts'

/** `__` is absent because of names such as `__init__`. */
const styles: Partial<Record<string, (children: TextNode[]) => TextNode>> = {
  _: (children) => ({ type: 'italic', children }),
  '*': (children) => ({ type: 'italic', children }),
  '**': (children) => ({ type: 'bold', children }),
  '***': (children) => ({ type: 'bold', children: [{ type: 'italic', children }] }),
  '~~': (children) => ({ type: 'strike', children }),
}

const tokens = /`+|\*+|_+|~+|\[|\n|\bhttps?:\/\//gi
const wordStart = /(?<=(?:^|\s)[*_~(["'„“‘«¿¡]{0,8})/y
const wordEnd = /[*_~)\]"'“”’».,;:!?…،؛؟]{0,8}(?:\s|$)/y
/** Scripts without spaces between words, and their punctuation. */
const unspaced = /[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}\p{sc=Thai}，：；！？（）]/u
const link = /\[([^[\]\n]+)\]\(((?:https?:\/\/|mailto:)(?:[^\s()]|\([^\s()]*\))+)\)/iy

function matchAt(pattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset
  return pattern.exec(text)
}

/** Between letters of any script, a single `*` is a product and a single `_` is part of a name. */
const isItalic = (marker: string) => marker === '*' || marker === '_'

const startsWord = (text: string, { 0: marker, index }: RegExpExecArray): boolean =>
  matchAt(wordStart, text, index) !== null || (!isItalic(marker) && unspaced.test(text.charAt(index - 1)))

function endsWord(text: string, { 0: marker, index }: RegExpExecArray): boolean {
  const end = index + marker.length
  return matchAt(wordEnd, text, end) !== null || (!isItalic(marker) && unspaced.test(text.charAt(end)))
}

/** A single `*` needs a word, mention or quotation after it, which excludes `*.tmp`, `2 *3* 4` and the dial code `*21*`. */
const opensStyle = (text: string, token: RegExpExecArray): boolean =>
  startsWord(text, token) &&
  (token[0] === '*' ? /^[@("'„“‘«¿¡]?\p{L}/u : /^\S/).test(
    text.slice(token.index + token[0].length, token.index + token[0].length + 3),
  )

/** After a path separator, the marker is a wildcard. */
const closesStyle = (text: string, token: RegExpExecArray): boolean =>
  endsWord(text, token) && /[^\s/\\]/.test(text.charAt(token.index - 1))

/** An element that is parsed as a unit, and the offset after it. */
type Span = { node: TextNode; end: number }

function codeAt(text: string, opener: RegExpExecArray, closer: RegExpExecArray | undefined): Span | null {
  if (closer === undefined || !startsWord(text, opener) || !endsWord(text, closer)) return null
  const code = text.slice(opener.index + opener[0].length, closer.index)
  if (code.trim() === '') return null
  return { node: { type: 'code', text: code }, end: closer.index + closer[0].length }
}

function linkAt(text: string, opener: RegExpExecArray): Span | null {
  const [whole, label = '', address = ''] = matchAt(link, text, opener.index) ?? []
  if (whole === undefined || !startsWord(text, opener) || !URL.canParse(address)) return null
  const url = new URL(address)
  const host = url.protocol === 'mailto:' ? url.pathname : url.host
  return {
    node: { type: 'link', address, href: url.href, host, children: parseInline(label) },
    end: opener.index + whole.length,
  }
}

/** Keeps the markers in a bare URL as text. Those at its end may close emphasis. */
function urlAt(text: string, start: number): Span {
  let end = linkEnd(text, start)
  while ('*_~'.includes(text.charAt(end - 1))) end -= 1
  return { node: text.slice(start, end), end }
}

/** Joins adjacent strings, so that URLs and mentions are found whole. */
function joined(nodes: readonly TextNode[]): TextNode[] {
  const result: TextNode[] = []
  for (const node of nodes) {
    const last = result.at(-1)
    if (typeof node === 'string' && typeof last === 'string') result[result.length - 1] = last + node
    else if (node !== '') result.push(node)
  }
  return result
}

/** Takes linear time. A style cannot nest in itself, which limits the depth. */
export function parseInline(text: string): TextNode[] {
  const found = [...text.matchAll(tokens)]
  const nextIdentical = new Map<RegExpExecArray, RegExpExecArray | undefined>()
  const following = new Map<string, RegExpExecArray>()
  for (const token of [...found].reverse()) {
    nextIdentical.set(token, following.get(token[0]))
    following.set(token[0], token)
  }
  const spanAt = (token: RegExpExecArray): Span | null => {
    if (token[0].startsWith('`')) return codeAt(text, token, nextIdentical.get(token))
    if (token[0] === '[') return linkAt(text, token)
    return token[0].endsWith('://') ? urlAt(text, token.index) : null
  }

  const nodes: TextNode[] = []
  /** The position in `nodes` of each opening marker. It stays text unless it is closed. */
  const open = new Map<string, number>()
  let offset = 0
  for (const token of found) {
    const { 0: marker, index } = token
    if (index < offset) continue
    nodes.push(text.slice(offset, index))
    const span = spanAt(token)
    offset = span?.end ?? index + marker.length
    const style = styles[marker]
    const start = open.get(marker)
    if (style && start !== undefined && closesStyle(text, token)) {
      const children = joined(nodes.splice(start).slice(1))
      nodes.push(style(children))
      for (const [other, position] of open) if (position >= start) open.delete(other)
      continue
    }
    if (style && opensStyle(text, token)) open.set(marker, nodes.length)
    // Asterisks on different lines are footnotes or wildcards.
    if (marker === '\n') open.delete('*')
    nodes.push(span?.node ?? marker)
  }
  return joined([...nodes, text.slice(offset)])
}
