/**
 * Parses Markdown into the tree of tree.ts. It departs from CommonMark where that would alter technical text: there are no
 * backslash escapes, entities or indented code, and `*` inside a word, a path or a product is not emphasis.
 */
import MarkdownIt, { type StateInline, type Token } from 'markdown-it'
import { linkEnd } from './links.ts'
import { type MessageText, needsParser, plainText, type TextNode } from './tree.ts'

/** A message beyond either limit is shown as plain text. A list counts as 2 levels. */
export const markdownLimits = { depth: 12, nodes: 3000 } as const
const cachedTrees = 500

const schemes = /^(?:https?:\/\/|mailto:)/i
/** Scripts without spaces between words, in which emphasis has to begin inside a run of letters. */
const unspaced = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}]/u

function createParser() {
  // markdown-it drops the text beyond maxNesting, so the tree's own limit must be reached first.
  const parser = new MarkdownIt('zero', { maxNesting: markdownLimits.depth + 4 })
  parser.enable(['fence', 'blockquote', 'list', 'backticks', 'emphasis', 'strikethrough', 'link'])
  parser.validateLink = (url) => schemes.test(url) && URL.canParse(url)
  parser.inline.ruler.after('text', 'url', skipUrl)
  parser.inline.State = class extends parser.inline.State {
    override scanDelims(start: number, canSplitWord: boolean) {
      const run = super.scanDelims(start, canSplitWord)
      if (this.src[start] === '~') return run
      const around = (this.src[start - 1] ?? ' ') + (this.src[start + run.length] ?? ' ')
      const isPath = /^[/\\]/.test(around) && run.length === 1
      if (isPath || /^[\d)][\d(]$/.test(around)) return { ...run, can_open: false, can_close: false }
      return unspaced.test(around) ? run : super.scanDelims(start, false)
    }
  }
  return parser
}

/** Keeps the markers in a bare URL as text. Those at its end may close emphasis. */
function skipUrl(state: StateInline, silent: boolean): boolean {
  const { src, pos, posMax } = state
  const scheme = src.startsWith('://', pos) && /https?$/i.exec(src.slice(Math.max(0, pos - 5), pos))
  if (!scheme) return false
  let end = Math.min(linkEnd(src, pos - scheme[0].length), posMax)
  while (end > pos && '*_~'.includes(src.charAt(end - 1))) end -= 1
  if (end <= pos) return false
  if (!silent) state.pending += src.slice(pos, end)
  state.pos = end
  return true
}

type Parent = Extract<TextNode, { children: unknown }>

function opened(token: Token): Parent | null {
  const children: TextNode[] = []
  switch (token.type) {
    case 'paragraph_open':
      return { type: 'paragraph', children }
    case 'blockquote_open':
      return { type: 'quote', children }
    case 'bullet_list_open':
    case 'ordered_list_open':
      return { type: 'list', isOrdered: token.type === 'ordered_list_open', children }
    case 'list_item_open':
      return { type: 'item', ...(token.info !== '' && { number: Number(token.info) }), children }
    case 'strong_open':
      return { type: 'bold', children }
    case 'em_open':
      return { type: 'italic', children }
    case 's_open':
      return { type: 'strike', children }
    case 'link_open': {
      const address = String(token.attrGet('href'))
      // markdown-it takes `handlers[name]()` for a link, and does not validate its empty address.
      if (address === '') return null
      const { href, host, pathname } = new URL(address)
      return { type: 'link', href, host: href.startsWith('mailto:') ? pathname : host, children }
    }
    default:
      return null
  }
}

/** Null: the text exceeds a limit, has a link without an address, or has nothing but markers. */
function treeOf(blocks: Token[]): TextNode[] | null {
  const tokens = blocks.flatMap((token) => (token.type === 'inline' ? (token.children ?? []) : token))
  if (tokens.filter(({ nesting }) => nesting >= 0).length > markdownLimits.nodes) return null
  if (tokens.every(({ content }) => content.trim() === '')) return null
  const root: TextNode[] = []
  const open = [root]
  for (const token of tokens) {
    const siblings = open.at(-1) ?? root
    if (token.nesting === -1) open.pop()
    else if (token.nesting === 1) {
      const node = opened(token)
      if (node === null || open.length > markdownLimits.depth) return null
      siblings.push(node)
      open.push(node.children)
    } else if (token.type === 'fence') siblings.push({ type: 'codeBlock', text: fencedText(token) })
    else if (token.type === 'code_inline') siblings.push({ type: 'code', text: token.content })
    else if (token.content !== '') siblings.push(token.content)
  }
  return root
}

/** One word after the opening fence names a language. Anything else there is code that its author did not put on a new line. */
function fencedText({ info, content }: Token): string {
  const isLanguage = /^[\w+#-]{0,16}$/.test(info.trim())
  return (isLanguage ? content : `${info}\n${content}`).replace(/\n$/, '')
}

let parser: ReturnType<typeof createParser> | undefined
const trees = new Map<string, readonly TextNode[]>()

/** The tree of any message; only one with `format: 'markdown'` is parsed. */
export function messageTree(message: MessageText): readonly TextNode[] {
  const { body } = message
  if (!needsParser(message)) return [body]
  parser ??= createParser()
  const tree = trees.get(body) ?? treeOf(parser.parse(body, {})) ?? [body]
  trees.delete(body)
  trees.set(body, tree)
  if (trees.size > cachedTrees) trees.delete(trees.keys().next().value ?? '')
  return tree
}

/** A message without its Markdown markers, for previews, snippets and screen readers. A plain-text message is returned unchanged. */
export const messagePlainText = (message: MessageText): string =>
  needsParser(message) ? plainText(messageTree(message)) : message.body
