import type { Clock } from './clock.ts'

/** What one has of a round at once, and what those who need more have together in each round after it. */
export const sliceMs = 0.5
/** The extra slice that expedited owners share in each round. A busy node's round takes tens of milliseconds. */
export const expeditedSliceMs = 10
/** After a long round, the next has more slices: this share of its time. Otherwise a busy node's queues would hardly advance. */
export const busyRound = { share: 0.25, maxSlices: 64 } as const
/** Who has more pieces waiting does not rest: what is sent and left behind, again and again, would fill the memory. */
export const maxRestingPieces = 2000

/** Milliseconds for which an owner rests after the piece that was just done; 0: they go on. */
export type Rest = () => number
const never: Rest = () => 0

interface Work {
  /** Does the next piece; `turn`: it was the last one, and how long it takes shows only later. */
  next(): 'more' | 'done' | 'turn'
  rest: Rest
}

/**
 * Shares out the time of this thread, so that nobody's work holds up everybody else's. A round is one of the event loop: sockets are
 * read, commits are told, timers run.
 *
 * 1. Work that fits into its owner's slice runs immediately.
 * 2. Remaining work is queued for later rounds, round-robin between owners.
 * 3. A rate-limited owner is skipped.
 * 4. Each owner's work runs in order, and none is dropped.
 */
export class TimeSlices {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** What is left of each owner's work, in the order of their turns. */
  readonly #left = new Map<string, Work[]>()
  /** The same of those who rest. */
  readonly #resting = new Map<string, Work[]>()
  /** How many pieces are left of each owner's work. */
  readonly #pieces = new Map<string, number>()
  /** Milliseconds that each has had in this round. */
  readonly #had = new Map<string, number>()
  /** In the order of their turns. */
  readonly #expedited = new Set<string>()
  #scheduledAt = 0
  #nextRound: NodeJS.Immediate | null = null

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  /** Does `work` for one item after the other, then `done`. */
  each<T>(
    owner: string,
    items: readonly T[],
    work: (item: T) => void,
    { done, rest = never }: { done?: () => void; rest?: Rest } = {},
  ): void {
    let at = 0
    const next = () => {
      if (at < items.length) work(items[at++] as T)
      if (at < items.length) return 'more'
      done?.()
      return 'done'
    }
    this.#add(owner, { next, rest }, Math.max(1, items.length))
  }

  /** Resolves when it is the owner's turn, which is all that they have in this round. */
  turn(owner: string, rest = never): Promise<void> {
    return new Promise((resolve) => {
      const next = () => {
        resolve()
        return 'turn' as const
      }
      this.#add(owner, { next, rest }, 1)
    })
  }

  /** Gives the owner priority until its queue is empty, so that an alarm does not take turns with every waiting request. */
  expedite(owner: string): void {
    if (this.#left.has(owner)) this.#expedited.add(owner)
  }

  /** Does at once what is left of this owner's work, because others must not come before it. */
  finish(owner: string): void {
    const works = this.#left.get(owner) ?? this.#resting.get(owner)
    while (works?.[0] !== undefined) if (works[0].next() !== 'more') works.shift()
    this.#left.delete(owner)
    this.#pieces.delete(owner)
    this.#expedited.delete(owner)
  }

  /** Returns how many pieces the owner has left then. */
  #count(owner: string, more: number): number {
    const pieces = (this.#pieces.get(owner) ?? 0) + more
    if (pieces > 0) this.#pieces.set(owner, pieces)
    else this.#pieces.delete(owner)
    return pieces
  }

  #add(owner: string, work: Work, pieces: number): void {
    this.#count(owner, pieces)
    const works = this.#left.get(owner) ?? this.#resting.get(owner)
    if (works) works.push(work)
    else this.#takeUp(owner, [work])
  }

  #takeUp(owner: string, works: Work[]): void {
    this.#left.set(owner, works)
    this.#serve(owner)
    this.#schedule()
  }

  #schedule(): void {
    if (this.#nextRound !== null) return
    this.#scheduledAt = this.#clock.monotonic()
    this.#nextRound = setImmediate(() => this.#begin())
  }

  #begin(): void {
    this.#nextRound = null
    this.#had.clear()
    if (this.#left.size === 0) return
    const earned = ((this.#clock.monotonic() - this.#scheduledAt) * busyRound.share) / sliceMs
    let slices = Math.min(busyRound.maxSlices, Math.floor(earned))
    // An owner with work left moves to the end, and so comes again.
    for (const owner of this.#left.keys()) {
      this.#serve(owner, (this.#had.get(owner) ?? 0) + sliceMs)
      if (--slices <= 0) break
    }
    const [expedited] = this.#expedited
    if (expedited !== undefined) {
      this.#expedited.delete(expedited)
      this.#serve(expedited, expeditedSliceMs)
      this.expedite(expedited)
    }
    this.#schedule()
  }

  /** Goes on with an owner's work for as long as there is time left for them in this round. */
  #serve(owner: string, maxMs = sliceMs): void {
    const works = this.#left.get(owner) ?? []
    const had = this.#had.get(owner) ?? 0
    const startedAt = this.#clock.monotonic()
    let has = had
    let restMs = 0
    while (works[0] !== undefined && has < maxMs && restMs === 0) {
      const { next, rest } = works[0]
      const state = next()
      if (state !== 'more') works.shift()
      has = state === 'turn' ? Number.POSITIVE_INFINITY : had + this.#clock.monotonic() - startedAt
      if (this.#count(owner, -1) <= maxRestingPieces) restMs = rest()
    }
    this.#had.set(owner, has)
    this.#left.delete(owner)
    if (restMs > 0) this.#rest(owner, works, restMs)
    // Behind the others.
    else if (works.length > 0) this.#left.set(owner, works)
    else this.#expedited.delete(owner)
  }

  #rest(owner: string, works: Work[], ms: number): void {
    this.#resting.set(owner, works)
    setTimeout(() => {
      this.#resting.delete(owner)
      this.#takeUp(owner, works)
    }, ms).unref()
  }
}
