'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { useLive } from '../../../live/use-messaging.tsx'
import { StartButtons } from '../start/start-menu.tsx'
import css from './frame.module.css'

export function Loading({ label }: { label: string }) {
  return (
    <div className={css.empty}>
      <div role="progressbar" className="hf-spinner" aria-label={label} />
    </div>
  )
}

interface NothingOpenProps {
  /** The address names a channel that the user is not in. */
  isMissing: boolean
  onOpen: (channel: string) => void
  onBack: () => void
}

export function NothingOpen({ isMissing, onOpen, onBack }: NothingOpenProps) {
  const isConnected = useLive((state) => state.me !== null)
  const hasChannels = useLive((state) => state.channels.size > 0)
  if (!isConnected) return <Loading label={t`Connecting`} />
  if (isMissing)
    return (
      <div className={css.empty}>
        <CommentsIcon />
        <h2>{t`You are not in this channel`}</h2>
        <p>{t`You may have left it or been removed from it. Choose another channel from the list.`}</p>
        <TextButton onClick={onBack}>
          <Trans>Show my channels</Trans>
        </TextButton>
      </div>
    )
  // No conversation opens by itself, because that would mark its messages as read.
  return (
    <div className={css.empty}>
      <CommentsIcon />
      <h2>{hasChannels ? t`Choose a conversation` : t`You are not in any channels yet`}</h2>
      <p>
        {hasChannels ? (
          t`The list shows the newest conversations first. An amber badge marks direct messages and mentions.`
        ) : (
          <Trans>
            Join an open channel or send a direct message. Channels that you are added to appear here
            immediately.
          </Trans>
        )}
      </p>
      <div className={css.emptyActions}>
        <StartButtons onOpen={onOpen} />
      </div>
    </div>
  )
}
