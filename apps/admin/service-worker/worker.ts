/**
 * Opens the chat without a connection, and handles clicks on notifications.
 *
 * 1. A worker belongs to one build and has one cache. Any other build, newer or older, changes this script, so the
 *    browser installs it. It deletes the other caches and takes over.
 * 2. The chat's page comes from the cache, and is loaded again if the node's copy turns out to differ. Other pages, and reloads,
 *    come from the network; the cache answers only if the node does not respond within `networkTimeoutMs`.
 * 3. A page of another build deletes the cache, so the previous UI is gone even if its successor fails to install.
 * 4. The browser can delay the takeover while pages use the previous worker. That one then answers from the new cache.
 */
import {
  type BuildFiles,
  chatPath,
  notificationTarget,
  pageKey,
  strategyOf,
  type WorkerMessage,
} from './routing.ts'

declare const self: ServiceWorkerGlobalScope
/** Defined by build.ts. */
declare const buildFiles: BuildFiles

const files = buildFiles
const cachePrefix = 'holdfast-ui-'
const cacheName = cachePrefix + files.build
const networkTimeoutMs = 3_000
/** Leaves connections free for the page. */
const parallelDownloads = 3
/** The statuses with which a proxy reports that the node is down. */
const gatewayErrors = [502, 503, 504]

const cached = (key: string) => caches.match(key, { ignoreVary: true }).catch(() => undefined)
const isOfThisBuild = async (page: Response) => (await page.text()).includes(files.build)
const tell = (client: Client, message: WorkerMessage) => client.postMessage(message)

async function download(cache: Cache, path: string): Promise<void> {
  if ((await cache.match(path, { ignoreVary: true })) !== undefined) return
  const response = await fetch(path)
  if (!response.ok) throw new Error(`${path} returned ${response.status}.`)
  if (files.pages.includes(path) && !(await isOfThisBuild(response.clone())))
    throw new Error(`${path} belongs to another build.`)
  await cache.put(path, response)
}

/** Downloads the missing files. Pages come last, so that a cached page always has its assets. */
async function precache(): Promise<void> {
  try {
    const cache = await caches.open(cacheName)
    const queue = [...files.assets]
    const drain = async () => {
      for (let path = queue.pop(); path !== undefined; path = queue.pop()) await download(cache, path)
    }
    await Promise.all(Array.from({ length: parallelDownloads }, drain))
    for (const path of files.pages) await download(cache, path)
  } catch (error) {
    // Notifications need the worker even without a cache. The next page load continues the download.
    console.warn('The chat could not be cached for offline use.', error)
  }
}

async function install(): Promise<void> {
  for (const name of await caches.keys().catch(() => []))
    if (name.startsWith(cachePrefix) && name !== cacheName) await caches.delete(name)
  await precache()
  for (const client of await self.clients.matchAll({ includeUncontrolled: true }))
    tell(client, { type: 'installed', build: files.build })
  await self.skipWaiting()
}

/** The node's response, or the fallback if there is one and the node is down or slow. */
async function networkFirst(
  network: Promise<Response>,
  fallback: () => Promise<Response | undefined>,
): Promise<Response> {
  const timeout = new Promise<null>((resolve) => setTimeout(resolve, networkTimeoutMs, null))
  const response = await Promise.race([network.catch(() => null), timeout])
  if (response !== null && !gatewayErrors.includes(response.status)) return response
  return (await fallback()) ?? network
}

function fetchPage(event: ExtendableEvent, request: Request): Promise<Response> {
  const network = fetch(request)
  const checkBuild = async (response: Response) => {
    if (!response.ok) return
    const copy = response.clone()
    const key = pageKey(new URL(request.url).pathname)
    if (!(await isOfThisBuild(response.clone()))) await caches.delete(cacheName)
    // The page's content security policy names the cluster's members, which change within a build.
    // Only a page in this build's own cache has its assets there.
    else if (await caches.match(key, { cacheName, ignoreVary: true }))
      await (await caches.open(cacheName)).put(key, copy)
  }
  event.waitUntil(network.then(checkBuild).catch(() => {}))
  return network
}

/** Set for the navigation that replaces an outdated page, which must not loop. */
let isReplacing = false

async function openChat(event: FetchEvent): Promise<Response> {
  const page = isReplacing || event.request.cache !== 'default' ? undefined : await cached(chatPath)
  isReplacing = false
  const network = fetchPage(event, event.request)
  if (page === undefined) return networkFirst(network, () => cached(chatPath))
  const policyOf = ({ headers }: Response) => headers.get('content-security-policy')
  const shown = page.clone()
  const replaceIfOutdated = async (current: Response) => {
    if (!current.ok) return
    if (policyOf(current) === policyOf(shown) && (await current.text()) === (await shown.text())) return
    const client = await self.clients.get(event.resultingClientId)
    if (client === undefined) return
    isReplacing = true
    tell(client, { type: 'outdated' })
  }
  event.waitUntil(network.then(replaceIfOutdated).catch(() => {}))
  return page
}

function fetchAsset(event: FetchEvent, path: string): Promise<Response> {
  const network = fetch(event.request)
  const store = async (response: Response) => {
    if (response.status !== 200 || !files.optional.includes(path)) return
    const copy = response.clone()
    await (await caches.open(cacheName)).put(path, copy)
  }
  event.waitUntil(network.then(store).catch(() => {}))
  return network
}

async function redirectToChat(): Promise<Response | undefined> {
  return (await cached(chatPath)) && Response.redirect(chatPath)
}

function respond(event: FetchEvent): Promise<Response> | null {
  const { pathname } = new URL(event.request.url)
  switch (strategyOf(event.request, { origin: self.location.origin, files })) {
    case 'page':
      if (pageKey(pathname) === chatPath) return openChat(event)
      return networkFirst(fetchPage(event, event.request), () => cached(pageKey(pathname)))
    case 'start-page':
      return networkFirst(fetchPage(event, event.request), redirectToChat)
    case 'cache-first':
      return cached(pathname).then((response) => response ?? fetch(event.request))
    case 'network-first':
      return networkFirst(fetchAsset(event, pathname), () => cached(pathname))
    case 'bypass':
      return null
  }
}

/** Prefers a window that shows the chat. The page navigates itself, which keeps its connection and its unsaved input. */
async function openWindow(url: string): Promise<void> {
  const windows = await self.clients.matchAll({ type: 'window', includeUncontrolled: true })
  const pathOf = (client: Client) => pageKey(new URL(client.url).pathname)
  const chat = windows.find((client) => pathOf(client) === chatPath)
  const client =
    chat ?? windows.find((each) => each.frameType !== 'nested' && !pathOf(each).startsWith('/manual'))
  if (client === undefined) {
    await self.clients.openWindow(url)
    return
  }
  tell(client, { type: 'open', url })
  await client.focus()
}

self.addEventListener('install', (event) => event.waitUntil(install()))
self.addEventListener('activate', (event) => event.waitUntil(self.clients.claim()))
self.addEventListener('message', (event) => {
  if (event.data === 'precache') event.waitUntil(precache())
  if (event.data === 'refresh-pages')
    for (const path of files.pages) void fetchPage(event, new Request(path, { cache: 'reload' }))
})
self.addEventListener('fetch', (event) => {
  const response = respond(event)
  if (response !== null) event.respondWith(response)
})
self.addEventListener('notificationclick', (event) => {
  event.notification.close()
  event.waitUntil(openWindow(notificationTarget(event.notification.data, self.location.origin)))
})
