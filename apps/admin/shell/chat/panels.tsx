'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { type ComponentType, lazy } from 'react'
import { closePanel } from '../../components/chat/panel-address.ts'
import { OnDemand } from '../../components/failures/on-demand.tsx'

/** The side panels by their name in `?panel=NAME`. Each is `lazy`, renders a `SidePanel`, and gets the open channel. */
const panels: Record<string, ComponentType<{ channel: ChannelState | undefined }>> = {
  // name: lazy(async () => ({ default: (await import('./folder/name-panel.tsx')).NamePanel })),
  alarm: lazy(async () => ({
    default: (await import('../../features/alarms/list/board/recipients-panel.tsx')).RecipientsPanel,
  })),
  timeline: lazy(async () => ({
    default: (await import('../../features/alarms/timeline/timeline-panel.tsx')).TimelinePanel,
  })),
  channel: lazy(async () => ({
    default: (await import('../../features/messaging/channel-panel/channel-panel.tsx')).ChannelPanel,
  })),
  mentions: lazy(async () => ({
    default: (await import('../../features/messaging/mentions/mentions-panel.tsx')).MentionsPanel,
  })),
  saved: lazy(async () => ({
    default: (await import('../../features/messaging/preferences/saved-panel.tsx')).SavedPanel,
  })),
  thread: lazy(async () => ({
    default: (await import('../../features/messaging/threads/thread-panel.tsx')).ThreadPanel,
  })),
  search: lazy(async () => ({
    default: (await import('../../features/messaging/find/search-panel.tsx')).SearchPanel,
  })),
}

export const isPanel = (name: string | null): name is string => name !== null && Object.hasOwn(panels, name)

export function Panel({ name, channel }: { name: string; channel: ChannelState | undefined }) {
  const Content = panels[name]
  return (
    <OnDemand key={name} onFailure={closePanel}>
      {Content && <Content channel={channel} />}
    </OnDemand>
  )
}
