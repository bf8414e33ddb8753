import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { ServerResponse } from 'node:http'
import { extname, join } from 'node:path'
import { answer } from '../server/answers.ts'
import { matchesEtag } from './static-ui.ts'

export const sdkPrefix = '/sdk/'

/** Where the built SDK is: beside the bundle, and for the sources in the same place. */
const folder = ['../sdk', '../../../dist/sdk']
  .map((path) => join(import.meta.dirname, path))
  .find((path) => existsSync(join(path, 'index.html')))

const types: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.tgz': 'application/gzip',
}

/** Answers with a file for those who write programs. It is the same for everybody, so pages from elsewhere may load it too. */
export async function serveSdk(response: ServerResponse, path: string): Promise<void> {
  const name = path.slice(sdkPrefix.length) || 'index.html'
  const isName = /^[A-Za-z0-9][\w.-]*$/.test(name)
  const body = folder && isName ? await readFile(join(folder, name)).catch(() => null) : null
  if (body === null) {
    const text = folder ? 'File not found. See /sdk/ for a list.\n' : 'The SDK has not been built.\n'
    return answer(response, { status: 404, body: text })
  }
  response.setHeader('Access-Control-Allow-Origin', '*')
  response.setHeader('Cross-Origin-Resource-Policy', 'cross-origin')
  // An update changes the files without a version in their names, so caches must revalidate.
  const etag = `"${createHash('sha256').update(body).digest('base64url')}"`
  response.setHeader('Cache-Control', 'no-cache')
  response.setHeader('ETag', etag)
  if (matchesEtag(response.req.headers['if-none-match'], etag)) return void response.writeHead(304).end()
  answer(response, { type: types[extname(name)] ?? 'text/plain; charset=utf-8', body })
}
