import { type FileHandle, open } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import { decodePath } from '../request.ts'
import { answer, methodAllowed } from '../server/answers.ts'
import { setSubresourceHeaders } from '../server/headers.ts'
import { failoverFramePolicy, withFailoverTargets } from './csp.ts'
import { type Encoding, encodings, manualPrefix, type UiFile, type UiFiles } from './ui-files.ts'

const notBuilt = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Holdfast</title></head>
<body><h1>This node is running, but its admin UI has not been built</h1>
<p>Run <code>npm start</code> in the repository: it builds the UI and starts the node.</p>
<p>The API, the terminal and connected clients work without the admin UI.</p></body></html>
`

const manualRetrySeconds = 5
const manualNotBuilt = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Holdfast manual</title></head>
<body><h1>The manual is not built yet</h1>
<p><code>npm start</code> builds it in about a minute after the node has started. Reload this page then.</p>
<p>If the manual does not appear, run <code>npm run build</code> in the repository.</p></body></html>
`

const subresourceTypes = /^(text\/(javascript|css);|font\/)/

/** Answers with a file of the admin UI; `path` is the request's path, still percent-encoded. */
export async function serveUi(
  files: UiFiles | null,
  request: IncomingMessage,
  response: ServerResponse,
  path: string,
  failoverTargets: () => string[],
): Promise<void> {
  if (!methodAllowed(request, response, ['GET'])) return
  if (path === '/failover-frame') return sendFailoverFrame(response, failoverTargets())
  if (files === null) {
    const body = path === '/' ? notBuilt : 'Not found.\n'
    const type = path === '/' ? 'text/html; charset=utf-8' : undefined
    answer(response, { status: path === '/' ? 503 : 404, body, ...(type && { type }) })
    return
  }
  const file = await files.get(decodePath(path))?.()
  if (file === null) return answerRebuilt(response)
  if (file) return sendFile(forCluster(file, failoverTargets), request, response, 200)
  if (`${path}/`.startsWith(manualPrefix) && files.get(manualPrefix) === undefined) {
    response.setHeader('Retry-After', manualRetrySeconds)
    return answer(response, { status: 503, type: 'text/html; charset=utf-8', body: manualNotBuilt })
  }
  const page = (request.headers.accept ?? '').includes('text/html')
    ? await files.get('/404.html')?.()
    : undefined
  if (page) return sendFile(page, request, response, 404)
  answer(response, { status: 404, body: 'Not found.\n' })
}

function sendFailoverFrame(response: ServerResponse, targets: string[]): void {
  response.setHeader('Content-Security-Policy', withFailoverTargets(failoverFramePolicy, targets))
  // `MemberOrigins.targets` admits no character of markup.
  answer(response, {
    status: 200,
    type: 'text/html; charset=utf-8',
    body: `<!doctype html>${targets.join(' ')}`,
  })
}

const forCluster = (file: UiFile, targets: () => string[]): UiFile =>
  file.policy !== null && file.contentType.startsWith('text/html')
    ? { ...file, policy: withFailoverTargets(file.policy, targets()) }
    : file

async function sendFile(
  file: UiFile,
  request: IncomingMessage,
  response: ServerResponse,
  status: number,
): Promise<void> {
  const encoding = chooseEncoding(file, request.headers['accept-encoding'] ?? '')
  const etag = `"${file.etag}${encoding ? `-${encoding}` : ''}"`
  response.setHeader('Cache-Control', file.cacheControl)
  response.setHeader('ETag', etag)
  if (file.policy) response.setHeader('Content-Security-Policy', file.policy)
  else if (subresourceTypes.test(file.contentType)) setSubresourceHeaders(response)
  if (Object.keys(file.compressed).length > 0) response.setHeader('Vary', 'Accept-Encoding')
  if (status === 200 && matchesEtag(request.headers['if-none-match'], etag)) {
    response.statusCode = 304
    response.end()
    return
  }
  if (encoding) response.setHeader('Content-Encoding', encoding)
  const { path, body } = (encoding && file.compressed[encoding]) || file.plain
  if (body) answer(response, { status, type: file.contentType, body })
  else await sendFromDisk(path, file, request, response, status)
}

async function sendFromDisk(
  path: string,
  file: UiFile,
  request: IncomingMessage,
  response: ServerResponse,
  status: number,
): Promise<void> {
  let handle: FileHandle
  try {
    handle = await open(path)
  } catch {
    return answerRebuilt(response)
  }
  await using _ = handle
  const { size } = await handle.stat()
  response.statusCode = status
  response.setHeader('Content-Type', file.contentType)
  response.setHeader('Content-Length', size)
  if (request.method === 'HEAD') {
    response.end()
    return
  }
  try {
    // The end is named so that a file that grows meanwhile does not run over its announced length.
    if (size === 0) response.end()
    else await pipeline(handle.createReadStream({ autoClose: false, end: size - 1 }), response)
  } catch {
    // The client went away, or the file shrank; either way this connection carries no whole answer.
    response.destroy()
  }
}

function answerRebuilt(response: ServerResponse): void {
  for (const name of ['Content-Encoding', 'ETag']) response.removeHeader(name)
  response.setHeader('Cache-Control', 'no-store')
  answer(response, {
    status: 404,
    body: 'This file no longer exists: the admin UI was rebuilt. Restart the node.\n',
  })
}

function chooseEncoding(file: UiFile, header: string): Encoding | null {
  const accepted = header
    .split(',')
    .map((part) =>
      part
        .trim()
        .toLowerCase()
        .split(/\s*;\s*/),
    )
    .filter(([, quality]) => quality === undefined || !/^q=0(\.0*)?$/.test(quality))
    .map(([name]) => name)
  return encodings.find(([name]) => file.compressed[name] && accepted.includes(name))?.[0] ?? null
}

export function matchesEtag(header: string | undefined, etag: string): boolean {
  if (header === undefined) return false
  return header.split(',').some((part) => {
    const candidate = part.trim()
    return candidate === '*' || candidate === etag || candidate === `W/${etag}`
  })
}
