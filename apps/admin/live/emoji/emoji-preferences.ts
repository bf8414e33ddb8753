/** Recently used emoji and the skin tone, kept in this browser until the user signs out. */

import type { SkinTone } from 'frimousse'
import { browserItems } from '../../lib/storage/items.ts'

export const skinTones = ['none', 'light', 'medium-light', 'medium', 'medium-dark', 'dark'] as const
const maxRecent = 16

interface EmojiPreferences {
  /** Newest first. */
  recent: string[]
  skinTone: SkinTone
}

const keyOf = (personId: string) => `holdfast-emoji:${personId}`

export function emojiPreferences(personId: string): EmojiPreferences {
  try {
    const { recent, skinTone } = JSON.parse(browserItems.read(keyOf(personId)) ?? '') as EmojiPreferences
    return { recent: recent.map(String), skinTone: skinTones.includes(skinTone) ? skinTone : 'none' }
  } catch {
    return { recent: [], skinTone: 'none' }
  }
}

export function saveEmojiPreferences(personId: string, change: Partial<EmojiPreferences>): void {
  browserItems.write(keyOf(personId), JSON.stringify({ ...emojiPreferences(personId), ...change }))
}

export function noteEmojiUse(personId: string, emoji: string): void {
  const recent = [...new Set([emoji, ...emojiPreferences(personId).recent])].slice(0, maxRecent)
  saveEmojiPreferences(personId, { recent })
}
