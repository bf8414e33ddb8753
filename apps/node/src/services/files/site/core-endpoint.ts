/** The core's end of the calls in link-calls.ts. An edge node is not trusted: it gets only files of its own channels. */
import { type Duplex, Readable } from 'node:stream'
import { refusalOf } from '@holdfast/api/contract/access'
import type { Caller } from '@holdfast/api/contract/calls'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Authority } from '../../../data/authority.ts'
import type { SiteLink } from '../../../edge/link/link-streams.ts'
import { usesSql } from '../../../state/apply/files.ts'
import { channelNoOf } from '../../../state/keys.ts'
import type { Fetches } from '../fetches.ts'
import type { ReadableFiles } from '../readable-files.ts'
import type { Uploads } from '../upload/worker-uploads.ts'
import { FileCall, type FileReply, type FileRequest, requestSchema } from './link-calls.ts'

/** An edge node makes at most one call of each kind at a time. */
const callsPerLink = 8
/** Prefetching leaves the rest of an hourly file quota to users. */
const prefetchFraction = 1 / 2
const finalCodes: readonly ErrorCode[] = [
  'bad-request',
  'forbidden',
  'not-found',
  'session-ended',
  'too-large',
  'too-many',
]

type Request<T> = Extract<FileRequest, { t: T }>

export interface CoreEndpointOptions {
  core: Authority
  /** Null: a worker process has the file store. */
  readable: ReadableFiles | null
  uploads: Uploads
  fetches: Fetches
}

export class CoreEndpoint {
  readonly #o: CoreEndpointOptions
  readonly #calls = new WeakMap<SiteLink, number>()

  constructor(options: CoreEndpointOptions) {
    this.#o = options
  }

  async serve(stream: Duplex, link: SiteLink): Promise<void> {
    const count = (more: number) => this.#calls.set(link, (this.#calls.get(link) ?? 0) + more)
    if ((this.#calls.get(link) ?? 0) >= callsPerLink) return void stream.destroy()
    count(1)
    const call = new FileCall(stream)
    try {
      const request = await call.receive(requestSchema)
      if (request === null) throw new HoldfastError('bad-request', 'The file request is not valid.')
      if (request.t === 'get') await this.#get(request, call, link)
      else call.end(request.t === 'put' ? await this.#put(request, call, link) : this.#report(request, link))
    } catch (error) {
      if (error instanceof HoldfastError)
        return call.end({ refusal: { message: error.message, isFinal: finalCodes.includes(error.code) } })
      this.#o.core.logger.error({ err: error }, 'a file request of an edge node failed')
      stream.destroy()
    } finally {
      count(-1)
    }
  }

  #report({ downloads }: Request<'report'>, link: SiteLink): FileReply {
    const { core, fetches } = this.#o
    const wasThere = core.db.prepare('SELECT 1 FROM edge_person WHERE edgeId = ? AND personId = ?')
    for (const { fileId, personId, at } of downloads)
      if (this.#usesAt(link, fileId).length > 0 && wasThere.get(link.edgeId, personId) !== undefined)
        fetches.note(fileId, personId, Math.min(at, core.clock.now()))
    fetches.write()
    return {}
  }

  async #get({ id, maxBytes }: Request<'get'>, call: FileCall, link: SiteLink): Promise<void> {
    const { core, readable } = this.#o
    if (readable === null)
      throw new HoldfastError('not-found', 'Prefetching needs the files service in the main process.')
    const file = readable.row(id)
    const timeOf = core.db.prepare<[number], number>('SELECT at FROM message WHERE key = ?').pluck()
    const isRecent = (key: number) => core.clock.now() - (timeOf.get(key) ?? 0) <= limits.prefetchAgeMs
    if (file === undefined || file.held !== null || !this.#usesAt(link, id).some(isRecent))
      throw new HoldfastError('not-found', 'No recent message of this site has the file.')
    const { size } = file
    if (size > Math.min(maxBytes, limits.prefetchFileBytes))
      throw new HoldfastError('too-large', 'The file is too large to prefetch.')
    const quota = (link.usage.allowedBytes('files') ?? Number.POSITIVE_INFINITY) * prefetchFraction
    if (link.usage.lastHour().files + size > quota)
      throw new HoldfastError(
        size > quota ? 'too-large' : 'busy',
        "The rest of the link's file quota is reserved.",
      )
    await call.send({ size, digest: file.digest.toString('hex') })
    try {
      for await (const bytes of readable.read(file, 0, size)) await call.write(bytes)
      call.end()
    } catch {
      // A refusal would be taken for content.
      call[Symbol.dispose]()
    }
  }

  /** The file passes the same checks as an upload by the message's author. */
  async #put({ file, write }: Request<'put'>, call: FileCall, link: SiteLink): Promise<FileReply> {
    const { core, uploads } = this.#o
    const { preview, ...described } = file
    const person = core.directory.peopleByNo.get(await link.authorOf(write))
    if (person === undefined) throw new HoldfastError('not-found', 'The sender does not exist.')
    const { id: personId, name, displayName, role, can } = person
    // The author's session or device has been checked against the device policy.
    const proven = { sessionId: '', deviceId: link.edgeId, remote: link.remote }
    const caller: Caller = { personId, name, displayName, role, ...(can && { can }), ...proven }
    // Equipment attaches files to its mail without the ability `post`.
    const refusal = refusalOf('files.upload', can?.includes('device') ? { role } : caller)
    if (refusal !== null) throw refusal
    const { offset, size } = await uploads.resume({ ...described, ...(preview && { preview }) }, caller)
    await call.send({ offset })
    try {
      if (offset < size)
        await uploads.append(file.id, offset, Readable.from(call.content(size - offset)), caller)
    } catch (error) {
      if (error instanceof HoldfastError && finalCodes.includes(error.code)) await uploads.drop(file.id)
      throw error
    }
    return {}
  }

  #usesAt(link: SiteLink, id: string): number[] {
    const keys = this.#o.core.db.prepare<[string], number>(usesSql).pluck().all(id)
    return keys.filter((key) => link.hasChannel(channelNoOf(key)))
  }
}
