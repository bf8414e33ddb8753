'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { AtIcon } from '@patternfly/react-icons/dist/esm/icons/at-icon'
import { closePanel, openPanel } from '../../../components/chat/panel-address.ts'
import { SidebarLink } from '../../../components/chat/sidebar-link.tsx'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { mentionCountOf } from '../../../live/channels/counts.ts'
import { unreadText } from '../../../live/channels/unread.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'

export function useMentionCount(): number {
  return useLiveOr(0, (state) =>
    [...state.channels.values()].reduce(
      (sum, channel) => sum + (channel.archived ? 0 : mentionCountOf(state, channel)),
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
  const count = useLiveOr(0, (state) => mentionCountOf(state, channel))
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
