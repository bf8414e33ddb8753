/** Downloads and lazy code after a failover. Loaded only in a cluster. */
import { loadHeadless } from '../components/headless/load.ts'
import { interceptFileLinks } from '../features/files/attachments/failover-download.ts'
import { loadPopups } from '../features/messaging/menus/lazy-popups.tsx'

/** The service worker caches all lazy code. Alarms, uploads and menus must also work in a browser that has none. */
const essentials = [
  loadHeadless,
  loadPopups,
  () => import('@holdfast/api/client/upload'),
  () => import('../lib/auth/browser-proof.ts'),
  () => import('../lib/failover/upload-stack.ts'),
  () => import('../lib/pictures/pictures.ts'),
  () => import('../features/files/attachments/metadata-dialog.tsx'),
  () => import('../features/alarms/card/alarm-files.tsx'),
  () => import('../features/alarms/list/alarms-page.tsx'),
  () => import('../features/alarms/list/board/recipients-panel.tsx'),
  () => import('../features/alarms/policy/raise-dialog.tsx'),
  () => import('../features/alarms/duty-page/duty-page.tsx'),
  () => import('../features/alarms/duty-page/take-dialog.tsx'),
  () => import('../features/alarms/duty/channel-bar.tsx'),
  () => import('../features/alarms/duty/duty-status.tsx'),
  () => import('../features/alarms/maintenance/start-dialog.tsx'),
]

/** @returns the function that ends this */
export function startFailoverExtras(onDownloadFailure: (error: unknown) => void): () => void {
  if (!navigator.serviceWorker?.controller) for (const load of essentials) load().catch(() => {})
  return interceptFileLinks(onDownloadFailure)
}
