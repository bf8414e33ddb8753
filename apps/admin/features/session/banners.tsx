'use client'

import type { ReactNode } from 'react'
import { NoticeBar } from '../../components/notice/notice.tsx'
import { UnreachableBanner } from '../../components/unreachable-banner.tsx'
import { QuorumBanner } from '../cluster/quorum-banner.tsx'
import { FactorBanner } from '../factors/factor-banner.tsx'
import { NewCaBanner } from '../trust/new-ca-banner.tsx'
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
      <QuorumBanner />
      <OfflineBanner />
      <NewCaBanner />
      <FactorBanner />
      {children}
    </NoticeBar>
  )
}
