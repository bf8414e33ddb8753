'use client'

import { usePathname } from 'next/navigation'
import { type ReactNode, useEffect, useLayoutEffect, useRef, useState } from 'react'
import { lacksConsoleMessages, language } from '../lib/i18n.ts'
import { canReload } from '../lib/navigation/can-reload.ts'
import { preloadParts } from '../lib/text/catalogue-parts.ts'
import { storeChoice, storedChoice } from '../lib/text/language-choice.ts'
import {
  chatPaths,
  languageAt,
  languageOfBrowser,
  preferredLanguage,
  signedOutPaths,
} from '../lib/text/languages.ts'
import { translateText } from '../lib/text/translate-text.ts'

/** The unread count, page name and suffix of "(3) Messages · Holdfast". */
const titleParts = /^(\([^)]*\) )?(.+)( · Holdfast)$/

/** The router sets each page's prerendered, English title. */
function translateTitles(): () => void {
  const translate = () => {
    const title = document.title.replace(
      titleParts,
      (_, mark = '', name, end) => mark + translateText(name) + end,
    )
    if (title !== document.title) document.title = title
  }
  translate()
  const observer = new MutationObserver(translate)
  observer.observe(document.head, { childList: true, subtree: true, characterData: true })
  return () => observer.disconnect()
}

/** After a sign-out, the next user gets the browser's language. */
async function leaveAccountLanguage(): Promise<void> {
  if (!storedChoice()?.session || !storeChoice(null) || preferredLanguage() === languageOfBrowser()) return
  if (await canReload()) window.location.reload()
}

/**
 * Keeps the page in one language. The prerendered HTML is English, so other languages replace it instead of hydrating it.
 * A language that covers only the chat needs a reload between chat and console, because modules keep their messages. So does
 * opening the console before its part of the catalogue has arrived.
 */
export function LanguageBoundary({ children }: { children: ReactNode }) {
  const path = usePathname()
  const wanted = languageAt(path, preferredLanguage())
  const first = useRef({ wanted, path }).current
  const needsReload =
    first.wanted !== wanted || (chatPaths.test(first.path) && !chatPaths.test(path) && lacksConsoleMessages())
  const [isReplaced, setReplaced] = useState(false)
  useLayoutEffect(() => {
    if (language === 'en') return
    setReplaced(true)
    return translateTitles()
  }, [])
  useEffect(() => {
    if (needsReload) window.location.reload()
  }, [needsReload])
  useEffect(() => (language === 'en' ? undefined : preloadParts()), [])
  useEffect(() => {
    if (signedOutPaths.test(path)) void leaveAccountLanguage()
  }, [path])

  if (needsReload) return null
  if (isReplaced)
    return (
      <div key="translated" className="hf-root">
        {children}
      </div>
    )
  if (language === 'en')
    return (
      <div className="hf-root" data-prerendered>
        {children}
      </div>
    )
  return (
    <div
      className="hf-root"
      data-prerendered
      suppressHydrationWarning
      // biome-ignore lint/security/noDangerouslySetInnerHtml: an empty string, which makes React skip the prerendered content
      dangerouslySetInnerHTML={{ __html: '' }}
    />
  )
}
