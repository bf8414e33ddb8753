/**
 * Files of messages, by tus 1.0.0 and by ranges, in parts that each fit into one request: a connection that breaks costs one of them. What a
 * node does not know, because another one had begun it, begins again there.
 */
import { backoffCeilingMs } from '../client/backoff.ts'
import { isErrorCode, passes } from '../client/errors.ts'
import { cleanFile } from '../client/images/clean.ts'
import { blobSource } from '../client/images/format.ts'
import { sleep } from '../client/sleep.ts'
import { FileChangedError, ProxyLimitError, smallerPart } from '../client/upload-errors.ts'
import { clientLimits } from '../contract/client-limits.ts'
import { HoldfastError } from '../contract/errors.ts'
import type { DownloadOptions, UploadOptions } from './api.ts'
import type { Fetch } from './credentials.ts'

const partBytes = 4 * 1024 * 1024
/** Requests that fail one after the other, and the longest wait between two of them. */
const tries = 10
const longestWaitMs = 8000
/** How long a node may take to remove an upload that has failed. */
const cancelMs = 3000
const uploadsPath = '/files/uploads'
const contentType = 'application/offset+octet-stream'
/** Status for a range that the file does not have. */
const rangeRefused = 416

/** The node that the program is connected to now, and what lets the program in there. */
export interface FileAccess {
  fetch: Fetch
  node: () => string
  token: () => string | undefined
}

interface Question {
  method?: string
  headers?: Record<string, string>
  body?: Blob
  signal?: AbortSignal | undefined
}

async function withoutMetadata(original: Blob, name: string): Promise<Blob> {
  const result = await cleanFile(blobSource(original)).catch((cause) => {
    throw new FileChangedError(name, { cause })
  })
  if (result.kind === 'uncleanable')
    throw new HoldfastError(
      'bad-request',
      `The metadata of ${name} cannot be removed, and may show where and when it was made, and by whom. To upload the file with its metadata, set keepMetadata.`,
    )
  return result.kind === 'cleaned' ? new Blob([result.content]) : original
}

/** @returns the file's id */
export async function uploadFile(
  access: FileAccess,
  original: Blob,
  { name, type = 'application/octet-stream', keepMetadata, onProgress, signal }: UploadOptions,
): Promise<string> {
  const content = keepMetadata ? original : await withoutMetadata(original, name)
  const { size } = content
  const metadata = `filename ${base64(name)},filetype ${base64(type)}`
  const announcement = { 'upload-length': String(size), 'upload-metadata': metadata }
  let requestBytes = partBytes
  let path: string | null = null
  let at = 0
  /** Whether the node has surely as much as is known here. */
  let isSure = true
  const step = async (): Promise<boolean> => {
    if (path === null) {
      const isWhole = size <= Math.min(clientLimits.wholeFileBytes, requestBytes)
      const headers = { ...announcement, ...(isWhole && { 'content-type': contentType }) }
      const body = isWhole ? { body: content } : {}
      const answer = await ask(access, uploadsPath, { method: 'POST', headers, signal, ...body })
      path = new URL(answer.headers.get('location') ?? '', access.node()).pathname
      at = isWhole ? size : 0
      return isWhole
    }
    if (!isSure) at = offsetIn(await ask(access, path, { method: 'HEAD', signal }))
    isSure = false
    const headers = { 'content-type': contentType, 'upload-offset': String(at) }
    const body = content.slice(at, at + requestBytes)
    at = offsetIn(await ask(access, path, { method: 'PATCH', headers, body, signal }))
    isSure = true
    return at === size
  }
  try {
    for (let isDone = false; !isDone; onProgress?.(at, size))
      isDone = await again(step, signal, (error) => {
        if (error instanceof ProxyLimitError) {
          const smaller = smallerPart(Math.min(requestBytes, size))
          requestBytes = smaller ?? requestBytes
          return smaller !== null
        }
        if (path === null || !(error instanceof HoldfastError)) return false
        if (error.code === 'not-found') path = null
        return error.code === 'not-found' || error.code === 'conflict'
      })
  } catch (error) {
    // Nobody can go on with it, and it would count for a day among the few that a person may have.
    if (path !== null)
      await ask(access, path, { method: 'DELETE', signal: AbortSignal.timeout(cancelMs) }).catch(() => {})
    throw error
  }
  return (path ?? '').split('/').at(-1) ?? ''
}

export async function* downloadFile(
  access: FileAccess,
  id: string,
  { from = 0, signal }: DownloadOptions,
): AsyncGenerator<Uint8Array, void, void> {
  for (let at = from, size = Number.POSITIVE_INFINITY; at < size;) {
    const headers = { range: `bytes=${at}-${at + partBytes - 1}` }
    const part = await again(async () => {
      const answer = await ask(access, `/files/${encodeURIComponent(id)}`, { headers, signal })
      size = Number(answer.headers.get('content-range')?.split('/')[1])
      return answer.status === rangeRefused ? null : new Uint8Array(await answer.arrayBuffer())
    }, signal)
    if (part === null) return
    at += part.length
    yield part
  }
}

const offsetIn = ({ headers }: Response) => Number(headers.get('upload-offset'))

/** Does it until it is done, or is refused for good. @param isTried whether a refusal is none for this caller */
async function again<T>(
  work: () => Promise<T>,
  signal: AbortSignal | undefined,
  isTried: (error: unknown) => boolean = () => false,
): Promise<T> {
  for (let failures = 1; ; failures += 1)
    try {
      return await work()
    } catch (error) {
      // As `fetch` says that there was no answer.
      const isWorthIt = error instanceof TypeError || passes(error) || isTried(error)
      if (signal?.aborted || failures === tries || !isWorthIt) throw error
      await sleep(backoffCeilingMs({ baseMs: 100, maxMs: longestWaitMs }, failures))
    }
}

async function ask(
  { fetch, node, token }: FileAccess,
  path: string,
  { headers, body, signal, ...question }: Question,
): Promise<Response> {
  const shown = token()
  const bytes = await body?.arrayBuffer().catch((cause: unknown) => {
    throw new FileChangedError(undefined, { cause })
  })
  const answer = await fetch(`${node()}${path}`, {
    ...question,
    headers: {
      'tus-resumable': '1.0.0',
      ...(shown !== undefined && { authorization: `Bearer ${shown}` }),
      ...headers,
    },
    ...(bytes !== undefined && { body: bytes }),
    ...(signal !== undefined && { signal }),
  })
  if (answer.ok || answer.status === rangeRefused) return answer
  const code = answer.headers.get('holdfast-error')
  const text = (await answer.text()).trim()
  if (answer.status === 413 && !isErrorCode(code)) throw new ProxyLimitError()
  throw new HoldfastError(
    isErrorCode(code) ? code : 'internal',
    text || `The node returned HTTP ${answer.status}.`,
  )
}

/** Of a text in UTF-8. */
const base64 = (text: string): string => btoa(String.fromCharCode(...new TextEncoder().encode(text)))
