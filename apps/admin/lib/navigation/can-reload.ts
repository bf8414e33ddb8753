import { responds } from '../connection/reachability.ts'

/** Whether the service worker or the page's own node can serve this page again. */
export async function canReload(): Promise<boolean> {
  const cached =
    navigator.serviceWorker?.controller &&
    (await caches.match(window.location.pathname, { ignoreVary: true }).catch(() => null))
  return cached ? true : responds(fetch)
}
