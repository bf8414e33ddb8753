'use client'

import type { ReactNode } from 'react'
import { UnreachableBanner } from '../../components/unreachable-banner.tsx'
import { QuorumBanner } from '../cluster/quorum-banner.tsx'
import { FactorBanner } from '../factors/factor-banner.tsx'
import { NewCaBanner } from '../trust/new-ca-banner.tsx'
import { OfflineBanner } from './offline-banner.tsx'

/** The banners above both the chat and the console. */
export function Banners({ unreachable = <UnreachableBanner /> }: { unreachable?: ReactNode }) {
  return (
    <div className="hf-banners">
      {unreachable}
      <QuorumBanner />
      <OfflineBanner />
      <NewCaBanner />
      <FactorBanner />
    </div>
  )
}
