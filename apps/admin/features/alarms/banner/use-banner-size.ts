'use client'
import { useContext, useState } from 'react'
import { useOverlay } from '../../../components/dialogs/overlays.ts'
import { mediaHook } from '../../../components/hooks/use-media.ts'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { isRollCall } from '../../../live/alarms/alarm.ts'
import { RingerContext, useRinger } from '../ringer/use-ringer.ts'

/** A phone in either orientation. */
const useIsSmall = mediaHook('(max-width: 48rem), (max-height: 30rem)')

export interface BannerSize {
  size: 'none' | 'bar' | 'banner' | 'full-screen'
  expand(): void
  silence(): void
  /** Makes room for the page. On a phone, that starts a silence. */
  reveal(): void
}

export function useBannerSize(): BannerSize {
  const ringer = useContext(RingerContext)
  const { items, isMinimized } = useRinger()
  const waiting = items.flatMap((item) => (item.kind === 'alarm' ? item.alarm : []))
  const isPhone = useIsSmall()
  const query = usePageQuery()
  // The Alarms page shows the same texts, and must stay usable during a storm.
  const isListed =
    query.get('view') === 'alarms' &&
    !query.has('panel') &&
    !query.has('report') &&
    waiting.length > 1 &&
    !waiting.some(isRollCall)
  const prefersBar = waiting.length > 0 && (isListed || (isPhone && isMinimized))
  const [isExpanded, setExpanded] = useState(false)
  if (isExpanded && !prefersBar) setExpanded(false)
  const fullSize = isPhone && waiting.length > 0 ? 'full-screen' : 'banner'
  const size = items.every(({ kind }) => kind === 'help')
    ? 'none'
    : prefersBar && !isExpanded
      ? 'bar'
      : fullSize
  const silence = () => {
    setExpanded(false)
    ringer?.silence()
  }
  // Only a button in the banner uncovers the page. A click on a notification must not.
  useOverlay(size === 'full-screen')
  return {
    size,
    silence,
    expand: () => setExpanded(true),
    reveal: size === 'full-screen' ? silence : () => setExpanded(false),
  }
}
