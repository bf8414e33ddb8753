'use client'
import { plural, t } from '@lingui/core/macro'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { openPanel } from '../../../components/chat/panel-address.ts'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { unreadThreadsOf } from '../../../live/channels/preferences.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import css from '../timeline/timeline-bars.module.css'

const useCount = (channel: string) => useLive((state) => unreadThreadsOf(state, channel).length)
const countText = (count: number) => plural(count, { one: '# unread thread', other: '# unread threads' })

export function UnreadThreadsBadge({
  channel,
  className,
}: {
  channel: string
  className: string | undefined
}) {
  const count = useCount(channel)
  if (count === 0) return null
  return (
    <span className={className} role="img" aria-label={countText(count)} title={countText(count)}>
      <CommentsIcon />
    </span>
  )
}

/** Leads to the unread threads, whose roots may be far above. */
export function UnreadThreadsBar({ channel }: { channel: string }) {
  const messaging = useMessaging()
  const count = useCount(channel)
  // It would flash with each live reply in the open thread.
  const isThreadOpen = usePageQuery().get('panel') === 'thread'
  if (count === 0 || isThreadOpen) return null
  const threads = () => unreadThreadsOf(messaging.state, channel)
  const open = () => openPanel('thread', { in: channel, thread: String(threads()[0]?.first) })
  const markRead = () => {
    for (const { last } of threads()) messaging.reading.markThreadRead(channel, last)
  }
  return (
    <div className={css.above}>
      <button type="button" className="hf-link" onClick={open}>
        <CommentsIcon />
        {countText(count)}
      </button>
      <button type="button" className="hf-link" onClick={markRead}>{t`Mark as read`}</button>
    </div>
  )
}
