'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  defaultEmojiDataResolver,
  type EmojiDataResolver,
  type EmojiPickerListComponents,
  EmojiPicker as Frimousse,
  type SkinTone,
} from 'frimousse'
import { type ReactNode, useState } from 'react'
import { i18n } from '../../lib/i18n.ts'
import css from './emoji.module.css'
import { emojiPreferences, saveEmojiPreferences, skinTones } from './emoji-preferences.ts'

/** scripts/lib/emoji-data.ts writes the data of these locales there. */
const emojibaseUrl = '/emoji'
const locales = ['en', 'de', 'es', 'fr'] as const
const hands = ['✋', '✋🏻', '✋🏼', '✋🏽', '✋🏾', '✋🏿']

const components: EmojiPickerListComponents = {
  // A grid may contain only rows.
  CategoryHeader: ({ category, ...props }) => (
    <div {...props} aria-hidden="true" className={css.category}>
      {category.label}
    </div>
  ),
  // frimousse counts rows and columns from 0, and ARIA from 1.
  Row: (props) => (
    // biome-ignore lint/a11y/useAriaPropsSupportedByRole: the role is in `props`
    <div {...props} aria-rowindex={props.role && (props['aria-rowindex'] ?? 0) + 1} className={css.row} />
  ),
  Emoji: ({ emoji, ...props }) => (
    // biome-ignore lint/a11y/useAriaPropsSupportedByRole: the role is in `props`
    <button type="button" {...props} aria-colindex={(props['aria-colindex'] ?? 0) + 1} className={css.emoji}>
      {emoji.emoji}
    </button>
  ),
}

interface EmojiGridProps {
  personId: string
  columns: number
  /** Shown below the search field while that is empty. */
  recent: ReactNode
  onPick: (emoji: string) => void
  onFailure: () => void
}

export function EmojiGrid({ personId, columns, recent, onPick, onFailure }: EmojiGridProps) {
  const [search, setSearch] = useState('')
  const [skinTone, setSkinTone] = useState(() => emojiPreferences(personId).skinTone)
  const locale = locales.find((each) => i18n.locale.startsWith(each)) ?? 'en'
  // frimousse only logs a failure, and would show its loading state forever.
  const resolveEmojiData: EmojiDataResolver = (...args) =>
    Promise.resolve(defaultEmojiDataResolver(...args)).catch((error) => {
      if (!args[1]?.signal?.aborted) onFailure()
      throw error
    })
  return (
    <Frimousse.Root
      className={css.full}
      {...{ emojibaseUrl, resolveEmojiData, locale, columns, skinTone }}
      onEmojiSelect={({ emoji }) => onPick(emoji)}
    >
      <div className={css.top}>
        <Frimousse.Search
          aria-label={t`Search emoji`}
          placeholder={t`Search emoji`}
          // A phone's keyboard would cover the list.
          autoFocus={matchMedia('(pointer: fine)').matches}
          // Belongs to no form, so that Enter never submits the composer.
          form="none"
          maxLength={50}
          value={search}
          onChange={({ target }) => setSearch(target.value)}
        />
        <select
          aria-label={t`Skin tone`}
          title={t`Skin tone`}
          value={skinTone}
          onChange={({ target }) => {
            setSkinTone(target.value as SkinTone)
            saveEmojiPreferences(personId, { skinTone: target.value as SkinTone })
          }}
        >
          {skinTones.map((tone, index) => (
            <option key={tone} value={tone}>
              {hands[index]}
            </option>
          ))}
        </select>
      </div>
      {search === '' && recent}
      {/* The arrow keys of frimousse assume left-to-right rows. */}
      <Frimousse.Viewport className={css.viewport} dir="ltr" tabIndex={0}>
        <Frimousse.Loading className={css.note}>
          <Trans>Loading emoji…</Trans>
        </Frimousse.Loading>
        <Frimousse.Empty className={css.note} role="status">
          <Trans>No emoji found.</Trans>
        </Frimousse.Empty>
        <Frimousse.List aria-label={t`Emoji`} lang={locale} components={components} />
      </Frimousse.Viewport>
      <Frimousse.ActiveEmoji>
        {({ emoji }) => (
          <p className={css.label} aria-hidden="true">
            {emoji?.label}
          </p>
        )}
      </Frimousse.ActiveEmoji>
    </Frimousse.Root>
  )
}
