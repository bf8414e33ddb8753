/**
 * Parses Markdown into the tree of tree.ts. A CommonMark parser consumes signs that carry meaning in technical text, as in
 * `> 5 mg` or `- 18 °C`. This one only classifies lines: lists and quotes keep their markers as text, and there are no escapes,
 * entities or indented code. It removes nothing but code fences and the paired markers of inline.ts.
 */
import { fencedBlocks } from '../../contract/code-fences.ts'
import { parseInline } from './inline.ts'
import { type MessageText, needsParser, plainText, type TextNode } from './tree.ts'

/** A message beyond the limit is shown as plain text. */
export const markdownLimits = { nodes: 3000 } as const
const cachedTrees = 500

const fence = /^[ \t]*(`{3,})([^`]*)$/
const signedNumber = /^[ \t]*[-+>][ \t]+[-+−±~=.,\p{Sc}]?\p{N}/u

type LineKind = 'blank' | 'fence' | 'quote' | 'bullet' | 'numbered' | 'paragraph'

function kindOf(line: string): LineKind {
  if (line.trim() === '') return 'blank'
  if (fence.test(line)) return 'fence'
  if (signedNumber.test(line)) return 'paragraph'
  if (/^ {0,3}>(?: |$)/.test(line)) return 'quote'
  if (/^[ \t]*[-+*][ \t]+\S/.test(line)) return 'bullet'
  return /^[ \t]*\d{1,9}[.)][ \t]+\S/.test(line) ? 'numbered' : 'paragraph'
}

/** Moves each fence that shares a line with text to the start of its own line. A block inside a quote stays part of the quote. */
function withFenceLines(body: string): string {
  let result = ''
  let from = 0
  for (const { start, end } of fencedBlocks(body)) {
    const [before, code] = [body.slice(from, start), body.slice(start, end - 3)]
    const lastLine = code.slice(code.lastIndexOf('\n') + 1)
    if (/^[ >]*>[ >]*$/.test(lastLine) || !fence.test(code.split(/[\r\n]/, 1)[0] ?? '')) continue
    result += `${before}\n${code}${lastLine.trim() === '' ? '' : '\n'}\`\`\`\n`
    from = end
  }
  return result + body.slice(from)
}

function parseBlocks(body: string): TextNode[] {
  const lines = withFenceLines(body).split(/\r\n?|\n/)
  const blocks: TextNode[] = []
  let next = 0
  const takeWhile = (belongs: (line: string) => boolean): string[] => {
    const start = next
    while (next < lines.length && belongs(lines[next] ?? '')) next += 1
    return lines.slice(start, next)
  }
  while (next < lines.length) {
    const first = lines[next++] ?? ''
    const kind = kindOf(first)
    if (kind === 'fence') {
      const [, marker = '', info = ''] = fence.exec(first) ?? []
      const code = takeWhile((line) => !(/^`+$/.test(line.trim()) && line.includes(marker)))
      next += 1
      // A word after the fence, such as `go` or `V12`, need not name a language.
      blocks.push({ type: 'codeBlock', text: (info.trim() === '' ? code : [info, ...code]).join('\n') })
      continue
    }
    const run = [first, ...takeWhile((line) => kindOf(line) === kind)]
    if (kind === 'bullet' || kind === 'numbered') {
      const children = run.map((line): TextNode => ({ type: 'item', children: parseInline(line) }))
      blocks.push({ type: 'list', isOrdered: kind === 'numbered', children })
    } else if (kind !== 'blank') blocks.push({ type: kind, children: parseInline(run.join('\n')) })
  }
  return blocks
}

const countNodes = (nodes: readonly TextNode[]): number =>
  nodes.reduce(
    (count, node) => count + (typeof node !== 'string' && 'children' in node ? countNodes(node.children) : 0),
    nodes.length,
  )

function treeOf(body: string): TextNode[] {
  const tree = parseBlocks(body)
  return countNodes(tree) > markdownLimits.nodes || plainText(tree) === '' ? [body] : tree
}

const trees = new Map<string, readonly TextNode[]>()

/** The tree of any message; only one with `format: 'markdown'` is parsed. */
export function messageTree(message: MessageText): readonly TextNode[] {
  const { body } = message
  if (!needsParser(message)) return [body]
  const tree = trees.get(body) ?? treeOf(body)
  trees.delete(body)
  trees.set(body, tree)
  // Browsers load this file, and lru-cache would add 21 KB for this line.
  if (trees.size > cachedTrees) trees.delete(trees.keys().next().value ?? '')
  return tree
}

/** A message without its emphasis and code markers, for alarms, previews, snippets and screen readers. A plain-text message is returned unchanged. */
export const messagePlainText = (message: MessageText): string =>
  needsParser(message) ? plainText(messageTree(message)) : message.body
