/**
 * A Turbopack loader that expands Lingui's macros and compiles the English messages, as locales/compile.ts does for the
 * translations. The browser then needs no ICU message parser.
 */
import { type PluginObject, types } from '@babel/core'
import { compileMessageOrThrow } from '@lingui/message-utils/compileMessage'
import { expandMacros } from '../../locales/macros.ts'

function compileDescriptor(node: types.Node): void {
  if (!types.isObjectExpression(node)) return
  // Lingui's macros mark each message descriptor with this comment.
  if (!node.leadingComments?.some(({ value }) => /^\*?\s*i18n\s*$/.test(value))) return
  for (const property of node.properties) {
    if (!types.isObjectProperty(property) || !types.isStringLiteral(property.value)) continue
    if (types.isIdentifier(property.key, { name: 'message' }))
      property.value = types.valueToNode(compileMessageOrThrow(property.value.value))
  }
}

const compiler = (): PluginObject => ({
  visitor: {},
  post: ({ ast }) => void types.traverseFast(ast, compileDescriptor),
})

export const compileMessages = (source: string, filename: string): string =>
  expandMacros(source, filename, compiler, 'message')

export default function loader(this: { resourcePath: string }, source: string): string {
  return compileMessages(source, this.resourcePath)
}
