/** This browser's copy of the account's language. The page needs it before any request, so it is kept in Web Storage. */

import type { AccountLanguages } from '@holdfast/api/contract/preferences'
import { browserItems, readJson } from '../storage/items.ts'
import { asLanguage, choiceKey, type Language } from './languages.ts'

export interface LanguageChoice {
  /** Null: chosen on the sign-in page, for the next user who signs in. */
  session: string | null
  /** Null: follow the browser. */
  language: Language | null
  /** The account does not have it yet. */
  isUnsaved?: true
}

export function storedChoice(): LanguageChoice | null {
  const choice = readJson<LanguageChoice>(browserItems, choiceKey)
  return choice && { ...choice, language: asLanguage(choice.language) }
}

/** Takes effect when the page is loaded again. @returns false if the browser refuses storage */
export function storeChoice(choice: LanguageChoice | null): boolean {
  return browserItems.write(choiceKey, choice && JSON.stringify(choice))
}

/** The choice for a session. That of another session is ignored, because it may be another user's. */
export function choiceFor(
  session: string,
  account: AccountLanguages,
  stored: LanguageChoice | null,
): LanguageChoice {
  const isFromSignIn = stored?.session === null && stored.language !== null && account.language === undefined
  return stored?.isUnsaved && (stored.session === session || isFromSignIn)
    ? { ...stored, session }
    : { session, language: asLanguage(account.language) }
}

/**
 * The change that the account needs; null: none. Only the first translated browser is recorded without the user's action, so that a
 * borrowed computer does not change the language of their pagers back.
 */
export function accountChange(choice: LanguageChoice, account: AccountLanguages, browserLanguage: Language) {
  if (choice.isUnsaved) return { language: choice.language, browserLanguage }
  return (account.language ?? account.browserLanguage) === undefined && browserLanguage !== 'en'
    ? { browserLanguage }
    : null
}
