/** Downloads and lazy code after a failover. Loaded only in a cluster. */
import { interceptFileLinks } from '../files/failover-download.ts'
import { loadPopups } from './frame/lazy-popups.tsx'

/** The service worker caches all lazy code. Alarms, uploads and menus must also work in a browser that has none. */
const essentials = [
  loadPopups,
  () => import('@holdfast/api/client/upload'),
  () => import('../../lib/browser-proof.ts'),
  () => import('../../lib/failover/upload-stack.ts'),
  () => import('../files/pictures.ts'),
  () => import('../files/jpeg.ts'),
  () => import('../files/png.ts'),
  () => import('../files/webp.ts'),
  () => import('../files/heif.ts'),
  () => import('./alarms/alarm-files.tsx'),
  () => import('./alarms/alarms-page.tsx'),
  () => import('./alarms/board/recipients-panel.tsx'),
  () => import('./alarm-policy/raise-dialog.tsx'),
  () => import('./duty/duty-page.tsx'),
  () => import('./duty/channel-bar.tsx'),
  () => import('./maintenance/start-dialog.tsx'),
]

/** @returns the function that ends this */
export function startFailoverExtras(onDownloadFailure: (error: unknown) => void): () => void {
  if (!navigator.serviceWorker?.controller) for (const load of essentials) load().catch(() => {})
  return interceptFileLinks(onDownloadFailure)
}
