/**
 * Tells a webhook's retry from a state that returns. Outside Holdfast's own format, `id` may be a device number, and the
 * third post of "open, closed, open" is identical to the first. In doubt, a message is posted twice rather than dropped.
 */
import { randomBytes } from 'node:crypto'
import type { PostedView } from '@holdfast/api/contract/messages'
import type { Clock } from '../../platform/clock.ts'

export const retryWindowMs = 120_000
/** The least recently used source is forgotten first. */
const maxSources = 10_000

export interface SourcePost {
  /** The program, the channel and the `id` in the body. */
  source: string
  /** A hash of the request. */
  digest: string
  post(messageId: string): Promise<PostedView>
  /** The time at which the original of this duplicate was stored, if the node has it. */
  storedAt(duplicate: PostedView): Promise<number | undefined>
}

interface LatestPost {
  digest: string
  messageId: string
  /** Monotonic. */
  receivedAt: number
  /** The log had no earlier message with the digest as its id. */
  isOriginal?: boolean
}

const randomId = (): string => randomBytes(32).toString('base64url')

export class HookRetries {
  readonly #clock: Clock
  readonly #latest = new Map<string, LatestPost>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  async post({ source, digest, post, storedAt }: SourcePost): Promise<PostedView> {
    const latest = this.#record(source, digest)
    const posted = await post(latest.messageId)
    if (posted.id !== digest) return posted
    latest.isOriginal ||= !posted.duplicate
    if (latest.isOriginal) return posted
    const at = await storedAt(posted)
    if (at !== undefined && this.#clock.now() - at <= retryWindowMs) return posted
    // A concurrent retry may have replaced it already.
    if (latest.messageId === digest) latest.messageId = randomId()
    return post(latest.messageId)
  }

  #record(source: string, digest: string): LatestPost {
    const receivedAt = this.#clock.monotonic()
    const previous = this.#latest.get(source)
    if (previous?.digest === digest && receivedAt - previous.receivedAt <= retryWindowMs) return previous
    // The digest as the first id lets the log detect a retry after a restart or at another node.
    const latest = { digest, receivedAt, messageId: previous === undefined ? digest : randomId() }
    this.#latest.delete(source)
    this.#latest.set(source, latest)
    const [oldest = ''] = this.#latest.keys()
    if (this.#latest.size > maxSources) this.#latest.delete(oldest)
    return latest
  }
}
