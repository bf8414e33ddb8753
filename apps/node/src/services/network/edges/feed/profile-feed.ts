import type { ReplicaPosition, WireRecord } from '../../../../edge/link/protocol.ts'
import type { Change, Feed } from './feed.ts'

/**
 * The profiles that one edge node lacks. Statuses and removals go with the other records. Images go in the link's lowest class, one per
 * frame, so that they never delay a message; the edge node asks again for those that a lost link interrupted.
 */
export class ProfileFeed {
  readonly #feed: Feed
  readonly #pictures = new Set<string>()

  constructor(feed: Feed) {
    this.#feed = feed
  }

  /**
   * The changes that are due when the link opens, in addition to the feed's.
   * @param isKnown false: the edge node replaces all its records, but keeps its images
   */
  begin({ profiles, index }: ReplicaPosition, isKnown: boolean): Change[] {
    const feed = this.#feed
    if (profiles === undefined) return []
    for (const id of profiles.missingPictures) this.#pictures.add(id)
    if (profiles.isEmpty) return [...feed.allOf('profile'), ...feed.allOf('picture')]
    if (isKnown) return []
    const changed = feed.changes(index, Number.MAX_SAFE_INTEGER)
    return [...feed.allOf('profile'), ...changed.filter(({ kind }) => kind === 'picture')]
  }

  /** The records to send at once for a change. */
  records(kind: 'profile' | 'picture', id: string): WireRecord[] {
    const record = this.#feed.record(kind, id)
    if (record?.[0] !== 'picture') return record === null ? [] : [record]
    this.#pictures.add(id)
    return []
  }

  nextPicture(): WireRecord | null {
    const [id] = this.#pictures
    if (id === undefined) return null
    this.#pictures.delete(id)
    return this.#feed.record('picture', id)
  }
}
