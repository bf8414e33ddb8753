/** The Lingui instance behind the `t` macro. It is active on import, so module-level constants can hold messages. */
import { setupI18n } from '@lingui/core'
import { type Language, languages, regionalLocale } from './text/languages.ts'

const catalogue = globalThis.holdfastCatalogue

/** The language of this page. It is fixed until the page is loaded again. */
export const language: Language = catalogue?.language ?? 'en'
const region = regionalLocale(language, typeof document === 'undefined' ? [] : navigator.languages)
/** Some Arabic regions have their own digits, which would mix with those of unformatted numbers. */
const locale = language === 'ar' ? `${region}-u-nu-latn` : region

/**
 * `i18n.locale` includes the browser's region. A message without a translation falls back to the English in the code, which
 * the build compiles (loaders/compile-messages.ts).
 */
export const i18n = setupI18n({
  locale,
  messages: { [locale]: catalogue?.messages ?? {} },
})

let hasConsoleMessages = false
/** A prefetched module of the console may have run too early, and would keep its English constants. */
let wasMessageMissed = false
i18n.on('missing', () => {
  wasMessageMissed ||= !hasConsoleMessages
})

/** Does nothing until the console's part of the catalogue has loaded. */
export function addConsoleMessages(): void {
  const part = globalThis.holdfastParts?.console
  if (catalogue === undefined || part === undefined || hasConsoleMessages) return
  hasConsoleMessages = true
  // `i18n.load` would render the whole page again.
  Object.assign(i18n.messages, part.messages)
  catalogue.texts = { ...catalogue.texts, ...part.texts }
}
addConsoleMessages()

/** Whether the console would be partly English without a reload. */
export const lacksConsoleMessages = (): boolean =>
  catalogue !== undefined && languages[language].scope === 'all' && (!hasConsoleMessages || wasMessageMissed)
