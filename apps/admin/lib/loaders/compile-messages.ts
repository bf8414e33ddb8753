/**
 * A Turbopack loader that runs after locales/macros.ts and compiles the English messages, as locales/compile.ts does for the
 * translations. The browser then needs no ICU message parser.
 */
import { type PluginObj, transformSync, types } from '@babel/core'
import { compileMessageOrThrow } from '@lingui/message-utils/compileMessage'

const plugin: PluginObj = {
  visitor: {
    ObjectExpression({ node }) {
      // Lingui's macros mark each message descriptor with this comment.
      if (!node.leadingComments?.some(({ value }) => /^\*?\s*i18n\s*$/.test(value))) return
      for (const property of node.properties) {
        if (!types.isObjectProperty(property) || !types.isStringLiteral(property.value)) continue
        if (types.isIdentifier(property.key, { name: 'message' }))
          property.value = types.valueToNode(compileMessageOrThrow(property.value.value))
      }
    },
  },
}

export function compileMessages(source: string, filename: string): string {
  const result = transformSync(source, {
    filename,
    babelrc: false,
    configFile: false,
    browserslistConfigFile: false,
    retainLines: true,
    parserOpts: { plugins: filename.endsWith('.tsx') ? ['typescript', 'jsx'] : ['typescript'] },
    plugins: [plugin],
  })
  return result?.code ?? source
}

export default function loader(this: { resourcePath: string }, source: string): string {
  return compileMessages(source, this.resourcePath)
}
