/**
 * Uploads files with tus 1.0.0 (docs/reference/client-protocol.md, Files), in browsers and in Node. After a broken connection, the
 * upload resumes where it stopped. If the node stays unreachable, the upload fails over to the next node and restarts there. The
 * content is sent in one request, unless a proxy rejects its size.
 */
import {
  DefaultHttpStack,
  type DetailedError,
  type HttpRequest,
  type HttpResponse,
  type HttpStack,
  Upload,
} from 'tus-js-client'
import { HoldfastError, isTransient } from '../contract/errors.ts'
import { limits } from '../contract/limits.ts'
import { setupCodeHeader } from '../contract/upload-receiver.ts'
import type { UploadPurpose } from '../contract/uploads.ts'
import type { DeviceKey } from './device-key.ts'
import { ConnectionStoppedError, isErrorCode, passes, UnreachableError } from './errors.ts'
import { NodeList } from './node-list.ts'
import { FileChangedError, ProxyLimitError, smallerPart } from './upload-errors.ts'

export interface UploadOptions {
  /** The nodes' URLs in order of preference, or a list that is shared with a `Client`. */
  urls: readonly string[] | NodeList
  /** The session token. Without one, the browser's session cookie is used. */
  token?: string
  deviceKey?: DeviceKey
  /** What the file is for, if it is not an attachment. */
  purpose?: UploadPurpose
  /** The ID of an upload that a procedure has created, and that every node continues. It is kept when `signal` aborts. */
  uploadId?: string
  /** Replaces the session for the purpose `restore`. */
  setupCode?: string
  /** An attachment needs it. */
  name?: string
  /** An attachment's media type, such as `image/jpeg`. */
  type?: string
  /** The file id of a thumbnail that was uploaded earlier. */
  preview?: string
  /** The size in bytes. Required if it cannot be determined from the content, as with a stream. */
  size?: number
  /** Reports progress and the receiving node. `sent` returns to 0 when the upload restarts on another node. */
  onProgress?: (sent: number, total: number, node: string) => void
  /** Called when the upload is interrupted, with the node's reason if it gave one. `onProgress` is called when it resumes. */
  onBreak?: (reason?: string, refusal?: HoldfastError) => void
  /** Aborts the upload and deletes the partial file on the node. With the abort reason `paused`, the file is kept for resuming. */
  signal?: AbortSignal
  /** The URL of an earlier upload of the same content, to resume it. */
  begun?: string | undefined
  /** Called with the upload's URL as soon as the node has assigned it. */
  onBegun?: (address: string) => void
  /** The HTTP implementation. In Node, the one in client/node-files.ts trusts the facility's CA. */
  httpStack?: HttpStack
}

/** A browser's file, bytes, or in Node a file stream. */
export type Content = ConstructorParameters<typeof Upload>[0]

/** The delays between retries on one node. Any progress resets the sequence. */
const retryDelaysMs = [0, 500, 1000, 2000, 4000, 8000]
/** The upload fails after this many consecutive attempts on nodes without any further progress. */
const attempts = 4
/** After this long without activity, the client sends the node a health check. */
const silenceMs = 20_000
/** Replaces `silenceMs` once the node has the whole file, because it may inspect the file before it responds. */
const checkMs = 5 * 60_000
/** A node that does not answer the health check within this time counts as unreachable. */
const answerMs = 5_000
/** The limit on consecutive health checks. Kernels buffer megabytes at once, which can take 15 minutes to drain at 64 kbit/s. */
const mostQuestions = 60

/**
 * @returns the file's id, to be passed to `send`
 * @throws HoldfastError with the node's code, FileChangedError, ProxyLimitError, UnreachableError if no node accepted the file, or the
 *   signal's reason if the upload was aborted
 */
export async function upload(content: Content, options: UploadOptions): Promise<string> {
  const nodes = NodeList.of(options.urls)
  // A file's size is fixed here, because a browser may look it up again.
  const sized = content instanceof Blob ? { size: content.size, ...options } : options
  // The upload URLs are remembered, so that a retry on the same node resumes its partial upload.
  const begun = new Set(options.begun === undefined ? [] : [options.begun])
  const onBegun = (address: string) => {
    begun.add(address)
    options.onBegun?.(address)
  }
  let furthest = 0
  let failures = 0
  let partBytes = Number.POSITIVE_INFINITY
  const onProgress = (sent: number, total: number, node: string) => {
    if (sent > furthest) {
      furthest = sent
      failures = 0
    }
    options.onProgress?.(sent, total, node)
  }
  for (;;) {
    const node = nodes.best
    try {
      const known =
        options.uploadId === undefined
          ? [...begun].findLast((address) => address.startsWith(`${node}/`))
          : `${endpointAt(node, options)}/${options.uploadId}`
      const id = await uploadTo(node, content, { ...sized, begun: known, onBegun, onProgress }, partBytes)
      nodes.answered(node)
      return id
    } catch (error) {
      if (error instanceof ProxyLimitError) {
        const smaller = smallerPart(Math.min(partBytes, bytesOf(content, options.size)))
        if (smaller === null) throw error
        partBytes = smaller
        continue
      }
      failures += 1
      if (!passes(error) || failures === attempts || options.signal?.aborted) throw error
      const refusal = error instanceof HoldfastError ? error : undefined
      options.onBreak?.(refusal?.message, refusal)
      nodes.failed(node)
    }
  }
}

const endpointAt = (node: string, { purpose }: UploadOptions): string =>
  `${node}/files/uploads${purpose === undefined ? '' : `/${purpose}`}`

const bytesOf = (content: Content, size?: number): number => {
  if (size !== undefined) return size
  if (content instanceof Blob) return content.size
  return ArrayBuffer.isView(content) ? content.byteLength : Number.POSITIVE_INFINITY
}

/** A browser sends a file that shrank as a short body or fails with a network error, so its last byte is read first. */
async function demandUnchanged(content: Content, size = 0): Promise<void> {
  if (!(content instanceof Blob) || size === 0) return
  const last = await content
    .slice(size - 1, size)
    .arrayBuffer()
    .catch(() => null)
  if (last?.byteLength !== 1) throw new FileChangedError()
}

/**
 * An inactivity watchdog. When the timeout last passed to `heard` expires, it calls `ask`, and `onSilence` unless that resolves in
 * time.
 */
class Silence {
  readonly #ask: () => Promise<unknown>
  readonly #onSilence: () => void
  #timer: ReturnType<typeof setTimeout> | undefined
  #isOver = false

  constructor(ask: () => Promise<unknown>, onSilence: () => void) {
    this.#ask = ask
    this.#onSilence = onSilence
  }

  heard(patienceMs: number, questions = 0): void {
    clearTimeout(this.#timer)
    if (this.#isOver) return
    this.#timer = setTimeout(() => {
      const late = setTimeout(this.#onSilence, answerMs)
      this.#timer = late
      const answered = () => this.#timer === late && this.heard(silenceMs, questions + 1)
      if (questions < mostQuestions) this.#ask().then(answered, () => {})
    }, patienceMs)
  }

  end(): void {
    this.#isOver = true
    clearTimeout(this.#timer)
  }
}

function uploadTo(
  node: string,
  content: Content,
  options: UploadOptions,
  partBytes: number,
): Promise<string> {
  const { token, deviceKey, name, type, preview, size, signal, begun, httpStack } = options
  const { onProgress, onBreak, onBegun, uploadId, setupCode } = options
  const requests = httpStack ?? new DefaultHttpStack({})
  const sign = async (request: HttpRequest) => {
    if (token !== undefined) request.setHeader('Authorization', `${deviceKey ? 'DPoP' : 'Bearer'} ${token}`)
    if (setupCode !== undefined) request.setHeader(setupCodeHeader, encodeURIComponent(setupCode))
    if (deviceKey === undefined) return
    const { origin, pathname } = new URL(request.getURL())
    const proof = {
      htm: request.getMethod(),
      htu: `${origin}${pathname}`,
      ...(token === undefined ? {} : { token }),
    }
    request.setHeader('DPoP', await deviceKey.proof(proof))
  }
  /** Checks with an empty PATCH that the node has accepted a fully transferred file. @throws HoldfastError if it rejected the file */
  const demandTaken = async (address: string, size: string) => {
    const question = requests.createRequest('PATCH', address)
    question.setHeader('Tus-Resumable', '1.0.0')
    question.setHeader('Upload-Offset', size)
    question.setHeader('Content-Type', 'application/offset+octet-stream')
    await sign(question)
    const answer = await question.send(null)
    if (answer.getStatus() !== 204) throw refusalIn(answer) ?? new Error(`status ${answer.getStatus()}`)
  }
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const isThere = async () => {
    await demandUnchanged(content, options.size).catch(discard)
    const answer = await requests.createRequest('GET', `${node}/healthz`).send(null)
    if (answer.getStatus() !== 200) throw new Error(`status ${answer.getStatus()}`)
  }
  const silence = new Silence(isThere, () => {
    void running.abort()
    reject(new UnreachableError(`${node} is not responding.`))
  })
  const end = () => {
    // A paused upload is kept only if the caller knows its URL, and so can resume it.
    const isKept = uploadId !== undefined || (signal?.reason === 'paused' && running.url === known)
    void running.abort(!isKept).catch(() => {})
  }
  /** Deletes the partial upload, which is useless once the source has changed. */
  const discard = (cause: unknown) => {
    void running.abort(true).catch(() => {})
    reject(new FileChangedError(name, { cause }))
  }
  let known = begun
  // An interrupted creation request cannot be resumed, so only small files are sent with it. Larger ones follow in a second request.
  const isWhole = bytesOf(content, size) <= Math.min(limits.wholeFileBytes, partBytes)
  const running = new Upload(content, {
    endpoint: endpointAt(node, options),
    metadata: { filename: name ?? '', filetype: type ?? '', ...(preview === undefined ? {} : { preview }) },
    retryDelays: retryDelaysMs,
    chunkSize: partBytes,
    // Only this page or process tracks the upload; nothing about it is written to the browser's storage.
    storeFingerprintForResuming: false,
    ...(size === undefined ? {} : { uploadSize: size }),
    ...(begun === undefined ? {} : { uploadUrl: begun }),
    onUploadUrlAvailable: () => {
      if (signal?.aborted) return end()
      if (running.url === null) return
      known = running.url
      onBegun?.(known)
    },
    ...(httpStack === undefined ? {} : { httpStack }),
    uploadDataDuringCreation: isWhole,
    onBeforeRequest: async (request) => {
      silence.heard(silenceMs)
      if (request.getMethod() !== 'DELETE') await demandUnchanged(content, size)
      return sign(request)
    },
    // The library starts a new upload after any error response to HEAD, and treats a fully transferred upload as accepted. So this hook
    // throws on a transient error, and asks the node whether it accepted a complete file. What it throws goes to `onShouldRetry`.
    onAfterResponse: async (request, response) => {
      if (request.getMethod() !== 'HEAD') return
      const refusal = refusalIn(response)
      if (refusal !== null && isTransient(refusal.code)) throw refusal
      const length = response.getHeader('Upload-Length')
      // The upload was begun with other content, such as an image that another release cleaned. Resuming would splice the two.
      if (length && size !== undefined && Number(length) !== size) throw new FileChangedError()
      if (!length || response.getHeader('Upload-Offset') !== length) return
      silence.heard(checkMs)
      await demandTaken(request.getURL(), length)
    },
    onShouldRetry: (error) => {
      const refusal = refusalOf(error)
      // After a broken connection the node may still be writing the earlier request, and responds with `conflict`.
      const isOverlap = refusal?.code === 'conflict' && error.originalRequest.getMethod() !== 'POST'
      const isTried = refusal === null || isTransient(refusal.code) || isOverlap
      const cause = refusal === null || refusal.code === 'conflict' ? undefined : refusal
      if (isTried) onBreak?.(cause?.message, cause)
      return isTried
    },
    onProgress: (sent, total) => {
      silence.heard(sent < total ? silenceMs : checkMs)
      onProgress?.(sent, total, node)
    },
    onSuccess: () => resolve(running.url?.split('/').at(-1) ?? ''),
    onError: (error) => {
      const refusal = 'originalRequest' in error ? refusalOf(error) : null
      if (refusal instanceof FileChangedError) return discard(refusal.cause)
      // The rest of the rejected body would compete with the smaller parts.
      if (refusal instanceof ProxyLimitError) void running.abort()
      reject(
        refusal ?? new UnreachableError(`The upload to ${node} failed: ${error.message}`, { cause: error }),
      )
    },
  })
  const stop = () => {
    // An upload that the node is still creating can be deleted only once its URL is known (`onUploadUrlAvailable`).
    if (running.url !== null || isWhole) end()
    reject(signal?.reason ?? new ConnectionStoppedError('bad-request', 'The upload was cancelled.'))
  }
  if (signal?.aborted) stop()
  else running.start()
  signal?.addEventListener('abort', stop, { once: true })
  return promise.finally(() => silence.end())
}

/** The error with which the upload was rejected. Null if the failure is not a rejection, such as a network error. */
function refusalOf({ originalResponse, causingError }: DetailedError): HoldfastError | null {
  if (causingError instanceof HoldfastError) return causingError
  // The library has no error code for a source that is shorter than `size`. A browser's network error is an event, not an Error.
  if (causingError instanceof Error && causingError.message.includes('the source is done after'))
    return new FileChangedError(undefined, { cause: causingError })
  return originalResponse ? refusalIn(originalResponse) : null
}

function refusalIn(response: HttpResponse): HoldfastError | null {
  const code = response.getHeader('Holdfast-Error')
  if (!isErrorCode(code)) return response.getStatus() === 413 ? new ProxyLimitError() : null
  const text = response.getHeader('Holdfast-Error-Text')
  if (text) return new HoldfastError(code, JSON.parse(decodeURIComponent(text)))
  // A response to HEAD has no body.
  return new HoldfastError(code, response.getBody()?.trim() || 'The node cannot continue this upload now.')
}
