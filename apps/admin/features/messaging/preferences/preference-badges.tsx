'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { BellSlashIcon } from '@patternfly/react-icons/dist/esm/icons/bell-slash-icon'
import { CircleIcon } from '@patternfly/react-icons/dist/esm/icons/circle-icon'
import { flagsOf } from '../../../live/channels/preferences.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import css from './badges.module.css'

/** In a sidebar row: that the channel is muted, and that it is marked as unread if no count says so. */
export function PreferenceBadges({ channel: { id, unread } }: { channel: ChannelState }) {
  const isMuted = useLive((state) => flagsOf(state, id).isMuted)
  const hasDot = useLive((state) => flagsOf(state, id).isMarkedUnread) && unread === 0
  return (
    <>
      {isMuted && <BellSlashIcon className={css.muted} title={t`Muted`} />}
      {hasDot && <CircleIcon className={css.dot} title={t`Marked as unread`} />}
    </>
  )
}
