/** Writes the bundle to the streams that sites open for it. They belong to the link's lowest class, `files`. */
import { open } from 'node:fs/promises'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import type { BundleRequest, BundleSource, SiteLink } from '../../../../edge/link/link-streams.ts'
import type { Logger } from '../../../../platform/logger.ts'
import type { Directory } from '../../../../state/directory.ts'
import { siteKey } from '../../../../state/site-update.ts'
import type { BundleArchive } from './bundle-archive.ts'

/** A transfer pauses at this fraction of the hourly file quota. It may take days, and attachments must pass meanwhile. */
export const quotaFraction = 0.8
const chunkBytes = 64 * 1024
const quotaCheckMs = 1000

interface Options {
  directory: Pick<Directory, 'settings'>
  archive: Pick<BundleArchive, 'bundle' | 'path'>
  logger: Pick<Logger, 'debug'>
}

export class BundleSender implements BundleSource {
  readonly #o: Options
  /** By site; a new stream replaces the previous one. */
  readonly #transfers = new Map<string, { stream: Duplex; offset: number }>()

  constructor(options: Options) {
    this.#o = options
  }

  /** The position of the site's transfer; null: none is running. */
  offsetOf(edgeId: string): number | null {
    return this.#transfers.get(edgeId)?.offset ?? null
  }

  serve(
    stream: Duplex,
    { id, offset }: BundleRequest,
    { edgeId, usage }: Pick<SiteLink, 'edgeId' | 'usage'>,
  ): void {
    const { directory, archive, logger } = this.#o
    const isWanted = () => {
      const { update } = directory.settings.get(siteKey(edgeId))
      return update?.state === 'sending' && update.bundle === id && !stream.destroyed
    }
    const { bundle, path } = archive
    if (path === null || bundle?.id !== id || !isWanted()) return void stream.destroy()
    this.#transfers.get(edgeId)?.stream.destroy()
    const transfer = { stream, offset }
    this.#transfers.set(edgeId, transfer)
    stream.once('close', () => {
      if (this.#transfers.get(edgeId) === transfer) this.#transfers.delete(edgeId)
    })
    const quotaLeft = () =>
      (usage.allowedBytes('files') ?? Infinity) * quotaFraction -
      usage.lastHour().files -
      stream.writableLength
    async function* chunks(from: string, bytes: number) {
      await using file = await open(from, 'r')
      while (transfer.offset < bytes && isWanted()) {
        const length = Math.floor(Math.min(chunkBytes, bytes - transfer.offset, quotaLeft()))
        if (length <= 0) {
          await sleep(quotaCheckMs, null, { ref: false })
          continue
        }
        const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, transfer.offset)
        // Zeros in place of a truncated file's end make the site's verification fail, instead of stalling the transfer.
        transfer.offset += bytesRead || length
        yield buffer.subarray(0, bytesRead || length)
      }
    }
    pipeline(chunks(path, bundle.bytes), stream).catch((error: Error) =>
      logger.debug({ err: error, edge: edgeId }, 'a bundle transfer was interrupted'),
    )
  }
}
