/** Expands Lingui's macros (`t`, `plural`, `<Trans>`) for the UI build, the unit tests and the catalogue. */
import { type InputOptions, type PluginItem, transformSync, type types } from '@babel/core'
import macroPlugin from '@lingui/babel-plugin-lingui-macro'
import { makeConfig } from '@lingui/conf'
import { parseSource } from './parse.ts'

export const linguiConfig = makeConfig({
  locales: ['en'],
  sourceLocale: 'en',
  runtimeConfigModule: { i18n: ['#i18n', 'i18n'], Trans: ['#trans', 'Trans'] },
})

/** Babel reuses a plugin's instance only if its options are the same object. */
const options = {
  all: { linguiConfig, descriptorFields: 'all' },
  message: { linguiConfig, descriptorFields: 'message' },
}

const macroImport = /from '@lingui\/(core|react)\/macro'/

function transform(
  source: string,
  filename: string,
  plugin: PluginItem | undefined,
  fields: keyof typeof options,
  output: InputOptions,
) {
  return transformSync(source, {
    filename,
    babelrc: false,
    configFile: false,
    browserslistConfigFile: false,
    parserOpts: { plugins: filename.endsWith('.tsx') ? ['typescript', 'jsx'] : ['typescript'] },
    plugins: [[macroPlugin, options[fields]], ...(plugin ? [plugin] : [])],
    ...output,
  })
}

/**
 * Returns the source with its macros expanded. The English text stays in the code, so a page loads only its own text.
 * @param plugin a Babel plugin that receives the expanded messages
 * @param fields the fields that a message keeps besides its id
 */
export function expandMacros(
  source: string,
  filename: string,
  plugin?: PluginItem,
  fields: keyof typeof options = plugin ? 'all' : 'message',
): string {
  if (!macroImport.test(source)) return source
  return transform(source, filename, plugin, fields, { retainLines: true })?.code ?? source
}

/** Like `expandMacros`, for a caller that needs the syntax tree. Printing and parsing the code again would double the cost. */
export function expandedTree(source: string, filename: string, plugin?: PluginItem): types.Node {
  const expanded = macroImport.test(source)
    ? transform(source, filename, plugin, 'all', { ast: true, code: false })
    : null
  return expanded?.ast ?? parseSource(source, filename)
}
