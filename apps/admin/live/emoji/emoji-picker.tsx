'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useEffect, useState } from 'react'
import { useLive } from '../use-messaging.tsx'
import css from './emoji.module.css'
import { emojiPreferences, noteEmojiUse } from './emoji-preferences.ts'

const columns = 8

interface EmojiPickerProps {
  /** A row in front of the others. It works even if the rest cannot be loaded. */
  common?: readonly string[]
  isChosen?: (emoji: string) => boolean
  onPick: (emoji: string) => void
}

/** The content of the emoji popup. The full list and its library are loaded when it opens. */
export function EmojiPicker({ common = [], isChosen, onPick }: EmojiPickerProps) {
  const personId = useLive((state) => state.me?.id ?? '')
  const [grid, setGrid] = useState<typeof import('./emoji-grid.tsx') | 'loading' | 'failed'>('loading')
  useEffect(() => void import('./emoji-grid.tsx').then(setGrid, () => setGrid('failed')), [])
  const [recent] = useState(() => emojiPreferences(personId).recent.filter((each) => !common.includes(each)))
  const pick = (emoji: string) => {
    noteEmojiUse(personId, emoji)
    onPick(emoji)
  }
  const buttons = (all: readonly string[]) =>
    all.slice(0, columns).map((emoji) => (
      <button
        key={emoji}
        type="button"
        className={css.emoji}
        aria-pressed={isChosen?.(emoji)}
        onClick={() => pick(emoji)}
      >
        {emoji}
      </button>
    ))
  const recentRow = recent.length > 0 && (
    <fieldset className={css.recent}>
      <legend className={css.category}>
        <Trans>Recently used</Trans>
      </legend>
      {buttons(recent)}
    </fieldset>
  )
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: keeps the picker's keys from the message list's shortcuts
    <div className={css.picker} onKeyDown={(event) => event.key !== 'Escape' && event.stopPropagation()}>
      {common.length > 0 && (
        <fieldset className={css.common} aria-label={t`Common reactions`}>
          {buttons(common)}
        </fieldset>
      )}
      {typeof grid === 'object' ? (
        <grid.EmojiGrid
          personId={personId}
          columns={columns}
          recent={recentRow}
          onPick={pick}
          onFailure={() => setGrid('failed')}
        />
      ) : (
        <div className={css.full}>
          {grid === 'failed' && recentRow}
          <p className={css.note} role="status">
            {grid === 'failed'
              ? t`The emoji list could not be loaded. Check the connection and open it again.`
              : t`Loading emoji…`}
          </p>
        </div>
      )}
    </div>
  )
}
