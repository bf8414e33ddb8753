'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { type ComponentType, Suspense } from 'react'

/** The side panels by their name in `?panel=NAME`. Each is `lazy`, renders a `SidePanel`, and gets the open channel. */
const panels: Record<string, ComponentType<{ channel: ChannelState | undefined }>> = {
  // name: lazy(async () => ({ default: (await import('./folder/name-panel.tsx')).NamePanel })),
}

export const isPanel = (name: string | null): name is string => name !== null && Object.hasOwn(panels, name)

export function Panel({ name, channel }: { name: string; channel: ChannelState | undefined }) {
  const Content = panels[name]
  return <Suspense key={name}>{Content && <Content channel={channel} />}</Suspense>
}
