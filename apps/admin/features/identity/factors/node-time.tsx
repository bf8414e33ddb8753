'use client'

import { ph } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useQuery } from '@tanstack/react-query'
import { useNow } from '../../../components/hooks/use-now.ts'
import { trpc } from '../../../lib/api.ts'
import { formatTimeWithSeconds } from '../../../lib/format.ts'

/** The time by which the node judges codes, to compare with a phone. It may differ from the clock of this computer. */
export function NodeTime() {
  const state = useQuery(trpc.setup.state.queryOptions())
  useNow()
  if (state.data === undefined) return null
  const now = state.data.now + Date.now() - state.dataUpdatedAt
  return (
    <p className="hf-subtle">
      <Trans>
        The node’s time is <strong className="hf-nowrap">{ph({ time: formatTimeWithSeconds(now) })}</strong>.
        If the app’s clock is off by minutes, its codes are rejected.
      </Trans>
    </p>
  )
}
