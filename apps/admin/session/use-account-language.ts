'use client'

import type { AccountLanguages } from '@holdfast/api/contract/preferences'
import { useEffect } from 'react'
import { hasUnsavedChanges } from '../components/dialogs/unsaved-changes.ts'
import { api } from '../lib/api.ts'
import { canReload } from '../lib/navigation/can-reload.ts'
import { accountChange, choiceFor, storeChoice, storedChoice } from '../lib/text/language-choice.ts'
import {
  languageAt,
  languageOfBrowser,
  preferredLanguage,
  setPreferredLanguage,
} from '../lib/text/languages.ts'

const retryMs = 60_000

/**
 * Keeps the language of this browser and of the account in step. It reloads the page at most once per session, at sign-in. A later
 * change in another browser waits for the next page load, so it interrupts neither typing nor an alarm.
 */
export function useAccountLanguage(me: (AccountLanguages & { sessionId: string }) | undefined): void {
  const { sessionId, language, browserLanguage } = me ?? {}
  useEffect(() => {
    if (sessionId === undefined) return
    const account = { ...(language && { language }), ...(browserLanguage && { browserLanguage }) }
    const stored = storedChoice()
    const choice = choiceFor(sessionId, account, stored)
    if (storeChoice(choice) && stored?.session !== sessionId) {
      const wanted = choice.language ?? languageOfBrowser()
      const { pathname } = window.location
      if (languageAt(pathname, wanted) === languageAt(pathname, preferredLanguage()))
        setPreferredLanguage(wanted)
      else void canReload().then((can) => can && !hasUnsavedChanges() && window.location.reload())
    }

    const change = accountChange(choice, account, languageOfBrowser())
    if (change === null) return
    const isCurrent = () => !choice.isUnsaved || JSON.stringify(storedChoice()) === JSON.stringify(choice)
    const save = async () => {
      try {
        if (isCurrent()) await api.auth.setLanguage.mutate(change)
      } catch {
        // The node may be read-only or cut off.
        return
      }
      clearInterval(timer)
      if (choice.isUnsaved && isCurrent()) storeChoice({ session: sessionId, language: choice.language })
    }
    const timer = setInterval(save, retryMs)
    void save()
    return () => clearInterval(timer)
  }, [sessionId, language, browserLanguage])
}

/** Without a choice, pagers use the language of the browser in which the user has last added one. */
export function recordBrowserLanguage(): void {
  api.auth.setLanguage.mutate({ browserLanguage: languageOfBrowser() }).catch(() => {})
}
