/** Which messages a language needs. */
import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { CatalogType } from '@lingui/conf'
import { type Language, languages } from '../lib/text/languages.ts'
import { nodeContext, readSource, uiFiles, uiFolder } from './extract.ts'

/** Sign-in, chat and account. The files that they import belong to the scope too. */
const chatSources = [
  /^shell\//,
  /^app\/[^/]+$/,
  /^app\/(\(\w+\)\/)*(login|sso|terminal|messages|account|share-approval)\//,
]
const chatLibraries =
  /^@patternfly\/.*\/(Alert|HelperText|MenuToggle|Modal|NotificationDrawer|Popover|SearchInput|Spinner|Table)\/|\/(issue-text|names|factors|password-faults|protocol|upload-errors)\.ts$/

export function chatFiles(): Set<string> {
  const files = new Set(uiFiles().filter((path) => chatSources.some((each) => each.test(path))))
  // A set's iterator also visits the files that are added on the way.
  for (const file of files)
    for (const [, target = ''] of readSource(file).matchAll(
      /(?:^import (?!type )[^']*|^export \{[^']*|\bimport\(\s*)'(\.[^']+\.tsx?)'/gm,
    )) {
      const path = posix.join(posix.dirname(file), target)
      if (existsSync(join(uiFolder, path))) files.add(path)
    }
  return files
}

export const messagesFor = (language: Language, source: CatalogType): CatalogType =>
  languages[language].scope === 'all' ? source : chatMessages(source)

export function chatMessages(source: CatalogType): CatalogType {
  const files = chatFiles()
  return Object.fromEntries(
    Object.entries(source).filter(
      ([, { origin = [], context }]) =>
        context === nodeContext ||
        origin.some(
          ([path]) => files.has(path) || (!path.startsWith('features/') && chatLibraries.test(path)),
        ),
    ),
  )
}
