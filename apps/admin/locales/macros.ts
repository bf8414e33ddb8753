/** Expands Lingui's macros (`t`, `plural`, `<Trans>`) for the UI build, the unit tests and the catalogue. */
import { type PluginItem, transformSync } from '@babel/core'
import macroPlugin from '@lingui/babel-plugin-lingui-macro'
import { makeConfig } from '@lingui/conf'

export const linguiConfig = makeConfig({
  locales: ['en'],
  sourceLocale: 'en',
  runtimeConfigModule: { i18n: ['#i18n', 'i18n'], Trans: ['#trans', 'Trans'] },
})

const macroImport = /from '@lingui\/(core|react)\/macro'/

/**
 * Returns the source with its macros expanded. The English text stays in the code, so a page loads only its own text.
 * @param extractor a Babel plugin that reads the expanded messages
 */
export function expandMacros(source: string, filename: string, extractor?: PluginItem): string {
  if (!macroImport.test(source)) return source
  const descriptorFields = extractor ? 'all' : 'message'
  const result = transformSync(source, {
    filename,
    babelrc: false,
    configFile: false,
    browserslistConfigFile: false,
    retainLines: true,
    parserOpts: { plugins: filename.endsWith('.tsx') ? ['typescript', 'jsx'] : ['typescript'] },
    plugins: [[macroPlugin, { linguiConfig, descriptorFields }], ...(extractor ? [extractor] : [])],
  })
  return result?.code ?? source
}

/** The same function as a Turbopack loader, which must be a default export. */
export default function loader(this: { resourcePath: string }, source: string): string {
  return expandMacros(source, this.resourcePath)
}
