/** The chat's part of a failover. Loaded only in a cluster. */
import type { Client } from '@holdfast/api/client'
import type { NodeList } from '@holdfast/api/client/node-list'
import type { Failover } from '../../lib/failover/failover.ts'
import { noteReadOnly } from '../../lib/read-only.ts'
import { interceptFileLinks } from '../files/failover-download.ts'
import type { Uploads } from '../files/uploads.ts'

/** The service worker caches all lazy code. Alarms and uploads must also work in a browser that has none. */
const essentials = [
  () => import('@holdfast/api/client/upload'),
  () => import('../../lib/browser-proof.ts'),
  () => import('../files/pictures.ts'),
  () => import('../files/jpeg.ts'),
  () => import('../files/png.ts'),
  () => import('../files/webp.ts'),
  () => import('../files/heif.ts'),
  () => import('./alarms/alarm-files.tsx'),
  () => import('./alarms/alarms-page.tsx'),
  () => import('./alarms/board/recipients-panel.tsx'),
  () => import('./alarm-policy/raise-dialog.tsx'),
]

interface Followers {
  client: Client
  nodes: NodeList
  uploads: Uploads
  onDownloadFailure: (error: unknown) => void
}

/** @returns the function that ends this */
export function followFailover(failover: Failover, { client, nodes, uploads, onDownloadFailure }: Followers) {
  if (!navigator.serviceWorker?.controller) for (const load of essentials) load().catch(() => {})
  const endings = [
    failover.follow({ client, nodes, onLost: (url) => uploads.restartFrom(url) }),
    interceptFileLinks(onDownloadFailure),
  ]
  let { url } = client.node
  endings.push(
    client.on('state', (change) => {
      // A node without a quorum says so after `ready`; a node with one says nothing.
      if (change.url !== url) noteReadOnly(null)
      url = change.url
    }),
  )
  return () => {
    for (const end of endings) end()
  }
}
