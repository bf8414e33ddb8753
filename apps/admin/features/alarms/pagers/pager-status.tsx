'use client'

import type { PagerView } from '@holdfast/api/contract/pagers'
import { t } from '@lingui/core/macro'
import { StatusLabel } from '../../../components/status-label.tsx'

/** A disconnected pager is a warning, because it cannot ring. */
export function PagerStatus({ pager }: { pager: Pick<PagerView, 'status' | 'isConnected'> }) {
  if (pager.status === 'pending') return <StatusLabel status="pending">{t`Awaiting approval`}</StatusLabel>
  if (pager.isConnected) return <StatusLabel status="online">{t`Connected`}</StatusLabel>
  return <StatusLabel status="warning">{t`Not connected`}</StatusLabel>
}
