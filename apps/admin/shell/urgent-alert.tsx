'use client'
import { AlarmNotices, hasNotices } from '../features/alarms/banner/alarm-notices.tsx'
import { NoConnectionNotice, useIsCutOff } from '../features/alarms/banner/no-connection.tsx'
import { RingBanner, RingBar } from '../features/alarms/banner/ring-banner.tsx'
import { UnsentAlarms, useUnsentAlarms } from '../features/alarms/banner/unsent-alarms.tsx'
import { useBannerSize } from '../features/alarms/banner/use-banner-size.ts'
import { useRinger } from '../features/alarms/ringer/use-ringer.ts'
import { useRings } from '../features/alarms/ringer/use-rings.ts'
import { Banners } from '../features/messaging/urgent/banners.tsx'
import { useAlarms } from '../live/alarms/use-alarms.ts'

/** The banners, sound and desktop notifications for alarms and urgent messages, on every page. */
export function UrgentAlert() {
  const { items, newestFirst } = useRinger()
  const isSoundBlocked = useRings()
  const unsent = useUnsentAlarms()
  const isCutOff = useIsCutOff()
  const showsNotices = useAlarms(hasNotices) || unsent.length > 0 || isCutOff
  const layout = useBannerSize()
  const { size, reveal } = layout
  if (items.length === 0 && !showsNotices) return null
  const newest = items.find(({ key, kind }) => key === newestFirst[0] && kind !== 'message')
  return (
    <Banners isFullScreen={size === 'full-screen'} alarmKey={newest?.contents.join() ?? ''}>
      {isCutOff && <NoConnectionNotice />}
      <UnsentAlarms unsent={unsent} reveal={reveal} />
      <AlarmNotices reveal={reveal} isSoundBlocked={isSoundBlocked} />
      {size === 'bar' && <RingBar layout={layout} />}
      {(size === 'banner' || size === 'full-screen') && (
        <RingBanner layout={layout} isSoundBlocked={isSoundBlocked} />
      )}
    </Banners>
  )
}
