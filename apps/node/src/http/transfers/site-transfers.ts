/** Decides whether an edge node answers a file request itself, and copies the files that it forwards into its cache. */
import type { IncomingMessage } from 'node:http'
import { Transform } from 'node:stream'
import type { Caller } from '@holdfast/api/contract/calls'
import { plainFileName, plainMediaType } from '@holdfast/api/contract/file-name'
import { limits } from '@holdfast/api/contract/limits'
import type { Clock } from '../../platform/clock.ts'
import type { Copy } from '../../services/files/site/file-cache.ts'
import type { SiteFiles } from '../../services/files/site/site-files.ts'
import type { Exchange, Tap } from '../proxy/upstream.ts'
import { whenOver } from '../server/answers.ts'
import { filesPrefix, metadataOf } from './file-transfers.ts'
import { uploadsPath } from './upload-targets.ts'

export class SiteTransfers {
  readonly #site: SiteFiles
  readonly #clock: Pick<Clock, 'now'>
  /** Copies that a request is writing to. */
  readonly #patched = new WeakSet<Copy>()

  constructor(site: SiteFiles, clock: Pick<Clock, 'now'>) {
    this.#site = site
    this.#clock = clock
  }

  /** @returns `here`, or the tap for a request that is forwarded to the core */
  route(exchange: Exchange, path: string, caller: Caller): 'here' | Tap | undefined {
    const site = this.#site
    if (path === uploadsPath) return site.isLinkUp ? this.#creation(exchange.request, caller) : 'here'
    if (!path.startsWith(`${uploadsPath}/`)) {
      const id = path.slice(filesPrefix.length)
      if (site.serves(id, caller)) return 'here'
      return exchange.request.method === 'GET' ? this.#download(id) : undefined
    }
    const id = path.slice(uploadsPath.length + 1)
    if (site.cache.records.get(id) || site.cache.get(id)?.state === 'queued') return 'here'
    const copy = site.cache.copies.get(id)
    if (copy?.file.personId !== caller.personId) return undefined
    if (site.isLinkUp) return exchange.request.method === 'HEAD' ? undefined : this.#patch(exchange, copy)
    // The upload is unknown here, so the client restarts it as a queued one. A larger one resumes after the outage.
    return site.uploads.refusalOf(copy.file.size) === null ? 'here' : undefined
  }

  #download(id: string): Tap {
    const { cache } = this.#site
    return {
      answer: async ({ statusCode, headers }) => {
        const file = this.#site.describe(id)
        if (file === null || (statusCode !== 200 && statusCode !== 206)) return undefined
        const [, first = 0, total = headers['content-length']] =
          /^bytes (\d+)-\d+\/(\d+)$/.exec(headers['content-range'] ?? '') ?? []
        const [size, digest] = [Number(total), (headers.etag ?? '').replaceAll('"', '')]
        let from = Number(first)
        const copy =
          cache.copies.get(id) ?? (from === 0 && size > 0 ? cache.beginCopy({ ...file, size, digest }) : null)
        if (copy?.file.state !== 'sent') return undefined
        return through(async (chunk) => {
          await cache.write(copy, from, chunk)
          from += chunk.length
          if (from === size) await cache.commit(copy)
        })
      },
    }
  }

  /** The ID comes with the answer, so content sent with the creation is held in memory until then. */
  #creation({ method, headers }: IncomingMessage, { personId }: Caller): Tap | undefined {
    if (method !== 'POST') return undefined
    const { cache } = this.#site
    const chunks: Buffer[] = []
    let bytes = 0
    return {
      request: through(async (chunk) => {
        bytes += chunk.length
        if (bytes <= limits.wholeFileBytes) chunks.push(Buffer.from(chunk))
      }),
      answer: async (answer) => {
        const id = /f_[0-9a-z]{20}$/.exec(answer.headers.location ?? '')?.[0]
        const offset = Number(answer.headers['upload-offset'] ?? 0)
        if (
          answer.statusCode !== 201 ||
          id === undefined ||
          offset !== bytes ||
          bytes > limits.wholeFileBytes
        )
          return undefined
        const metadata = metadataOf(headers['upload-metadata'])
        const copy = cache.beginCopy({
          ...{ id, personId, digest: '', state: 'unsent', usedAt: this.#clock.now() },
          size: Number(headers['upload-length']),
          name: plainFileName(metadata.get('filename') ?? ''),
          type: plainMediaType(metadata.get('filetype') ?? ''),
          preview: metadata.get('preview')?.slice(0, 40) ?? null,
        })
        if (copy === null) return undefined
        await cache.write(copy, 0, Buffer.concat(chunks))
        await cache.commit(copy)
        return undefined
      },
    }
  }

  /** The copy survives only if the core confirms exactly these bytes. Otherwise it could differ from the content that the core scanned. */
  #patch({ request, response }: Exchange, copy: Copy): Tap | undefined {
    const { cache } = this.#site
    let from = Number(request.headers['upload-offset'])
    if (from !== copy.offset || this.#patched.has(copy)) return void cache.drop(copy)
    this.#patched.add(copy)
    let isConfirmed = false
    whenOver(response, () => {
      // During an outage it stays unusable, but tells `route` the size of the upload.
      if (!isConfirmed && this.#site.isLinkUp) cache.drop(copy)
    })
    return {
      request: through(async (chunk) => {
        await cache.write(copy, from, chunk)
        from += chunk.length
      }),
      answer: async ({ statusCode, headers }) => {
        isConfirmed = statusCode === 204 && Number(headers['upload-offset']) === copy.offset
        if (!isConfirmed) return undefined
        await cache.commit(copy)
        this.#patched.delete(copy)
        return undefined
      },
    }
  }
}

/** Passes each chunk on after `copy` has taken it. */
const through = (copy: (chunk: Buffer) => Promise<void>): Transform =>
  new Transform({
    transform: (chunk: Buffer, _encoding, done) => void copy(chunk).then(() => done(null, chunk), done),
  })
