'use client'

import type { ReactNode } from 'react'
import { UnreachableBanner } from '../../components/failures/unreachable-banner.tsx'
import { NoticeBar } from '../../components/notice/notice.tsx'
import { ReachNotices } from '../../features/alarms/reach/reach-notices.tsx'
import { QuorumBanner } from '../../features/cluster/membership/quorum-banner.tsx'
import { FactorBanner } from '../../features/identity/factors/factor-banner.tsx'
import { NewCaBanner } from '../../features/network/trust/new-ca-banner.tsx'
import { OfflineBanner } from './offline-banner.tsx'

/** The notices above both the chat and the console, and the frame's own as `children`. */
export function Banners({
  unreachable = <UnreachableBanner />,
  children,
}: {
  unreachable?: ReactNode
  children?: ReactNode
}) {
  return (
    <NoticeBar>
      {unreachable}
      <ReachNotices />
      <QuorumBanner />
      <OfflineBanner />
      <NewCaBanner />
      <FactorBanner />
      {children}
    </NoticeBar>
  )
}
