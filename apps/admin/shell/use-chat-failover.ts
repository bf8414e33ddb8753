'use client'
import type { Client } from '@holdfast/api/client'
import type { NodeList } from '@holdfast/api/client/node-list'
import { type RefObject, useEffect, useEffectEvent, useRef } from 'react'
import { useToasts } from '../components/notice/toasts.tsx'
import { noteReadOnly } from '../lib/connection/read-only.ts'
import { failureOf } from '../lib/errors.ts'
import { loadFailover } from '../lib/failover/current-node.ts'
import type { Failover } from '../lib/failover/failover.ts'
import type { Uploads } from '../live/uploads/uploads.ts'
import { useSession } from '../session/use-session.ts'

export interface Dialled {
  client: Client
  nodes: NodeList
}

/** In a cluster, lets the messaging client, uploads and downloads fail over. */
export function useChatFailover(dialled: Dialled | null, uploads?: Uploads): RefObject<Failover | null> {
  const hasOthers = useSession().others.length > 0
  const toasts = useToasts()
  const onDownloadFailure = useEffectEvent((error: unknown) => toasts.failure(failureOf(error)))
  const failover = useRef<Failover | null>(null)
  useEffect(() => {
    if (dialled === null || !hasOthers) return
    let { url } = dialled.client.node
    const off = dialled.client.on('state', (change) => {
      // A node without a quorum says so after `ready`; a node with one says nothing.
      if (change.url !== url) noteReadOnly(null)
      url = change.url
    })
    const started = [
      // The shell's effect, which notes the other nodes, runs after this one.
      Promise.resolve()
        .then(loadFailover)
        .then((loaded) => {
          failover.current = loaded
          return loaded?.follow({ ...dialled, onLost: (lost) => uploads?.restartFrom(lost) })
        }),
      import('./failover-extras.ts').then(
        ({ startFailoverExtras }) => startFailoverExtras((error) => onDownloadFailure(error)),
        () => undefined,
      ),
    ]
    return () => {
      off()
      for (const each of started) void each.then((end) => end?.())
    }
  }, [dialled, hasOthers, uploads])
  return failover
}
