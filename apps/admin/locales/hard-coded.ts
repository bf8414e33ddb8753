/** Finds UI text that bypasses the catalogue. */
import { traverse, type types } from '@babel/core'
import { expandMacros } from './macros.ts'
import { parseSource } from './parse.ts'

/** Attributes and object properties whose value is shown or read aloud. */
const textName =
  /^(aria-(label|description|placeholder|roledescription|valuetext)|alt|title|label|placeholder|text|description|confirm|content|help|hint|term|unit|tooltip|[a-z]\w*(Label|Text|Title|Tip|Placeholder))$/
/** Elements whose content is a command or an identifier. */
const codeElements = new Set(['code', 'kbd', 'pre', 'CodeBlockCode'])
/** Names and symbols that are the same in every language. */
const untranslated =
  /\b(Holdfast|Windows|macOS|Android|Debian|Ubuntu|Fedora|Firefox|Linux|Prometheus|iPhone|iPad|etcd|mDNS|[kM]bit\/s|ms)\b/g

/** Text has a word with a lower-case letter; acronyms such as CSV do not count. */
const isText = (value: string) => /\p{L}\p{Ll}/u.test(value.replace(untranslated, ''))

/** The literals that an expression can evaluate to. */
function literalsOf(node: types.Node | null | undefined): string[] {
  switch (node?.type) {
    case 'StringLiteral':
    case 'JSXText':
      return [node.value]
    case 'TemplateLiteral':
      return [node.quasis.map(({ value }) => value.raw).join('…'), ...node.expressions.flatMap(literalsOf)]
    case 'JSXExpressionContainer':
      return literalsOf(node.expression)
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].flatMap(literalsOf)
    case 'LogicalExpression':
      return [node.left, node.right].flatMap(literalsOf)
    default:
      return []
  }
}

export function hardCodedText(source: string, path: string): string[] {
  const found: string[] = []
  // Expanding the macros removes the text of the catalogue from the JSX.
  traverse(parseSource(expandMacros(source, path), path), {
    JSXElement({ node }) {
      const { name } = node.openingElement
      if (name.type !== 'JSXIdentifier' || !codeElements.has(name.name))
        found.push(...node.children.flatMap(literalsOf))
    },
    JSXFragment({ node }) {
      found.push(...node.children.flatMap(literalsOf))
    },
    JSXAttribute({ node }) {
      if (typeof node.name.name === 'string' && textName.test(node.name.name))
        found.push(...literalsOf(node.value))
    },
    ObjectProperty({ node }) {
      // Lower-case values of such properties are usually identifiers.
      if (node.key.type === 'Identifier' && textName.test(node.key.name))
        found.push(...literalsOf(node.value).filter((value) => /^\p{Lu}/u.test(value)))
    },
  })
  return found.map((text) => text.trim()).filter(isText)
}
