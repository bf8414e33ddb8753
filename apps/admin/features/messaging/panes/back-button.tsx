'use client'
import { t } from '@lingui/core/macro'
import { ArrowLeftIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-left-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import css from '../../../components/chat/messages.module.css'
import { Tag } from '../../../components/chat/tag.tsx'
import { allUnread } from '../../../live/channels/counts.ts'
import { unreadText } from '../../../live/channels/unread.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { UrgentMark } from '../urgent/urgent-mark.tsx'
import { useUrgentCount } from '../urgent/use-urgent.ts'

/** On a narrow screen: leads to the channel list, and counts the unread messages of the other channels. */
export function BackButton({ channel, onClick }: { channel: string; onClick: () => void }) {
  const urgent = useUrgentCount((other) => other !== channel)
  const unread = useLive((state) => allUnread(state, channel))
  // Messages queued at an edge node are not in the unread count.
  const count = unreadText(Math.max(unread, urgent))
  const label = [t`Back to channels`, count && t`${count} unread`, urgent > 0 && t`${urgent} urgent`]
  return (
    <IconButton
      className={css.back}
      data-back
      icon={<ArrowLeftIcon className="pf-v6-m-mirror-inline-rtl" />}
      label={label.filter(Boolean).join(', ')}
      onClick={onClick}
    >
      {count !== null && (urgent > 0 ? <UrgentMark>{count}</UrgentMark> : <Tag>{count}</Tag>)}
    </IconButton>
  )
}
