/**
 * Files over HTTP. `/files/uploads[/PURPOSE]`: resumable uploads by tus 1.0.0 (tus.io/protocols/resumable-upload) with its extensions
 * creation, creation-with-upload, checksum, expiration and termination. `/files/ID`: the content, whole or a range of it (RFC 9110,
 * section 14), and on request its digest (RFC 9530).
 */
import { createHash } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { TLSSocket } from 'node:tls'
import type { Caller } from '@holdfast/api/contract/calls'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { kindOfFile } from '@holdfast/api/contract/file-types'
import { allowed } from '@holdfast/api/contract/policy'
import { uploadPurposes } from '@holdfast/api/contract/uploads'
import { freeBytes } from '../../platform/free-bytes.ts'
import { everybody } from '../../services/messaging/budgets/budgets.ts'
import { admitCaller } from '../api/trpc-context.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { notServed } from '../errors.ts'
import { httpBounds } from '../limits/bounds.ts'
import { countForPerson } from '../limits/open-connections.ts'
import { answerEarly } from '../limits/unread-bodies.ts'
import { decodePath } from '../request.ts'
import { answer, setErrorHeaders, whenOver } from '../server/answers.ts'
import { inertPolicy } from '../server/headers.ts'
import { rangeOf } from './downloads.ts'
import { contentDisposition, isNotModified } from './file-headers.ts'
import {
  attachmentTarget,
  fileIdPattern,
  purposeTarget,
  type UploadState,
  type UploadTarget,
  uploadPathOf,
} from './upload-targets.ts'

export const filesPrefix = '/files/'
const tusVersion = '1.0.0'
const contentType = 'application/offset+octet-stream'
const checksums = ['sha1', 'sha256']
/** Status of tus for a checksum that does not fit. */
const checksumMismatch = 460
/** With a weight above 0 (RFC 9530, section 4). */
const wantsSha256 = /(?:^|[\s,])sha-256=0*[1-9]/

/** Stands for the person in quotas, while a backup is uploaded without a session. */
const setupHolder = 'set-up'

interface Running {
  /** Null during a restore. */
  caller: Caller | null
  request: IncomingMessage
  response: ServerResponse
}

interface Uploading extends Running {
  holder: string
  target: UploadTarget
}

export class FileTransfers {
  readonly #dependencies: HttpDependencies
  readonly #running = new Set<Running>()
  /** The newest request of each upload: a connection that died unnoticed still sends, as far as this side knows. */
  readonly #turns = new Map<string, { request: IncomingMessage; done: Promise<void> }>()

  constructor(dependencies: HttpDependencies) {
    this.#dependencies = dependencies
  }

  /** Cuts those whose session ended. */
  closeSessions(ended: (caller: Caller) => boolean): void {
    for (const { caller, response } of this.#running) if (caller && ended(caller)) response.destroy()
  }

  /** Whether an upload comes in over this socket, which may take longer than other requests. */
  isUploading(socket: Socket): boolean {
    return [...this.#running].some(({ request }) => request.socket === socket && !request.complete)
  }

  /** @param known a caller who has been authenticated and counted already */
  async handle(
    request: IncomingMessage,
    response: ServerResponse,
    path: string,
    known?: Caller,
  ): Promise<void> {
    const upload = uploadPathOf(path)
    response.setHeader('Cache-Control', 'no-store')
    if (upload) response.setHeader('Tus-Resumable', tusVersion)
    let isSignedIn = false
    try {
      const { purpose = null, id = null } = upload ?? {}
      const action = purpose ? uploadPurposes[purpose].action : upload ? 'files.upload' : 'files.download'
      const caller = allowed(action, null)
        ? null
        : await admitCaller(this.#dependencies, request, action, known)
      isSignedIn = caller !== null
      const target = purpose
        ? purposeTarget(this.#dependencies, request, purpose)
        : upload && caller && attachmentTarget(this.#dependencies, caller)
      // The set-up code has been accepted.
      isSignedIn = true
      const holder = caller?.personId ?? setupHolder
      if (known === undefined) {
        if (caller) countForPerson(request.socket, caller.personId)
        whenOver(response, this.#dependencies.budgets.hold('transfers', holder))
      }
      if (upload && isOtherVersion(request)) return refuseVersion(response)
      const running = { caller, request, response }
      this.#running.add(running)
      try {
        if (target && id === null) await this.#create({ ...running, holder, target })
        else if (target && id !== null) await this.#inTurn(id, { ...running, holder, target })
        else if (caller) await this.#send(running, caller, decodePath(path.slice(filesPrefix.length)))
      } finally {
        this.#running.delete(running)
      }
    } catch (error) {
      if (response.headersSent || response.destroyed) return void response.destroy()
      if (!(error instanceof HoldfastError)) throw error
      setErrorHeaders(response, error)
      const refusal = { status: errorStatus[error.code], body: `${error.message}\n` }
      if (!request.complete) return answerEarly(response, { ...refusal, isSignedIn })
      // What is left of it would stand before the next request.
      request.resume()
      answer(response, refusal)
    }
  }

  get #files(): NonNullable<HttpDependencies['files']> {
    const { files } = this.#dependencies
    if (files === undefined) throw notServed('files')
    return files
  }

  async #create(running: Uploading): Promise<void> {
    const { request, response, target } = running
    if (request.method === 'OPTIONS') {
      response.setHeader('Tus-Version', tusVersion)
      response.setHeader('Tus-Extension', 'creation,creation-with-upload,checksum,expiration,termination')
      response.setHeader('Tus-Checksum-Algorithm', checksums.join(','))
      response.setHeader('Tus-Max-Size', target.maxBytes)
      return end(response, 204)
    }
    if (request.method !== 'POST') return refuseMethod(response, 'OPTIONS, POST')
    const metadata = metadataOf(request.headers['upload-metadata'])
    const content = request.headers['content-type'] === contentType ? await this.#bodyOf(running) : undefined
    if (content === null) return refuseChecksum(response)
    const upload = await target.begin(numberOf(request, 'upload-length'), metadata, content)
    response.setHeader('Location', `${target.path}/${upload.id}`)
    if (content !== undefined) response.setHeader('Upload-Offset', upload.offset)
    setExpiry(response, upload)
    end(response, 201)
  }

  /** Requests for one upload come one after the other; a newer one ends the one before. */
  async #inTurn(id: string, running: Uploading): Promise<void> {
    const { request, holder } = running
    // Nobody ends the request of somebody else.
    const key = `${holder} ${id}`
    const before = this.#turns.get(key)
    const { promise: done, resolve } = Promise.withResolvers<void>()
    const turn = { request, done }
    this.#turns.set(key, turn)
    if (before?.request.complete === false) before.request.destroy()
    try {
      await before?.done
      await this.#answer(id, running)
    } finally {
      if (this.#turns.get(key) === turn) this.#turns.delete(key)
      resolve()
    }
  }

  /** @returns null when it is not what its checksum says */
  async #bodyOf({ request, response, holder }: Uploading): Promise<Readable | null> {
    if (request.headers['upload-checksum'] === undefined) return patient(request)
    const { budgets } = this.#dependencies
    const { checkedBytes } = httpBounds
    const bytes = Math.min(checkedBytes, Number(request.headers['content-length'] ?? checkedBytes))
    whenOver(response, budgets.hold('receivedBytes', holder, bytes))
    whenOver(response, budgets.hold('allReceivedBytes', everybody, bytes))
    return checked(request)
  }

  async #answer(id: string, running: Uploading): Promise<void> {
    const { request, response, target } = running
    const { headers } = request
    // Clients in Java cannot say PATCH.
    const method = (request.method === 'POST' && headers['x-http-method-override']) || request.method
    if (method === 'DELETE') {
      await target.cancel(id)
      return end(response, 204)
    }
    if (method === 'HEAD') {
      const upload = await target.progress(id)
      const { offset, size, name, type = '' } = upload
      if (name !== undefined)
        response.setHeader('Upload-Metadata', `filename ${base64(name)},filetype ${base64(type)}`)
      response.setHeader('Upload-Offset', offset)
      response.setHeader('Upload-Length', size)
      setExpiry(response, upload)
      return end(response, 200)
    }
    if (method !== 'PATCH') return refuseMethod(response, 'DELETE, HEAD, PATCH')
    if (headers['content-type'] !== contentType)
      return answer(response, { status: 415, body: `Content-Type must be ${contentType}.\n` })
    const from = numberOf(request, 'upload-offset')
    const body = await this.#bodyOf(running)
    if (body === null) return refuseChecksum(response)
    const upload = await target.append(id, from, body)
    response.setHeader('Upload-Offset', upload.offset)
    setExpiry(response, upload)
    end(response, 204)
  }

  async #send({ request, response }: Running, caller: Caller, id: string): Promise<void> {
    if (!['GET', 'HEAD'].includes(request.method ?? '')) return refuseMethod(response, 'GET, HEAD')
    if (!fileIdPattern.test(id)) throw new HoldfastError('not-found', 'File not found.')
    const find = () => this.#files.readable.find(id, caller)
    if (wantsSha256.test(String(request.headers['want-repr-digest']))) {
      const sum = await find().sha256()
      if (sum !== null) response.setHeader('Repr-Digest', `sha-256=:${sum}:`)
    }
    const { name, size, type, digest, read } = find()
    const etag = `"${digest}"`
    response.setHeader('Accept-Ranges', 'bytes')
    response.setHeader('ETag', etag)
    if (isNotModified(request.headers['if-none-match'], etag)) return end(response, 304)
    const isSame = [undefined, etag].includes(request.headers['if-range']?.toString())
    const range = isSame ? rangeOf(request.headers.range, size) : null
    if (range === 'none') {
      response.setHeader('Content-Range', `bytes */${size}`)
      return answer(response, { status: 416, body: `The file has ${size} bytes.\n` })
    }
    const { start, end: last } = range ?? { start: 0, end: size - 1 }
    const content = read(start, request.method === 'HEAD' ? Math.min(start, last) + 1 : last + 1)
    // When no node has it, that is the answer, not a connection that is cut.
    const first = await content.next()
    response.statusCode = range === null ? 200 : 206
    if (range !== null) response.setHeader('Content-Range', `bytes ${start}-${last}/${size}`)
    const isShown = kindOfFile(type) !== 'other'
    // A browser's own viewer, of PDF above all, brings its styles along.
    if (isShown) response.setHeader('Content-Security-Policy', `${inertPolicy}; style-src 'unsafe-inline'`)
    response.setHeader('Content-Type', isShown ? withCharset(type) : 'application/octet-stream')
    response.setHeader('Content-Disposition', contentDisposition(isShown ? 'inline' : 'attachment', name))
    response.setHeader('Content-Length', last - start + 1)
    if (request.method === 'HEAD') {
      await content.return(undefined)
      return void response.end()
    }
    // Most files are small.
    if (first.done !== true && first.value.length === last - start + 1) {
      response.end(first.value, freeing(response, first.value))
      await content.return(undefined)
      return
    }
    if (first.done !== true) await write(response, first.value)
    // When the rest fails the connection is cut: the length was promised, and nothing else can say so now.
    for await (const bytes of content) await write(response, bytes)
    response.end()
    await finished(response)
  }
}

/** Ends when the connection has taken the content. @throws Error when the client went away */
function write(response: ServerResponse, bytes: Uint8Array): Promise<void> {
  const free = freeing(response, bytes)
  return new Promise((resolve, reject) => {
    const cut = () => reject(new Error('the client disconnected'))
    response.once('close', cut)
    response.write(bytes, (error) => {
      response.off('close', cut)
      if (error) return reject(error)
      free()
      resolve()
    })
  })
}

/** Frees content that was sent. TLS has made its own of it by then; other connections may keep what they are given. */
function freeing({ socket }: ServerResponse, bytes: Uint8Array): () => void {
  return () => {
    if (socket instanceof TLSSocket) freeBytes(bytes)
  }
}

const isOtherVersion = ({ method, headers }: IncomingMessage) =>
  method !== 'OPTIONS' && (headers['tus-resumable'] ?? tusVersion) !== tusVersion

function refuseVersion(response: ServerResponse): void {
  response.setHeader('Tus-Version', tusVersion)
  answer(response, { status: 412, body: `This node requires tus ${tusVersion}.\n` })
}

const refuseChecksum = (response: ServerResponse) =>
  answer(response, { status: checksumMismatch, body: 'The checksum does not match.\n' })

function setExpiry(response: ServerResponse, { expiresAt }: UploadState): void {
  if (expiresAt !== undefined) response.setHeader('Upload-Expires', new Date(expiresAt).toUTCString())
}

function end(response: ServerResponse, status: number): void {
  response.statusCode = status
  response.end()
}

function refuseMethod(response: ServerResponse, methods: string): void {
  response.setHeader('Allow', methods)
  answer(response, { status: 405, body: 'Method not allowed.\n' })
}

function numberOf({ headers }: IncomingMessage, header: string): number {
  const text = headers[header]
  if (typeof text !== 'string' || !/^\d{1,15}$/.test(text))
    throw new HoldfastError('bad-request', `The ${header} header must be a number of bytes.`)
  return Number(text)
}

const base64 = (text: string) => Buffer.from(text).toString('base64')

/** `filename BASE64,filetype BASE64` (tus, creation). */
export function metadataOf(header: string | string[] | undefined): Map<string, string> {
  const pairs = String(header ?? '').split(',')
  return new Map(
    pairs.map((pair) => {
      const [key = '', value = ''] = pair.trim().split(' ')
      return [key, Buffer.from(value, 'base64').toString('utf8')]
    }),
  )
}

/** The body, not read yet. One that stops coming is cut, so that the upload can go on over another connection. */
function patient(request: IncomingMessage): IncomingMessage {
  const stall = setTimeout(() => request.destroy(new Error('upload stalled')), httpBounds.uploadStallMs)
  const end = () => clearTimeout(stall)
  // Paused, or it would begin before somebody takes it.
  return request
    .pause()
    .on('data', () => stall.refresh())
    .once('end', end)
    .once('close', end)
}

/** The body, once all of it is here and its checksum fits; null: it does not. No other content is ever stored in its place. */
async function checked(request: IncomingMessage): Promise<Readable | null> {
  const [algorithm = '', expected] = String(request.headers['upload-checksum']).split(' ')
  if (!checksums.includes(algorithm)) throw new HoldfastError('bad-request', 'Use a sha1 or sha256 checksum.')
  const hash = createHash(algorithm)
  const chunks: Uint8Array[] = []
  let bytes = 0
  // A refusal in the middle still has to be answered.
  for await (const chunk of patient(request).iterator({ destroyOnReturn: false })) {
    bytes += chunk.length
    if (bytes > httpBounds.checkedBytes)
      throw new HoldfastError(
        'too-large',
        `One checksum can cover at most ${httpBounds.checkedBytes / 1024 ** 2} MB.`,
      )
    hash.update(chunk)
    chunks.push(chunk)
  }
  return hash.digest('base64') === expected ? Readable.from(chunks) : null
}

const withCharset = (type: string) => (type.startsWith('text/') ? `${type}; charset=utf-8` : type)
