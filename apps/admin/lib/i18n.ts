/** The Lingui instance behind the `t` macro. It is active on import, so module-level constants can hold messages. */
import { setupI18n } from '@lingui/core'
import { type Language, regionalLocale } from './languages.ts'

const catalogue = globalThis.holdfastCatalogue

/** The language of this page. It is fixed until the page is loaded again. */
export const language: Language = catalogue?.language ?? 'en'
const locale = regionalLocale(language, typeof document === 'undefined' ? [] : navigator.languages)

/**
 * `i18n.locale` includes the browser's region. A message without a translation falls back to the English in the code, which
 * the build compiles (loaders/compile-messages.ts).
 */
export const i18n = setupI18n({
  locale,
  messages: { [locale]: catalogue?.messages ?? {} },
})
