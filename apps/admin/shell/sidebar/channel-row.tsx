'use client'
import type { ChannelState, LastMessage } from '@holdfast/api/contract/frames'
import { previewText } from '@holdfast/api/contract/preview-text'
import { plural, t } from '@lingui/core/macro'
import { UserIcon } from '@patternfly/react-icons/dist/esm/icons/user-icon'
import { memo, useId } from 'react'
import { StatusMark } from '../../features/identity/profile/status-mark.tsx'
import { MentionBadge } from '../../features/messaging/mentions/mention-counts.tsx'
import { DraftMark } from '../../features/messaging/messages/draft-mark.tsx'
import { UnsentMark } from '../../features/messaging/messages/unsent-mark.tsx'
import { PreferenceBadges } from '../../features/messaging/preferences/preference-badges.tsx'
import { usePlainText } from '../../features/messaging/rich-text/use-tree.ts'
import { UnreadThreadsBadge } from '../../features/messaging/threads/unread-threads.tsx'
import { UrgentMark } from '../../features/messaging/urgent/urgent-mark.tsx'
import { useUrgentCount } from '../../features/messaging/urgent/use-urgent.ts'
import { nodeNow } from '../../lib/clock.ts'
import { ChannelMark, channelTitle } from '../../live/channels/channel-looks.tsx'
import { unreadText } from '../../live/channels/unread.ts'
import { AuthorDisc, ChannelDisc } from '../../live/people/author.tsx'
import { usePerson } from '../../live/people/people.ts'
import { useAuthorOf } from '../../live/people/use-authors.tsx'
import { usePeerPresence } from '../../live/presence/use-presence.ts'
import { useLive } from '../../live/use-messaging.tsx'
import { useNodeText } from '../../live/use-node-text.ts'
import css from './channel-row.module.css'
import { rowTime } from './row-time.ts'

interface ChannelRowProps {
  channel: ChannelState
  isUnread: boolean
  isMuted: boolean
  isOpen: boolean
  isTabStop: boolean
  onOpen: (id: string) => void
}

export const ChannelRow = memo(function ChannelRow({
  channel,
  isUnread,
  isMuted,
  isOpen,
  isTabStop,
  onOpen,
}: ChannelRowProps) {
  const { id, last } = channel
  const peer = channel.peers ? undefined : channel.peer
  const presence = usePeerPresence(peer?.id)
  const hasUrgent = useUrgentCount((other) => other === id) > 0
  const isDirect = channel.kind === 'direct'
  const previewId = useId()
  const unread = unreadText(channel.unread)
  const title = channelTitle(channel)
  const badges = (
    <span className={css.badges}>
      <PreferenceBadges channel={channel} />
      {hasUrgent && <UrgentMark>{t`Urgent`}</UrgentMark>}
      <UnsentMark channel={id} />
      <DraftMark place={id} />
      <MentionBadge channel={channel} className={css.count} />
      <UnreadThreadsBadge channel={id} className={css.count} />
      {unread !== null && (
        <span className={css.count} data-tone={isDirect && !isMuted ? 'direct' : undefined}>
          {isDirect && <UserIcon />}
          {unread}
          <span className="pf-v6-screen-reader">
            {' '}
            {isDirect
              ? plural(channel.unread, { one: 'unread direct message', other: 'unread direct messages' })
              : plural(channel.unread, { one: 'unread message', other: 'unread messages' })}
          </span>
        </span>
      )}
    </span>
  )
  return (
    <li>
      <button
        type="button"
        className={css.row}
        tabIndex={isTabStop ? 0 : -1}
        aria-current={isOpen}
        aria-describedby={last && previewId}
        data-unread={isUnread}
        data-muted={isMuted}
        data-channel={id}
        onClick={() => onOpen(id)}
      >
        <span className={css.mark}>
          {peer ? <AuthorDisc author={peer} /> : <ChannelDisc id={id} name={title} />}
          {channel.kind !== 'open' && <ChannelMark channel={channel} presence={presence} />}
        </span>
        <span className={css.line}>
          <span className={css.name} title={title}>
            <bdi>{title}</bdi> {peer && <StatusMark person={peer.id} />}
          </span>
          {last && !isUnread && !hasUrgent && (
            <span className={css.time} aria-hidden="true">
              {rowTime(last.at, nodeNow())}
            </span>
          )}
          {badges}
        </span>
        {last && <Preview id={previewId} last={last} peerId={peer?.id} />}
      </button>
    </li>
  )
})

/** The first word, which leaves room for the text. A title or an initial, such as "Dr.", keeps the word after it. */
const shortName = (name: string): string => /^(?:\S+\.\s+)?[^\s,]+/u.exec(name)?.[0] ?? name

/** The text is generated content, so that the browser's search finds a message once: in the conversation. */
function Preview({ id, last, peerId }: { id: string; last: LastMessage; peerId: string | undefined }) {
  const me = useLive((state) => state.me?.id)
  const author = useAuthorOf()(last.from)
  const plain = usePlainText({ body: last.text, data: last.format && { format: last.format } })
  const text = useNodeText(last.nodeText ?? plain)
  // Equipment often differs only in its last word.
  const isPerson = usePerson(last.from)?.kind === 'person'
  const name = isPerson ? shortName(author.displayName) : author.displayName
  const sender = last.from === me ? t`You` : last.from === peerId ? undefined : name
  return (
    <span id={id} className={css.preview} aria-hidden="true">
      {sender !== undefined && (
        <span className={css.sender}>
          <span data-text={sender} />
        </span>
      )}
      <span data-text={last.text === '' ? t`Message deleted` : previewText(text)} />
    </span>
  )
}
