/** The UI's languages, the choice between them, and the script that loads the chosen catalogue. */

import type { LanguageCode } from '@holdfast/api/contract/preferences'
import type { Messages } from '@lingui/core'
import { readItemScript } from '../storage/items.ts'

interface LanguageInfo {
  /** In the language itself, like `machineNote`, so that its speakers find it. */
  name: string
  machineNote: string
  dir: 'ltr' | 'rtl'
  /** `chat`: only the pages that `chatPaths` matches are translated. */
  scope: 'all' | 'chat'
}

export const languages = {
  en: { name: 'English', machineNote: '', dir: 'ltr', scope: 'all' },
  de: { name: 'Deutsch', machineNote: 'Maschinell übersetzt', dir: 'ltr', scope: 'all' },
  es: { name: 'Español', machineNote: 'Traducción automática', dir: 'ltr', scope: 'chat' },
  fr: { name: 'Français', machineNote: 'Traduction automatique', dir: 'ltr', scope: 'chat' },
  ar: { name: 'العربية', machineNote: 'ترجمة آلية', dir: 'rtl', scope: 'chat' },
} as const satisfies Record<LanguageCode, LanguageInfo>
export type Language = keyof typeof languages
export type Translation = Exclude<Language, 'en'>
export const translations = Object.keys(languages).filter((each) => each !== 'en') as Translation[]

/** Sign-in, chat and the account page. */
export const chatPaths = /^\/(login|terminal|messages|account)\/?$/

/** The compiled catalogues of this build. */
export type CatalogueIndex = Record<
  Translation,
  /** The addresses of the chat's part and of the other parts. */
  { src: string; console?: string; node?: string; isReviewed: boolean }
>

export interface Catalogue {
  language: Translation
  /** Compiled messages by Lingui's message ID. */
  messages: Messages
  /** Translations by their English text, for text that does not pass through Lingui. `{0}` is a placeholder. */
  texts: Record<string, string>
}

declare global {
  /** Set by `languageScript`. */
  var holdfastLanguages: { preferred: Language; browser: Language; index: CatalogueIndex } | undefined
  /** Set by a script below /locales/. Undefined in English, and when that script failed to load. */
  var holdfastCatalogue: Catalogue | undefined
  /** The other parts, once their scripts have run. */
  var holdfastParts: { console?: Omit<Catalogue, 'language'>; node?: Messages } | undefined
}

/** See language-choice.ts. */
export const choiceKey = 'holdfast-account-language'
/** These pages do not use the previous user's language. */
export const signedOutPaths = /^\/(login|setup)\/?$/

/**
 * Runs in the head and loads the catalogue of the user's choice, else of the browser's first supported language.
 * `document.write` blocks the parser, so the catalogue is there before any module evaluates its messages.
 */
export const languageScript = (index: CatalogueIndex): string =>
  `(()=>{let choice;try{choice=JSON.parse(${readItemScript(choiceKey)})}catch{}
const index=${JSON.stringify(index)},path=location.pathname,
first=(...tags)=>tags.map(tag=>String(tag).split('-')[0].toLowerCase()).find(code=>code==='en'||Object.hasOwn(index,code))??'en',
browser=first(...navigator.languages),preferred=choice?.session&&${signedOutPaths}.test(path)?browser:first(choice?.language,browser),parts=index[preferred]
self.holdfastLanguages={preferred,browser,index}
if(parts)for(const src of ${chatPaths}.test(path)?[parts.src]:parts.console?[parts.src,parts.console,parts.node]:[])document.write('\\x3cscript src="'+src+'">\\x3c/script>')})()`

export const preferredLanguage = (): Language => globalThis.holdfastLanguages?.preferred ?? 'en'

/** For a language that does not change the current page, such as French in the console. */
export function setPreferredLanguage(language: Language): void {
  if (globalThis.holdfastLanguages) globalThis.holdfastLanguages.preferred = language
}

export const languageOfBrowser = (): Language => globalThis.holdfastLanguages?.browser ?? 'en'

export const asLanguage = (code: unknown): Language | null =>
  typeof code === 'string' && Object.hasOwn(languages, code) ? (code as Language) : null

/** The language of the page at `path` for a user who prefers `language`. */
export const languageAt = (path: string, language: Language): Language =>
  languages[language].scope === 'all' || chatPaths.test(path) ? language : 'en'

/** The browser's variant of `language`, such as de-CH, for dates and numbers. */
export const regionalLocale = (language: Language, browserLocales: readonly string[]): string =>
  // Only language and region, because Intl throws on tags such as en-US@posix.
  browserLocales
    .map((tag) => /^[a-z]{2}(-([A-Z]{2}|\d{3}))?(?![a-zA-Z\d])/.exec(tag)?.[0])
    .find((tag) => tag?.slice(0, 2) === language) ?? (language === 'en' ? 'en-GB' : language)
