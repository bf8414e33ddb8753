'use client'
import { t } from '@lingui/core/macro'
import { useEffect, useState } from 'react'
import { nodeNow } from '../../../../lib/clock.ts'
import { useReadOnlyReason } from '../../../../lib/connection/read-only.ts'
import { failureOf } from '../../../../lib/errors.ts'
import { useLive, useMessaging } from '../../../../live/use-messaging.tsx'
import { shortTime } from '../../card/alarm-state.tsx'
import type { Faults } from '../use-faults.ts'

/** A visible page pings after 2 s of silence. It gives its connection up only much later than this. */
const silentMs = 5_000
const checkEveryMs = 1_000

interface WallWarning {
  title: string
  text: string
  /** The list no longer changes. */
  isStale: boolean
}

/** Since when the node has been silent; null while it responds. */
function useSilentSince(): number | null {
  const messaging = useMessaging()
  const [since, setSince] = useState<number | null>(null)
  useEffect(() => {
    const check = () => {
      const isSilent = messaging.state.link.state !== 'live' || messaging.silentMs > silentMs
      const lastHeardAt = nodeNow() - (messaging.state.link.state === 'live' ? messaging.silentMs : 0)
      setSince((known) => (isSilent ? (known ?? lastHeardAt) : null))
    }
    const timer = setInterval(check, checkEveryMs)
    return () => clearInterval(timer)
  }, [messaging])
  return since
}

/** The reason why the list may be outdated or incomplete. */
export function useWallWarning({ error }: Pick<Faults, 'error'>): WallWarning | null {
  const since = useSilentSince()
  const isReadOnly = useReadOnlyReason() !== null
  const isLinkDown = useLive(({ coreLink: home }) => home?.isConnected === false)
  if (since !== null)
    return {
      title: t`No connection since ${{ time: shortTime(since) }}`,
      text: t`This list is out of date, and new alarms do not appear.`,
      isStale: true,
    }
  if (error !== null) return { title: t`The list is incomplete`, text: failureOf(error).text, isStale: true }
  if (isReadOnly)
    return {
      title: t`The node has no quorum`,
      text: t`This list may be out of date, and alarms cannot be acknowledged here.`,
      isStale: false,
    }
  if (!isLinkDown) return null
  return {
    title: t`Link to the core is down`,
    text: t`New alarms and answers from other sites do not appear.`,
    isStale: false,
  }
}
