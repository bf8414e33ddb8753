'use client'

import { t } from '@lingui/core/macro'
import { useCallback } from 'react'
import { useToasts } from '../../../../components/notice/toasts.tsx'
import { RestartProgress } from '../../membership/restart-progress.tsx'
import type { Facility } from './use-facility.ts'

export interface Restart {
  kind: 'create' | 'recover'
  /** The generation before the restart. A recovery starts a new one. */
  generation: string
}

interface ClusterRestartProps {
  restart: Restart
  facility: Facility
  onEnd: () => void
}

/** Waits until this node is back as the first member of a cluster. */
export function ClusterRestart({ restart, facility: { cluster, isStale }, onEnd }: ClusterRestartProps) {
  const toasts = useToasts()
  const isNew = restart.kind === 'create'
  const done = useCallback(() => {
    if (isNew) toasts.success(t`Cluster created`, t`Add 2 more nodes to tolerate one failure.`)
    else toasts.success(t`This node is now the only member`, t`Add more nodes soon.`)
    onEnd()
  }, [isNew, toasts, onEnd])
  const isBack = cluster?.mode === 'cluster' && cluster.writable && cluster.voters > 0 && !isStale
  return (
    <RestartProgress
      title={isNew ? t`Creating the cluster` : t`Recovering the cluster`}
      first={isNew ? t`The node becomes the first member` : t`The other members are removed`}
      last={t`The node is back online`}
      isDone={isBack && (isNew || cluster.generation !== restart.generation)}
      onDone={done}
      onLeave={onEnd}
    />
  )
}
