'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { type NotifyLevel, notifyLevels } from '@holdfast/api/contract/preferences'
import { t } from '@lingui/core/macro'
import { BookmarkIcon } from '@patternfly/react-icons/dist/esm/icons/bookmark-icon'
import { EnvelopeIcon } from '@patternfly/react-icons/dist/esm/icons/envelope-icon'
import { EnvelopeOpenIcon } from '@patternfly/react-icons/dist/esm/icons/envelope-open-icon'
import { StarIcon } from '@patternfly/react-icons/dist/esm/icons/star-icon'
import { MenuGroup, MenuItem } from '../../../components/chat/menu.tsx'
import { flagsOf, isOneToOne, preferencesOf, unreadThreadsOf } from '../../../live/channels/preferences.ts'
import { useSetPreferences } from '../../../live/channels/use-preferences.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import type { MessageMenuProps } from '../messages/message-actions.ts'

export function ChannelPreferenceItems({ channel }: { channel: ChannelState }) {
  const { id } = channel
  const messaging = useMessaging()
  const set = useSetPreferences()
  const level = useLive((state) => preferencesOf(state, id).notify ?? 'all')
  const isFavourite = useLive((state) => flagsOf(state, id).isFavourite)
  const isMarkedUnread = useLive((state) => flagsOf(state, id).isMarkedUnread)
  const titles: Record<NotifyLevel, string> = {
    all: t`All messages`,
    mentions: t`Mentions only`,
    none: t`Mute`,
  }
  const isDirect = isOneToOne(channel)
  const chosen = isDirect && level === 'mentions' ? 'all' : level
  const markRead = () => {
    set(id, { unreadFrom: 0 })
    messaging.reading.markAllRead(id)
    for (const { last } of unreadThreadsOf(messaging.state, id)) messaging.reading.markThreadRead(id, last)
  }
  return (
    <>
      <MenuItem icon={<StarIcon />} onSelect={() => set(id, { favourite: !isFavourite })}>
        {isFavourite ? t`Remove from favourites` : t`Add to favourites`}
      </MenuItem>
      {isMarkedUnread && (
        <MenuItem icon={<EnvelopeOpenIcon />} onSelect={markRead}>
          {t`Mark as read`}
        </MenuItem>
      )}
      <MenuGroup label={t`Notify me`}>
        {notifyLevels
          .filter((notify) => !isDirect || notify !== 'mentions')
          .map((notify) => (
            <MenuItem
              key={notify}
              isChecked={notify === chosen}
              {...(notify === 'none' && { description: t`Alarms and urgent messages still ring.` })}
              onSelect={() => set(id, { notify })}
            >
              {titles[notify]}
            </MenuItem>
          ))}
      </MenuGroup>
    </>
  )
}

/** Nothing for a queued message, which has no sequence yet. */
export function MessagePreferenceItems({ entry: { channel, seq } }: Pick<MessageMenuProps, 'entry'>) {
  const set = useSetPreferences()
  const isSaved = useLive((state) => preferencesOf(state, channel).saved?.includes(seq ?? 0) === true)
  if (seq === undefined) return null
  return (
    <>
      <MenuItem icon={<EnvelopeIcon />} onSelect={() => set(channel, { unreadFrom: seq })}>
        {t`Mark as unread`}
      </MenuItem>
      <MenuItem icon={<BookmarkIcon />} onSelect={() => set(channel, { seq, saved: !isSaved })}>
        {isSaved ? t`Remove from saved` : t`Save`}
      </MenuItem>
    </>
  )
}
