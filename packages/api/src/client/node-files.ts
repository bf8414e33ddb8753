/** Files in Node: what `upload` needs to trust the facility's CA, and downloads that go on where they broke off. */
import type { IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { Readable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { DefaultHttpStack, type HttpRequest } from 'tus-js-client'
import { HoldfastError } from '../contract/errors.ts'
import type { DeviceKey } from './device-key.ts'
import { isErrorCode, UnreachableError } from './errors.ts'
import { NodeList } from './node-list.ts'
import { FileChangedError } from './upload-errors.ts'

const stallMs = 20_000
/** A node needs minutes to read a very large file. */
const digestMs = 10 * 60_000
/** Connections that may break one after the other without a byte between them. */
const attempts = 8
/** Status for a range that the file does not have. */
const rangeRefused = 416

/** For `UploadOptions.httpStack`. */
export const uploadStack = (ca: string): DefaultHttpStack =>
  new FileCheckingStack({ ca, minVersion: 'TLSv1.3' })

/** Fails a request whose file ends early or cannot be read. The library would leave the node waiting for the promised bytes. */
class FileCheckingStack extends DefaultHttpStack {
  override createRequest(method: string, url: string): HttpRequest {
    const request = super.createRequest(method, url)
    const send = request.send.bind(request)
    request.send = (body?: unknown) =>
      new Promise((resolve, reject) => {
        send(body).then(resolve, reject)
        if (!(body instanceof Readable && 'size' in body)) return
        const fail = (cause?: unknown) => {
          reject(new FileChangedError(undefined, { cause }))
          void request.abort()
        }
        let bytes = 0
        body.on('data', (chunk: Buffer) => {
          bytes += chunk.length
        })
        body.on('error', fail).on('end', () => bytes < Number(body.size) && fail())
      })
    return request
  }
}

export interface DownloadOptions {
  urls: readonly string[] | NodeList
  token: string
  deviceKey?: DeviceKey
  /** PEM of the facility's CA. */
  ca: string
  id: string
  /** Bytes of this file that are there already. */
  from?: number
  onProgress?: (received: number, total: number) => void
}

/**
 * The content of a file. It ends without an error only when all of it is there.
 * @throws HoldfastError with the node's code, UnreachableError when no node goes on with it, RangeError when `from` is behind its end
 */
export async function* download(options: DownloadOptions): AsyncGenerator<Buffer> {
  const nodes = NodeList.of(options.urls)
  let at = options.from ?? 0
  let size = Number.POSITIVE_INFINITY
  for (let failures = 0; at < size;) {
    const node = nodes.best
    try {
      const answer = await ask(node, at, options)
      const place = placeOf(answer)
      if (place.start !== at) {
        // An answer that nobody reads would keep its connection, and with it the process, until it counts as stalled.
        answer.destroy()
        throw new RangeError(`The file has ${place.size} bytes; cannot resume at offset ${at}.`)
      }
      size = place.size
      if (answer.statusCode === rangeRefused) return void answer.resume()
      for await (const chunk of answer) {
        at += (chunk as Buffer).length
        options.onProgress?.(at, size)
        failures = 0
        yield chunk as Buffer
      }
    } catch (error) {
      failures += 1
      if (error instanceof HoldfastError || error instanceof RangeError || failures >= attempts) throw error
      nodes.failed(node)
      // The only one may be back in a moment.
      await sleep(nodes.waitMs())
    }
  }
}

/**
 * SHA-256 of a file's content as the node has it, which reads all of it for that: to compare what was saved in several tries.
 * @returns base64; null: the node does not have all of it now
 * @throws HoldfastError with the node's code, UnreachableError
 */
export async function sha256Of(options: Omit<DownloadOptions, 'from'>): Promise<string | null> {
  const nodes = NodeList.of(options.urls)
  const answer = await ask(nodes.best, 0, { ...options, wantsDigest: true })
  answer.resume()
  return /sha-256=:([^:]+):/.exec(String(answer.headers['repr-digest']))?.[1] ?? null
}

/** Where the content of an answer begins, and the size of the whole file (RFC 9110, section 14.4). */
function placeOf({ statusCode, headers }: IncomingMessage): { start: number; size: number } {
  if (statusCode === 200) return { start: 0, size: Number(headers['content-length']) }
  // `bytes FIRST-LAST/SIZE`, or `bytes */SIZE` when there is nothing from there on.
  const [, first, size] = /^bytes (?:(\d+)-\d+|\*)\/(\d+)$/.exec(headers['content-range'] ?? '') ?? []
  return { start: Number(first ?? size), size: Number(size) }
}

interface Question extends DownloadOptions {
  /** Instead of the content. */
  wantsDigest?: boolean
}

async function ask(node: string, at: number, options: Question): Promise<IncomingMessage> {
  const { token, deviceKey, ca, id, wantsDigest = false } = options
  const url = `${node}/files/${id}`
  const method = wantsDigest ? 'HEAD' : 'GET'
  const headers: Record<string, string> = { authorization: `${deviceKey ? 'DPoP' : 'Bearer'} ${token}` }
  if (at > 0) headers.range = `bytes=${at}-`
  if (wantsDigest) headers['want-repr-digest'] = 'sha-256=10'
  if (deviceKey) headers.dpop = await deviceKey.proof({ htm: method, htu: url, token })
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const timeout = wantsDigest ? digestMs : stallMs
    const request = httpsRequest(url, { method, ca, headers, minVersion: 'TLSv1.3', timeout }, resolve)
    request.on('timeout', () => request.destroy(new Error(`no data received for ${timeout / 1000} s`)))
    request.on('error', (cause) =>
      reject(new UnreachableError(`${node} cannot be reached: ${cause.message}`, { cause })),
    )
    request.end()
  })
  if ([200, 206, rangeRefused].includes(answer.statusCode ?? 0)) return answer
  let text = ''
  for await (const chunk of answer) text += chunk
  const code = answer.headers['holdfast-error']
  throw isErrorCode(code)
    ? new HoldfastError(code, text.trim())
    : new UnreachableError(`${node} returned HTTP ${answer.statusCode} for a file`)
}
