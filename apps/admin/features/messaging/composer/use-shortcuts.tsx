'use client'
import { type ReactNode, useEffect, useState } from 'react'
import { useMessaging } from '../../../live/use-messaging.tsx'
import css from '../mentions/mentions.module.css'
import { firstShortcode, matchingNames, type Shortcodes } from './shortcuts.ts'

export interface Suggestion {
  key: string
  /** Replaces the typed word. */
  text: string
  content: ReactNode
}

const suggestion = (text: string, icon: string, name: string): Suggestion => ({
  key: name,
  text,
  content: (
    <>
      <span className={css.icon}>{icon}</span> <strong dir="ltr">{name}</strong>
    </>
  ),
})

/** The suggestions for a typed `:shortcode` or `#channel`, and the first shortcode that the draft would send as text. */
export function useShortcuts(text: string, typed: { start: number; query: string } | null) {
  const messaging = useMessaging()
  const [shortcodes, setShortcodes] = useState<Shortcodes>(new Map())
  const needsShortcodes = /(?<!\S):[a-z+-]/.test(text)
  useEffect(() => {
    if (needsShortcodes)
      import('../../../live/emoji/shortcodes.ts').then(
        (loaded) => setShortcodes(loaded.shortcodes),
        () => {},
      )
  }, [needsShortcodes])
  const suggest = (): Suggestion[] => {
    if (typed === null) return []
    if (text[typed.start] === ':')
      return matchingNames(typed.query, shortcodes.keys()).map((name) => {
        const emoji = shortcodes.get(name) ?? ''
        return suggestion(emoji, emoji, `:${name}:`)
      })
    const names = [...messaging.state.channels.values()].flatMap(({ kind, name }) =>
      kind !== 'direct' && name ? [name] : [],
    )
    // After a complete name, Enter sends.
    if (names.includes(typed.query)) return []
    return matchingNames(typed.query, names).map((name) => suggestion(`#${name}`, '#', name))
  }
  return { suggestions: suggest(), leftover: firstShortcode(text, shortcodes) }
}
