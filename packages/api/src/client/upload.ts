/**
 * Uploads files by tus 1.0.0 (docs/reference/client-protocol.md, Files), in browsers and in Node. A connection that breaks is taken up
 * where it stopped. A node that stays away is left, and at the next one the upload begins again. The content is one request, unless
 * a proxy rejects its size.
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
import type { DeviceKey } from './device-key.ts'
import { ConnectionStoppedError, isErrorCode, passes, UnreachableError } from './errors.ts'
import { NodeList } from './node-list.ts'
import { FileChangedError, ProxyLimitError, smallerPart } from './upload-errors.ts'

export interface UploadOptions {
  /** Addresses of nodes, the best first; or a list shared with a `Client`. */
  urls: readonly string[] | NodeList
  /** Session token; without one the browser's session cookie speaks. */
  token?: string
  deviceKey?: DeviceKey
  name: string
  /** Media type, such as `image/jpeg`. */
  type: string
  /** Id of a small picture of it, uploaded before. */
  preview?: string
  /** Bytes; needed where the content does not say them itself. */
  size?: number
  /** Called as it goes on, with the node that takes it; `sent` goes back to 0 when another node begins again. */
  onProgress?: (sent: number, total: number, node: string) => void
  /** Called when it stops for a while, with the node's reason if it gave one; `onProgress` tells when it goes on. */
  onBreak?: (reason?: string, refusal?: HoldfastError) => void
  /** Ends the upload. What the node has of it is removed, and stays with the reason `paused`, to go on later. */
  signal?: AbortSignal
  /** Address of an upload of the same content that was begun before, to go on with it. */
  begun?: string | undefined
  /** Told the address of the upload, once there is one. */
  onBegun?: (address: string) => void
  /** How requests are made; in Node the one of client/node-files.ts knows the facility's CA. */
  httpStack?: HttpStack
}

/** What the content can be: a file of a browser, bytes, or a stream of a file on the disk in Node. */
export type Content = ConstructorParameters<typeof Upload>[0]

/** Waits between tries at one node, ms; each byte that arrives begins them again. */
const retryDelaysMs = [0, 500, 1000, 2000, 4000, 8000]
/** Nodes that an upload is tried at, without a byte more at any of them, before it is given up. */
const attempts = 4
/** A node that is silent for so long is asked whether it is there, ms. */
const silenceMs = 20_000
/** The same for one that has the whole file, and may look into it first. */
const checkMs = 5 * 60_000
/** One that does not say so within this time is away, ms. */
const answerMs = 5_000
/** Questions in a row. Kernels take megabytes at once, which a line of 64 kbit/s needs a quarter of an hour for. */
const mostQuestions = 60

/**
 * @returns the file's id, to be named in `send`
 * @throws HoldfastError with the node's code, FileChangedError, ProxyLimitError, UnreachableError when no node took it, the signal's reason when it was aborted
 */
export async function upload(content: Content, options: UploadOptions): Promise<string> {
  const nodes = NodeList.of(options.urls)
  // A file's size is fixed here, because a browser may look it up again.
  const sized = content instanceof Blob ? { size: content.size, ...options } : options
  // A node that is asked again goes on with what it has.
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
      const known = [...begun].findLast((address) => address.startsWith(`${node}/`))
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

/** Calls `onSilence` when nothing was heard for the time that was given last, and `ask` does not resolve either. */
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
  const { onProgress, onBreak, onBegun } = options
  const requests = httpStack ?? new DefaultHttpStack({})
  const sign = async (request: HttpRequest) => {
    if (token !== undefined) request.setHeader('Authorization', `${deviceKey ? 'DPoP' : 'Bearer'} ${token}`)
    if (deviceKey === undefined) return
    const { origin, pathname } = new URL(request.getURL())
    const proof = {
      htm: request.getMethod(),
      htu: `${origin}${pathname}`,
      ...(token === undefined ? {} : { token }),
    }
    request.setHeader('DPoP', await deviceKey.proof(proof))
  }
  /** All of it is at the node: asks, by a part without content, whether it is taken too. @throws HoldfastError why not */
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
    // A paused one is kept only where the caller can find it again.
    const isKept = signal?.reason === 'paused' && running.url === known
    void running.abort(!isKept).catch(() => {})
  }
  /** The node's part of the content is useless now. */
  const discard = (cause: unknown) => {
    void running.abort(true).catch(() => {})
    reject(new FileChangedError(name, { cause }))
  }
  let known = begun
  // One that breaks off leaves nothing that could be continued, so larger files are announced first.
  const isWhole = bytesOf(content, size) <= Math.min(limits.wholeFileBytes, partBytes)
  const running = new Upload(content, {
    endpoint: `${node}/files/uploads`,
    metadata: { filename: name, filetype: type, ...(preview === undefined ? {} : { preview }) },
    retryDelays: retryDelaysMs,
    chunkSize: partBytes,
    // An upload is known to this page or process alone; nothing of it stays in the browser's storage.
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
    // The library begins a new upload after any refusal of HEAD, and takes a whole one for finished. What is thrown here is tried again.
    onAfterResponse: async (request, response) => {
      if (request.getMethod() !== 'HEAD') return
      const refusal = refusalIn(response)
      if (refusal !== null && isTransient(refusal.code)) throw refusal
      const size = response.getHeader('Upload-Length')
      if (!size || response.getHeader('Upload-Offset') !== size) return
      silence.heard(checkMs)
      await demandTaken(request.getURL(), size)
    },
    onShouldRetry: (error) => {
      const refusal = refusalOf(error)
      // After a connection that broke the node may still be writing, and says so.
      const isTried = refusal === null || isTransient(refusal.code) || refusal.code === 'conflict'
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
    // What the node is just beginning can be removed only when it has said where it is.
    if (running.url !== null || isWhole) end()
    reject(signal?.reason ?? new ConnectionStoppedError('bad-request', 'The upload was cancelled.'))
  }
  if (signal?.aborted) stop()
  else running.start()
  signal?.addEventListener('abort', stop, { once: true })
  return promise.finally(() => silence.end())
}

/** What the node answered instead of taking it; null: nothing that a node says. */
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
  // An answer to HEAD has no words.
  return new HoldfastError(code, response.getBody()?.trim() || 'The node cannot continue this upload now.')
}
