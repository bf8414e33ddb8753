/** Finds UI text that bypasses the catalogue. */
import { types } from '@babel/core'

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

function shownLiterals(node: types.Node): string[] {
  switch (node.type) {
    case 'JSXElement': {
      const { name } = node.openingElement
      const isCode = name.type === 'JSXIdentifier' && codeElements.has(name.name)
      return isCode ? [] : node.children.flatMap(literalsOf)
    }
    case 'JSXFragment':
      return node.children.flatMap(literalsOf)
    case 'JSXAttribute':
      return typeof node.name.name === 'string' && textName.test(node.name.name) ? literalsOf(node.value) : []
    case 'ObjectProperty':
      // Lower-case values of such properties are usually identifiers.
      return node.key.type === 'Identifier' && textName.test(node.key.name)
        ? literalsOf(node.value).filter((value) => /^\p{Lu}/u.test(value))
        : []
    default:
      return []
  }
}

/** @param tree of `expandedTree`: expanding the macros removes the text of the catalogue from the JSX */
export function hardCodedText(tree: types.Node): string[] {
  const found: string[] = []
  types.traverseFast(tree, (node) => void found.push(...shownLiterals(node)))
  return found.map((text) => text.trim()).filter(isText)
}
