/** Emoji shortcodes and channel names in a draft. They change the text only when the user accepts a suggestion. */
import type { Range } from './editing.ts'

export type Shortcodes = ReadonlyMap<string, string>

const shownMatches = 8
/** Both start a word and need a letter, so that `12:30`, `:)` and `berth #3` open no list. */
const typedShortcut = /(?<!\S)(?::([a-z][a-z\d_-]+|[+-]1):?|#(\p{L}[\p{L}\p{M}\p{N}._-]*))$/u

const isInCode = (text: string, at: number) => text.slice(0, at).split('`').length % 2 === 0

/** The shortcode or channel name that ends at the caret. */
export function shortcutAt(text: string, caret: number): (Range & { query: string }) | null {
  const found = typedShortcut.exec(text.slice(0, caret))
  if (found === null || isInCode(text, found.index) || /[\p{L}\p{N}:]/u.test(text[caret] ?? '')) return null
  return { start: found.index, end: caret, query: found[1] ?? found[2] ?? '' }
}

/** The names with a word that starts with the query: matches at the start first, then shorter ones. */
export function matchingNames(query: string, names: Iterable<string>): string[] {
  const typed = query.toLowerCase()
  const starts = (name: string) => name.toLowerCase().startsWith(typed)
  return [...names]
    .filter((name) => starts(name) || name.split(/[._-]/).some(starts))
    .sort((a, b) => Number(starts(b)) - Number(starts(a)) || a.length - b.length)
    .slice(0, shownMatches)
}

/** The first complete shortcode that is still text. */
export function firstShortcode(text: string, shortcodes: Shortcodes) {
  for (const { 0: code, index: start } of text.matchAll(/(?<!\S):[a-z\d_+-]+:/g)) {
    const emoji = shortcodes.get(code.slice(1, -1))
    if (emoji && !isInCode(text, start)) return { start, end: start + code.length, code, emoji }
  }
  return null
}
