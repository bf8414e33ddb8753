import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { type CatalogueIndex, languageScript, regionalLocale, translations } from './languages.ts'

const index = Object.fromEntries(
  translations.map((code) => [code, { src: `/locales/${code}.js`, isReviewed: false }]),
) as CatalogueIndex

/** The catalogue that the inline script loads. An `undefined` stored choice stands for refused storage. */
function loaded(stored: string | null | undefined, browser: string[], pathname: string): string | null {
  let written = ''
  runInNewContext(languageScript(index), {
    self: {},
    localStorage: stored === undefined ? undefined : { getItem: () => stored },
    navigator: { languages: browser },
    location: { pathname },
    document: { write: (html: string) => (written += html) },
  })
  return /^<script src="\/locales\/(\w+)\.js"><\/script>$/.exec(written)?.[1] ?? (written || null)
}

test.each([
  [null, ['de-AT', 'en'], '/people', 'de'],
  [null, ['en-US', 'de'], '/login', null],
  [null, ['ja', 'fr-CA'], '/messages', 'fr'],
  [null, ['ja'], '/messages', null],
  ['ar', ['de'], '/login/', 'ar'],
  ['ar', ['de'], '/account', 'ar'],
  ['ar', ['de'], '/people', null],
  ['en', ['de'], '/login', null],
  ['constructor', ['es'], '/login', 'es'],
  [undefined, ['es-419'], '/login', 'es'],
])('the choice %s in a browser for %j loads at %s: %s', (stored, browser, path, expected) =>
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
