'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { AtIcon } from '@patternfly/react-icons/dist/esm/icons/at-icon'
import { closePanel, openPanel } from '../../../components/chat/panel-address.ts'
import { SidebarLink } from '../../../components/chat/sidebar-link.tsx'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { unreadText } from '../../../live/channels/unread.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import { useUnreadMentions } from './seen-mentions.ts'

export function useMentionCount(): number {
  const unreadMentions = useUnreadMentions()
  return useLiveOr(0, ({ channels }) =>
    [...channels.values()].reduce(
      (sum, channel) => sum + (channel.archived ? 0 : unreadMentions(channel).size),
      0,
    ),
  )
}

/** Opens the inbox of mentions. */
export function MentionsLink() {
  const isOpen = usePageQuery().get('panel') === 'mentions'
  const count = useMentionCount()
  return (
    <SidebarLink
      icon={<AtIcon />}
      count={count}
      isCurrent={isOpen}
      onClick={isOpen ? closePanel : () => openPanel('mentions')}
    >
      {t`Mentions`}
    </SidebarLink>
  )
}

/** The unread mentions of one channel. */
export function MentionBadge({
  channel,
  className,
}: {
  channel: ChannelState
  className: string | undefined
}) {
  const count = useUnreadMentions()(channel).size
  if (count === 0) return null
  return (
    <span className={className} data-tone="mention">
      <bdi dir="ltr" aria-hidden="true">
        @{unreadText(count)}
      </bdi>
      <span className="pf-v6-screen-reader">
        {plural(count, { one: '# unread mention', other: '# unread mentions' })}
      </span>
    </span>
  )
}
