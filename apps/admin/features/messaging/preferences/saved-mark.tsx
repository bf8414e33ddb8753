'use client'
import { t } from '@lingui/core/macro'
import { BookmarkIcon } from '@patternfly/react-icons/dist/esm/icons/bookmark-icon'
import css from '../../../components/chat/messages.module.css'
import { preferencesOf } from '../../../live/channels/preferences.ts'
import { useLive } from '../../../live/use-messaging.tsx'

/** Below a message that the user has saved. */
export function SavedMark({ channel, seq }: { channel: string; seq: number }) {
  const isSaved = useLive((state) => preferencesOf(state, channel).saved?.includes(seq) === true)
  if (!isSaved) return null
  return (
    <span className={css.edited}>
      <BookmarkIcon /> {t`Saved`}
    </span>
  )
}
