/** Renders a message's tree for a terminal. `print` escapes the control characters in the result. */
import { messageTree } from '@holdfast/api/client/markdown/parse'
import { type MessageText, type TextNode, textParts } from '@holdfast/api/client/markdown/tree'
import type { Mentions } from '@holdfast/api/contract/mentions'
import { bold, cyan, dim, italic, underline } from '../output.ts'

export const styledText = (message: MessageText): string =>
  blocks(messageTree(message), message.data?.mentions, '\n\n')

const blocks = (nodes: readonly TextNode[], mentions: Mentions | undefined, between: string): string =>
  nodes.map((node) => styled(node, mentions)).join(between)

const indented = (text: string): string => text.replace(/^/gm, '    ')

function styled(node: TextNode, mentions: Mentions | undefined): string {
  if (typeof node === 'string')
    return textParts(node, mentions)
      .map(({ kind, text }) => (kind === 'mention' ? bold(cyan(text)) : text))
      .join('')
  if ('text' in node) return node.type === 'code' ? cyan(node.text) : indented(cyan(node.text))
  const content = (between = '') => blocks(node.children, mentions, between)
  switch (node.type) {
    case 'paragraph':
    case 'quote':
    case 'item':
      return content()
    case 'bold':
      return bold(content())
    case 'italic':
      return italic(content())
    // Pipes and many terminals cannot strike text out, and it must not read as valid.
    case 'strike':
      return dim(`~~${content()}~~`)
    case 'link':
      return `${underline(content())} (${node.href})`
    case 'list':
      return content('\n')
  }
}
