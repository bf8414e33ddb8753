'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { showMessage } from '../../../components/chat/panel-address.ts'
import { SidePanel } from '../../../components/chat/side-panel.tsx'
import { formatDateTime } from '../../../lib/format.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { preferencesOf } from '../../../live/channels/preferences.ts'
import { useSetPreferences } from '../../../live/channels/use-preferences.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { useLive } from '../../../live/use-messaging.tsx'
import { useQuoted } from '../messages/quote.tsx'
import { usePlainText } from '../rich-text/use-tree.ts'
import css from './saved.module.css'

/** Each message costs one request. */
const pageMessages = 30
const shownCharacters = 400
const noText = { body: '' }

/** The user's saved messages by channel, newest first. */
export function SavedPanel() {
  const channels = useLive((state) => state.channels)
  const waiting = useLive((state) => state.waiting)
  const [count, setCount] = useState(pageMessages)
  const saved = [...channels.values()]
    .sort((a, b) => channelTitle(a).localeCompare(channelTitle(b)))
    .flatMap((channel) =>
      (preferencesOf({ channels, waiting }, channel.id).saved ?? [])
        .toReversed()
        .map((seq) => ({ channel, seq })),
    )
  return (
    <SidePanel title={t`Saved messages`}>
      {saved.length === 0 ? (
        <p
          className={css.empty}
        >{t`Select “Save” in a message’s menu to keep it here. Only you see this list.`}</p>
      ) : (
        <ul className={css.list}>
          {saved.slice(0, count).map(({ channel, seq }) => (
            <SavedMessage key={`${channel.id} ${seq}`} channel={channel} seq={seq} />
          ))}
        </ul>
      )}
      {saved.length > count && (
        <button type="button" className={css.more} onClick={() => setCount(count + pageMessages)}>
          {t`Show more`}
        </button>
      )}
    </SidePanel>
  )
}

function SavedMessage({ channel, seq }: { channel: ChannelState; seq: number }) {
  const { id } = channel
  const authorOf = useAuthorOf()
  const set = useSetPreferences()
  const { entry, placeholder } = useQuoted(id, seq)
  const text = usePlainText(entry ?? noText)
  const isGone = entry === null || entry?.deleted === true
  return (
    <li>
      <button type="button" className={css.message} onClick={() => showMessage(id, isGone ? null : seq)}>
        <small>
          <bdi>{channelTitle(channel)}</bdi>
          {entry && <time>{formatDateTime(entry.at)}</time>}
        </small>
        {entry && <bdi className={css.author}>{authorOf(entry.from).displayName}</bdi>}
        <span dir="auto" className={css.text}>
          {placeholder === null ? text.slice(0, shownCharacters).toWellFormed() : <i>{placeholder}</i>}
        </span>
      </button>
      <IconButton
        label={t`Remove from saved`}
        icon={<TimesIcon />}
        onClick={() => set(id, { seq, saved: false })}
      />
    </li>
  )
}
