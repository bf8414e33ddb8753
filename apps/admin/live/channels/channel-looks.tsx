'use client'
import type { ChannelState, PresenceState } from '@holdfast/api/contract/frames'
import type { ChannelKind } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import { BullhornIcon } from '@patternfly/react-icons/dist/esm/icons/bullhorn-icon'
import { HashtagIcon } from '@patternfly/react-icons/dist/esm/icons/hashtag-icon'
import { LockIcon } from '@patternfly/react-icons/dist/esm/icons/lock-icon'
import { UserIcon } from '@patternfly/react-icons/dist/esm/icons/user-icon'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import type { ComponentType } from 'react'
import css from '../../components/chat/messages.module.css'
import { shownName } from '../../lib/text/shown-name.ts'

export const kindIcons: Record<ChannelKind, ComponentType> = {
  direct: UserIcon,
  group: LockIcon,
  open: HashtagIcon,
  announcement: BullhornIcon,
}

/** What each kind of channel is for, in one sentence. */
export const kindTexts: Record<ChannelKind, { title: string; text: string }> = {
  direct: { title: t`Direct`, text: t`A private conversation of up to 8 people.` },
  group: { title: t`Private`, text: t`Only its members can see it. Managers add people and groups.` },
  open: { title: t({ message: 'Open', context: 'channel kind' }), text: t`Anyone can find and join it.` },
  announcement: {
    title: t`Announcement`,
    text: t`All members can read it. Only posters and managers can post.`,
  },
}

export const channelTitle = (channel: ChannelState) =>
  channel.peer ? shownName(channel.peer.displayName) : (channel.name ?? t`Channel`)

export const stateWords = { online: t`online`, away: t`away`, offline: t`offline` }

export function PresenceDot({ state }: { state: PresenceState['state'] | undefined }) {
  if (state === undefined) return null
  return (
    <span
      className={css.dot}
      data-state={state}
      role="img"
      aria-label={stateWords[state]}
      title={stateWords[state]}
    />
  )
}

/** The kind of a channel as an icon; for a direct one, whether the other person is here. */
export function ChannelMark({
  channel,
  presence,
}: {
  channel: ChannelState
  presence: PresenceState['state'] | undefined
}) {
  if (channel.peers) return <UsersIcon />
  if (channel.kind === 'direct') return <PresenceDot state={presence} />
  const Icon = kindIcons[channel.kind]
  return <Icon />
}
