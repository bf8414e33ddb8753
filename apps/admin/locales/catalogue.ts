/** Collects the UI's messages into `en.po`, the template for translations. `npm run docs` runs this file. */
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import extractPlugin, { type ExtractedMessage } from '@lingui/babel-plugin-extract-messages'
import type { CatalogType } from '@lingui/conf'
import { formatter } from '@lingui/format-po'
import { expandMacros, linguiConfig } from './macros.ts'

const uiFolder = join(import.meta.dirname, '..')
export const cataloguePath = join(import.meta.dirname, 'en.po')

function extractMessages(): CatalogType {
  const messages: CatalogType = {}
  const paths = globSync('{app,components,features,lib}/**/*.{ts,tsx}', { cwd: uiFolder })
  for (const path of paths.filter((each) => !each.includes('.test.')).toSorted()) {
    const onMessageExtracted = ({ id, message, context, comment }: ExtractedMessage): void => {
      messages[id] ??= { message, context, translation: message ?? '', comments: [], origin: [] }
      const { comments, origin } = messages[id]
      if (comment && !comments?.includes(comment)) comments?.push(comment)
      if (!origin?.some(([file]) => file === path)) origin?.push([path])
    }
    const source = readFileSync(join(uiFolder, path), 'utf8')
    expandMacros(source, path, [extractPlugin, { onMessageExtracted, linguiConfig }])
  }
  return messages
}

export async function renderCatalogue(): Promise<string> {
  const text = await formatter({ lineNumbers: false }).serialize(extractMessages(), {
    locale: 'en',
    sourceLocale: 'en',
    filename: cataloguePath,
    existing: undefined,
  })
  // Without the date, the file changes only when a message does.
  return text.replace(/^"POT-Creation-Date:.*\n/m, '')
}

if (import.meta.main) {
  writeFileSync(cataloguePath, await renderCatalogue())
  console.log(`Wrote ${cataloguePath}`)
}
