/**
 * Files of queued messages.
 *
 * 1. A file uploaded during an outage is pinned in the cache, and members of its message's channel can read it.
 * 2. When the link is up, the outbox offers the message. The file is uploaded to the core, authorized by that message.
 * 3. The message follows. If the core refused the file, the message carries the reason and becomes an undelivered message.
 * 4. When the core has answered the message, the file is no longer pinned.
 */

import type { FileView } from '@holdfast/api/contract/files'
import { limits } from '@holdfast/api/contract/limits'
import type { Authority } from '../../../data/authority.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import type { Attachments, Readiness } from '../../../edge/outbox/attachments.ts'
import { splitFiles } from '../../../edge/outbox/split-files.ts'
import { backoffMs } from '../../../platform/jobs/backoff.ts'
import { mayRead } from '../../../state/conversation.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { encodeOperation, isUrgent, type Operation } from '../../../state/operations/codec.ts'
import type { CachedFile } from './cache-index.ts'
import type { CoreClient } from './core-client.ts'
import type { FileCache } from './file-cache.ts'
import type { ReplicaFiles } from './replica-files.ts'

const backoff = { firstMs: 2000, maxMs: 5 * 60_000 }

/** The upload of one message's files on the current link. */
interface Transfer {
  state: 'running' | 'failed' | 'done'
  /** On the monotonic clock. */
  beganAt: number
  retryAt: number
  attempts: number
  /** Why the core refused a file. */
  refusal: string | undefined
}

export interface QueuedFilesOptions {
  core: Authority
  log: Pick<EdgeLog, 'present' | 'replay'>
  cache: FileCache
  replica: ReplicaFiles
  client: CoreClient
}

export class QueuedFiles implements Attachments {
  readonly #o: QueuedFilesOptions
  /** The queued messages that have files. */
  readonly #messages = new Map<string, { channelId: string; ids: string[] }>()
  readonly #transfers = new Map<string, Transfer>()
  /** Queued writes that were held back, by author and client ID. Writes that refer to one must stay behind it. */
  readonly #held = new Set<string>()
  /** Messages are uploaded one after the other. */
  #uploading: Promise<void> = Promise.resolve()

  constructor(options: QueuedFilesOptions) {
    this.#o = options
  }

  /** Whether a message is waiting for its upload. */
  get isBusy(): boolean {
    return [...this.#transfers.values()].some(({ state }) => state !== 'done')
  }

  queued(entry: Operation): void {
    if (entry.files === undefined) return
    const channelId = this.#o.core.directory.channelsByNo.get(entry.channelNo)?.id ?? ''
    const ids = this.views(entry).flatMap(({ id, preview }) => (preview ? [id, preview] : [id]))
    this.#messages.set(keyOf(entry), { channelId, ids })
  }

  /** The core has stored or refused a queued write. */
  answered(entry: Operation): void {
    const { cache, replica } = this.#o
    const ids = this.#messages.get(keyOf(entry))?.ids ?? []
    this.#messages.delete(keyOf(entry))
    this.#transfers.delete(keyOf(entry))
    this.#hold(entry, false)
    const carried = this.carried()
    cache.remove(
      ids.filter((id) => cache.get(id)?.state === 'queued' && !carried.has(id) && !replica.has(id)),
    )
  }

  /** The next link may lead to a core node that lacks the files, so they are offered again. */
  linkChanged(): void {
    this.#transfers.clear()
  }

  /** IDs of the files of all queued messages. */
  carried(): Set<string> {
    return new Set([...this.#messages.values()].flatMap(({ ids }) => ids))
  }

  isReadable(id: string, { no }: PersonRecord): boolean {
    const { channels } = this.#o.core.directory
    return [...this.#messages.values()].some(
      ({ channelId, ids }) => ids.includes(id) && mayRead(channels.get(channelId), no),
    )
  }

  /** Leaves out files that the author may not attach, so that naming an ID grants no access. */
  views({ files = [], personNo }: Operation): FileView[] {
    const { core, cache, replica } = this.#o
    const author = core.directory.peopleByNo.get(personNo)
    const uploaded = (id: string | null) => {
      const file = id === null ? undefined : cache.get(id)
      return file?.state !== 'sent' && file?.personId === author?.id ? file : undefined
    }
    return [...new Set(files)].flatMap((id): FileView[] => {
      const file = uploaded(id)
      if (file === undefined) {
        const view = author && replica.isReadable(id, author) ? replica.view(id) : undefined
        return view?.id === id ? [view] : []
      }
      const preview = uploaded(file.preview)?.id
      return [{ id, name: file.name, size: file.size, type: file.type, ...(preview && { preview }) }]
    })
  }

  split(entry: Operation): [Operation, Operation] | null {
    const { directory } = this.#o.core
    if (!isUrgent(entry) || this.#pinned(entry).length === 0) return null
    const author = directory.peopleByNo.get(entry.personNo)
    if (author === undefined) return null
    // `needsLink` has held the whole message.
    this.#hold(entry, false)
    return splitFiles(entry, author.id)
  }

  needsLink(entry: Operation): boolean {
    return this.#hold(entry, this.#pinned(entry).length > 0 || this.#followsHeld(entry))
  }

  readiness(entry: Operation, waited: readonly unknown[]): Readiness {
    const transfer = this.#pinned(entry).length === 0 ? null : this.#transferOf(entry, waited)
    const isUploaded = transfer === null || transfer.state === 'done'
    if (!this.#hold(entry, !isUploaded || this.#followsHeld(entry))) return { refusal: transfer?.refusal }
    // The next alarm must not wait for a mail's attachments, which have their own message.
    if (this.#o.core.directory.peopleByNo.get(entry.personNo)?.can?.includes('device')) return 'waits'
    const isFresh = (transfer?.beganAt ?? 0) + limits.queuedFileOrderMs > this.#o.core.clock.monotonic()
    return transfer?.state === 'running' && isFresh ? 'blocks' : 'waits'
  }

  #hold({ personNo, clientId }: Operation, isHeld: boolean): boolean {
    if (isHeld) this.#held.add(`${personNo} ${clientId}`)
    else this.#held.delete(`${personNo} ${clientId}`)
    return isHeld
  }

  /** An urgent reply does not wait for its target, and becomes an ordinary message if it arrives first. */
  #followsHeld(entry: Operation): boolean {
    const { queued } = entry
    return (
      queued !== undefined &&
      !(entry.name === 'send' && isUrgent(entry)) &&
      this.#held.has(`${this.#o.core.directory.people.get(queued.from)?.no} ${queued.id}`)
    )
  }

  /** The files of a write that only this node has. A preview comes before its file. */
  #pinned(entry: Operation): CachedFile[] {
    if (entry.files === undefined) return []
    return this.views(entry)
      .flatMap(({ id, preview }) => (preview ? [preview, id] : [id]))
      .flatMap((id) => this.#o.cache.get(id) ?? [])
      .filter(({ state }) => state === 'queued')
  }

  #transferOf(entry: Operation, waited: readonly unknown[]): Transfer {
    const now = this.#o.core.clock.monotonic()
    const transfer = this.#transfers.get(keyOf(entry)) ?? {
      state: 'failed',
      ...{ beganAt: now, retryAt: now, attempts: 0, refusal: undefined },
    }
    this.#transfers.set(keyOf(entry), transfer)
    if (transfer.state === 'failed' && transfer.retryAt <= now) {
      transfer.state = 'running'
      this.#uploading = this.#uploading.then(() => this.#run(transfer, entry, waited))
    }
    return transfer
  }

  async #run(transfer: Transfer, entry: Operation, waited: readonly unknown[]): Promise<void> {
    const { core, log } = this.#o
    if (this.#transfers.get(keyOf(entry)) !== transfer) return
    try {
      await log.present(entry.personNo)
      transfer.refusal = await this.#upload(entry, [0, encodeOperation(entry), ...waited])
      transfer.state = 'done'
    } catch (error) {
      core.logger.warn({ reason: (error as Error).message }, 'a queued file did not reach the core; retrying')
      transfer.retryAt = core.clock.monotonic() + backoffMs(backoff, ++transfer.attempts)
      transfer.state = 'failed'
    }
    void log.replay()
  }

  /** @returns why the core refused a file for good @throws if it may accept it later */
  async #upload(entry: Operation, write: unknown): Promise<string | undefined> {
    for (const file of this.#pinned(entry)) {
      const refusal = await this.#o.client.put(file, write)
      if (refusal?.isFinal === false) throw new Error(refusal.message)
      // A message can do without a preview.
      if (refusal !== null && entry.files?.includes(file.id)) return `${file.name}: ${refusal.message}`
    }
    return undefined
  }
}

/** Without the author's number, which a rollback of the core can change. */
const keyOf = ({ clientId, files }: Operation): string => `${clientId} ${files}`
