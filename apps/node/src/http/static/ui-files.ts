import { createHash } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { extname, resolve } from 'node:path'
import { httpBounds } from '../limits/bounds.ts'
import { pagePolicy, serviceWorkerPolicy } from './csp.ts'

/** Encodings in order of preference, with the ending of a file that was compressed at build time. */
export const encodings = [
  ['br', '.br'],
  ['gzip', '.gz'],
] as const
export type Encoding = (typeof encodings)[number][0]

/** What is sent: the file itself or a compressed copy of it. */
export interface UiBytes {
  /** Absolute path on disk. */
  path: string
  /** Of a page: its policy holds hashes of exactly these bytes. Other files stay on disk. */
  body: Buffer | null
}

export interface UiFile {
  plain: UiBytes
  compressed: Partial<Record<Encoding, UiBytes>>
  contentType: string
  cacheControl: string
  etag: string
  /** Content-Security-Policy of a page or the service worker; null for everything else. */
  policy: string | null
}

/** Reads a file's headers on its first request; null if the file no longer exists. */
type UiFileLoader = () => Promise<UiFile | null>

/** Every file of the admin UI by the URL paths that lead to it. */
export type UiFiles = Pick<ReadonlyMap<string, UiFileLoader>, 'get'>

const contentTypes: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.mjs': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.map': 'application/json',
  '.webmanifest': 'application/manifest+json',
  '.txt': 'text/plain; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.webp': 'image/webp',
  '.ico': 'image/x-icon',
  '.woff': 'font/woff',
  '.woff2': 'font/woff2',
}
/** Names under these paths carry a hash of their content. */
const hashedPrefixes = ['/_next/static/', '/locales/', '/manual/assets/']
/** The manual's pages are large and seldom read, so they stay on disk. */
export const manualPrefix = '/manual/'
const serviceWorkerPath = '/sw.js'
const cacheForever = 'public, max-age=31536000, immutable'
const cacheWithCheck = 'no-cache'

/**
 * Lists a Next export at start. Only what is listed is ever served, so no URL can lead out of the folder.
 * `npm start` adds the Brotli copies and then the manual to a running node, so the manual's arrival causes a second listing.
 * A rebuilt UI needs a restart of the node.
 *
 * @throws Error when the folder cannot be read or is no UI build
 */
export function listUiFiles(folder: string): UiFiles {
  let files = list(folder)
  let hasManual = files.get(manualPrefix) !== undefined
  return {
    get(url) {
      if (!hasManual && existsSync(`${folder}${manualPrefix}index.html`)) {
        hasManual = true
        files = list(folder)
      }
      return files.get(url)
    },
  }
}

function list(folder: string): UiFiles {
  const root = resolve(folder)
  const found = readdirSync(root, { recursive: true, withFileTypes: true }).filter((e) => e.isFile())
  if (found.length > httpBounds.uiFiles) {
    throw new Error(`${folder} contains ${found.length} files, too many for a build of the admin UI.`)
  }
  const paths = found.map((entry) => `${entry.parentPath}/${entry.name}`).toSorted()
  const present = new Set(paths)
  const files = new Map<string, UiFileLoader>()
  for (const path of paths) {
    const isCopy = encodings.some(([, end]) => path.endsWith(end) && present.has(path.slice(0, -end.length)))
    if (isCopy) continue
    const url = path.slice(root.length)
    const file = loaderOf(path, url, present)
    for (const alias of urlsOf(url)) {
      // `/devices` is devices.html before it is devices/index.html.
      if (alias === url || !files.has(alias)) files.set(alias, file)
    }
  }
  return files
}

function loaderOf(path: string, url: string, present: ReadonlySet<string>): UiFileLoader {
  let loaded: Promise<UiFile | null> | null = null
  return () => {
    loaded ??= loadFile(path, url, present).catch((error: NodeJS.ErrnoException) => {
      loaded = null
      if (error.code === 'ENOENT') return null
      throw error
    })
    return loaded
  }
}

async function loadFile(path: string, url: string, present: ReadonlySet<string>): Promise<UiFile> {
  const info = await stat(path)
  if (info.size > httpBounds.uiFileBytes) throw new Error(`${path} is over ${httpBounds.uiFileBytes} bytes.`)
  const isPage = url.endsWith('.html')
  const isHashed = hashedPrefixes.some((prefix) => url.startsWith(prefix))
  const isInMemory = isPage && !url.startsWith(manualPrefix)
  const content = isHashed ? null : await readFile(path)
  const scriptPolicy = url === serviceWorkerPath ? serviceWorkerPolicy : null
  const compressed: UiFile['compressed'] = {}
  for (const [encoding, end] of encodings) {
    const copy = path + end
    if (present.has(copy))
      compressed[encoding] = { path: copy, body: isInMemory ? await readFile(copy) : null }
  }
  return {
    plain: { path, body: isInMemory ? content : null },
    compressed,
    contentType: contentTypes[extname(path)] ?? 'application/octet-stream',
    cacheControl: isHashed ? cacheForever : cacheWithCheck,
    // By the content, because an installation gives all files one time. A hashed name says it already.
    etag: createHash('sha256')
      .update(content ?? url)
      .digest('base64url')
      .slice(0, 22),
    policy: isPage && content ? pagePolicy(content.toString('utf8')) : scriptPolicy,
  }
}

/** The file's own URL and, for a page, its clean ones. */
function urlsOf(url: string): string[] {
  if (!url.endsWith('.html')) return [url]
  const clean = url.slice(0, -'.html'.length)
  if (clean === '/index') return [url, '/']
  if (clean.endsWith('/index')) {
    const folder = clean.slice(0, -'/index'.length)
    return [url, `${folder}/`, folder]
  }
  return [url, clean, `${clean}/`]
}
