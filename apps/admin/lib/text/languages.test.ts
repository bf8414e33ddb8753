import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import type { LanguageChoice } from './language-choice.ts'
import { type CatalogueIndex, choiceKey, languageScript, regionalLocale, translations } from './languages.ts'

const index = Object.fromEntries(
  translations.map((code) => [
    code,
    {
      src: code,
      node: 'node',
      ...(code === 'de' && { console: 'console' }),
      isReviewed: false,
    },
  ]),
) as CatalogueIndex

/** The parts that the inline script loads. An `undefined` stored choice stands for refused storage. */
function loaded(
  stored: LanguageChoice | null | undefined,
  browser: string[],
  pathname: string,
): string | null {
  const items: Record<string, string> = { [choiceKey]: JSON.stringify(stored) }
  let written = ''
  runInNewContext(languageScript(index), {
    self: {},
    localStorage: stored === undefined ? undefined : { getItem: (key: string) => items[key] ?? null },
    navigator: { languages: browser },
    location: { pathname },
    document: { write: (html: string) => (written += html) },
  })
  return written.replace(/<script src="(\w+)"><\/script>/g, '$1 ').trim() || null
}

test.each([
  [null, ['de-AT', 'en'], '/people', 'de console node'],
  [{ session: 's', language: 'de' } as const, ['fr'], '/messages', 'de'],
  [{ session: 's', language: 'de' } as const, ['fr'], '/login', 'fr'],
  [{ session: null, language: 'de' } as const, ['fr'], '/login', 'de'],
  [null, ['en-US', 'de'], '/login', null],
  [null, ['ja', 'fr-CA'], '/messages', 'fr'],
  [null, ['ja'], '/messages', null],
  [{ session: null, language: 'ar' } as const, ['de'], '/login/', 'ar'],
  [{ session: null, language: 'ar' } as const, ['de'], '/account', 'ar'],
  [{ session: null, language: 'ar' } as const, ['de'], '/people', null],
  [{ session: null, language: 'en' } as const, ['de'], '/login', null],
  [{ session: null, language: 'constructor' as 'en' }, ['es'], '/login', 'es'],
  [undefined, ['es-419'], '/login', 'es'],
])('the choice %j in a browser for %j loads at %s: %s', (stored, browser, path, expected) =>
  expect(loaded(stored, browser, path)).toBe(expected),
)

test.each([
  ['de', ['en-US', 'de-CH'], 'de-CH'],
  ['de', ['en-US'], 'de'],
  ['es', ['es-419'], 'es-419'],
  ['en', ['en-US@posix'], 'en-US'],
  ['en', ['fr-FR'], 'en-GB'],
  ['ar', ['arn-CL'], 'ar'],
] as const)('%s in a browser for %j is formatted as %s', (language, browser, expected) =>
  expect(regionalLocale(language, browser)).toBe(expected),
)
