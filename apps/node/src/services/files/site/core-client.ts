/** The edge node's end of the calls in link-calls.ts. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Authority } from '../../../data/authority.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import type { Fetches } from '../fetches.ts'
import type { CachedFile } from './cache-index.ts'
import type { FileCache } from './file-cache.ts'
import { downloadsPerReport, FileCall, type FileReply, type FileRequest, replySchema } from './link-calls.ts'

const reportedKey = 'files.reported-downloads'

export type Refusal = NonNullable<FileReply['refusal']>

const invalidReply: Refusal = { message: 'The core sent an invalid reply.', isFinal: true }

export class CoreClient {
  readonly #core: Authority
  readonly #log: Pick<EdgeLog, 'stream'>
  readonly #cache: FileCache

  constructor(core: Authority, log: Pick<EdgeLog, 'stream'>, cache: FileCache) {
    this.#core = core
    this.#log = log
    this.#cache = cache
  }

  /** Sends the download records that the core lacks. */
  async report(fetches: Fetches): Promise<void> {
    const { values } = this.#core
    for (;;) {
      const rows = fetches.after(Number(values.read(reportedKey)?.value ?? 0), downloadsPerReport)
      const last = rows.at(-1)
      if (last === undefined) return
      using call = await this.#open({
        t: 'report',
        downloads: rows.map(({ no: _, ...download }) => download),
      })
      const reply = await call.receive(replySchema)
      if (reply === null || reply.refusal !== undefined) return
      values.note(reportedKey, last.no)
    }
  }

  /** Downloads a file into the cache. @returns null if that worked */
  async get(file: Omit<CachedFile, 'size' | 'digest'>, maxBytes: number): Promise<Refusal | null> {
    using call = await this.#open({ t: 'get', id: file.id, maxBytes })
    const { refusal, size, digest = '' } = (await call.receive(replySchema)) ?? {}
    if (size === undefined) return refusal ?? invalidReply
    const copy = this.#cache.beginCopy({ ...file, size, digest })
    if (copy !== null)
      try {
        let from = 0
        if (size === 0) await this.#cache.write(copy, 0, new Uint8Array())
        for await (const bytes of call.content(size)) {
          await this.#cache.write(copy, from, bytes)
          from += bytes.length
        }
        await this.#cache.commit(copy)
      } finally {
        this.#cache.drop(copy)
      }
    return this.#cache.get(file.id) ? null : { message: 'The file could not be cached.', isFinal: true }
  }

  /** Uploads a queued file, or the part of it that the core lacks. @returns null if the core has it */
  async put(file: CachedFile, write: unknown): Promise<Refusal | null> {
    const { id, size, name, type, preview } = file
    using call = await this.#open({ t: 'put', file: { id, size, name, type, preview }, write })
    const { refusal, offset } = (await call.receive(replySchema)) ?? {}
    if (offset === undefined) return refusal ?? invalidReply
    for await (const bytes of this.#cache.read(file, offset, size)) await call.write(bytes)
    const reply = await call.receive(replySchema)
    return reply === null ? invalidReply : (reply.refusal ?? null)
  }

  /** @throws HoldfastError `busy` if the link is down or its file quota is used up */
  async #open(request: FileRequest): Promise<FileCall> {
    const stream = this.#log.stream({ from: '', isFile: true, isOwn: true })
    if (stream === null) throw new HoldfastError('busy', 'The link to the core is down.')
    const call = new FileCall(stream)
    await call.send(request)
    return call
  }
}
