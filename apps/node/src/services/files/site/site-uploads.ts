/** Uploads that an edge node accepts during an outage, and mail attachments. They take the core's path, but end in the cache instead of the log. */
import type { Readable } from 'node:stream'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Authority } from '../../../data/authority.ts'
import { FileUploads, type WantedUpload } from '../upload/file-uploads.ts'
import type { FileCache } from './file-cache.ts'

export class SiteUploads extends FileUploads {
  readonly #cache: FileCache

  constructor(core: Authority, cache: FileCache) {
    super({
      core,
      store: cache.store,
      records: cache.records,
      keys: {
        recipients: () => cache.index.recipients(),
        orNew: () => cache.recipients(),
        // The cache's key is never rotated.
        catchUp: async () => {},
      },
      row: (id) => {
        const file = cache.get(id)
        return file && { ...file, personNo: core.directory.people.get(file.personId)?.no ?? 0 }
      },
      register: async ({ id, size, name, type, personId, preview = null }, digest) => {
        const file = { id, size, name, type, personId, preview, digest }
        // Concurrent uploads may each have found room for one.
        if (!cache.makeRoom(cache.records.get(id) ? 0 : size)) throw cacheFull()
        cache.index.add({ ...file, state: 'queued', usedAt: core.clock.now() })
      },
    })
    this.#cache = cache
  }

  /** Why a file of this size cannot be queued; null: it can, if the cache has room. */
  refusalOf(size: number): HoldfastError | null {
    const { maxBytes } = this.#cache
    const largest = Math.min(limits.queuedFileBytes, maxBytes)
    if (maxBytes === 0)
      return later(
        "Files cannot be sent while the link to the core is down, because this site's file cache is off.",
      )
    return size > largest
      ? later(`Files over ${largest / 1024 ** 2} MB cannot be sent while the link to the core is down.`)
      : null
  }

  /**
   * Frees room for all attachments of a mail, so that a retry leaves no partial set in the cache.
   * @throws HoldfastError `busy` while queued files fill the cache; another code if waiting does not help
   */
  makeRoom(bytes: number): void {
    if (this.refusalOf(bytes) !== null)
      throw new HoldfastError('too-large', "This site's file cache is too small. Raise fileCacheMb.")
    if (!this.#cache.makeRoom(bytes))
      throw new HoldfastError('busy', "This site's file cache is full of queued files. Raise fileCacheMb.")
  }

  override async begin(wanted: WantedUpload, caller: Caller, content?: Readable) {
    const refusal = this.refusalOf(wanted.size)
    if (refusal !== null) throw refusal
    if (!this.#cache.makeRoom(wanted.size)) throw cacheFull()
    return super.begin(wanted, caller, content)
  }
}

/** `busy`, so that a browser uploads the file when the link is restored. */
const later = (reason: string) =>
  new HoldfastError('busy', `${reason} Send the text alone, or try again when the link is restored.`, {
    retryAfterMs: 5000,
  })

const cacheFull = () => later("This site's file cache is full of queued files.")
