/** The service worker's decisions, as pure functions. */

/** The files of one build, by URL path. Nothing else is ever cached: no API response, attachment or manual page. */
export interface BuildFiles {
  build: string
  /** Pages that open without a connection. */
  pages: readonly string[]
  /** Everything that those pages load, at once or lazily. */
  assets: readonly string[]
  /** Large optional files, cached at their first use. */
  optional: readonly string[]
}

export type Strategy = 'page' | 'start-page' | 'cache-first' | 'network-first' | 'bypass'

export const chatPath = '/messages'

/** The key of a page in the cache: `/messages/` and `/messages.html` are `/messages`. */
export const pageKey = (path: string): string => path.replace(/(\.html|\/)$/, '')

export function strategyOf(
  { method, mode, url }: Pick<Request, 'method' | 'mode' | 'url'>,
  { origin, files }: { origin: string; files: BuildFiles },
): Strategy {
  const { origin: target, pathname } = new URL(url)
  if (method !== 'GET' || target !== origin) return 'bypass'
  if (mode === 'navigate') {
    if (pathname === '/') return 'start-page'
    return files.pages.includes(pageKey(pathname)) ? 'page' : 'bypass'
  }
  // These names contain a hash of the content, so a cached copy is right for every build.
  if (/^\/(_next\/static|locales)\//.test(pathname)) return 'cache-first'
  return files.assets.includes(pathname) || files.optional.includes(pathname) ? 'network-first' : 'bypass'
}

/** The address that a click on a notification opens: `data.url` if it is on this origin, otherwise the chat. */
export function notificationTarget(data: unknown, origin: string): string {
  const url = typeof data === 'object' && data !== null && 'url' in data ? data.url : null
  try {
    const target = new URL(typeof url === 'string' ? url : chatPath, origin)
    // A blob: URL has the origin of its creator.
    if (target.href.startsWith(`${origin}/`)) return target.href
  } catch {
    // A malformed URL is treated like a foreign one.
  }
  return origin + chatPath
}

/** From the worker to a page. */
export type WorkerMessage =
  { type: 'installed'; build: string } | { type: 'open'; url: string } | { type: 'outdated' }

/**
 * Reloads a page that came from an outdated cache. It is inline, because that page's scripts may be gone.
 * `WindowClient.navigate` can have no effect while the page is still loading.
 */
export const reloadScript = `if(navigator.serviceWorker)navigator.serviceWorker.onmessage=function(e){if(e.data.type==='outdated')location.reload()}`
