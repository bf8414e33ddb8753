import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { voucherPagePath } from '@holdfast/api/contract/device-voucher'
import { type BuildFiles, chatPath } from './routing.ts'

/** In download order. A sign-out without a connection leads to the sign-in page, so the chat is not cached without it. */
const pages = ['/login', chatPath, voucherPagePath]
const hashedFolder = '/_next/static/'
/** How pages, scripts and style sheets name a chunk or font. */
const reference = /\b(?:chunks\/[\w.~-]+\.(?:js|css)|media\/[\w.~-]+\.(?:woff2|json))\b/g
/** All catalogues are cached, so that the language can be changed without a connection. */
const alwaysCached = /^\/(locales\/.+\.js$|icons\/|icon\.svg$|timer-worker\.js$|manifest\.webmanifest$)/
const neverCached = /^\/(_next\/|manual\/|locales\/|sw\.js$)|\.(html|txt)$/

/** Lists the files of a Next export that the service worker caches, following lazy imports from the chat's page. */
export function listBuildFiles(folder: string, build: string): BuildFiles {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !/\.(br|gz)$/.test(entry.name))
    .map((entry) => `/${relative(folder, join(entry.parentPath, entry.name))}`)
    .sort()
  const present = new Set(paths)
  const reached = new Set(pages.map((page) => `${page}.html`))
  // Iterating a Set also visits the members added meanwhile.
  for (const path of reached) {
    if (!/\.(html|js|css)$/.test(path)) continue
    for (const [name] of readFileSync(join(folder, path), 'utf8').matchAll(reference))
      if (present.has(hashedFolder + name)) reached.add(hashedFolder + name)
  }
  return {
    build,
    pages,
    assets: paths.filter((path) =>
      path.startsWith(hashedFolder) ? reached.has(path) : alwaysCached.test(path),
    ),
    optional: paths.filter((path) => !alwaysCached.test(path) && !neverCached.test(path)),
  }
}
