/**
 * Keeps the browser's history in the shape of an app's back stack: list, conversation, panel, overlays.
 *
 * 1. Opening a deeper screen or an overlay adds an entry. A deep link gets the entries of its ancestors.
 * 2. Moving to a sibling replaces the entry, and moving to an ancestor returns to its entry.
 * 3. An overlay that closes by itself leaves its entry behind, because traversal is asynchronous and would race with the
 *    navigation that often follows. The next screen or overlay reuses that entry, and Back skips it.
 */
import { ancestorsOf, screenOf } from '../../lib/navigation/screens.ts'

export interface StackEntry {
  /** The query strings of the chat's earlier entries, oldest first. */
  trail: string[]
  /** The number of overlay entries since the screen's own, including this one. */
  overlays: number
}

export interface StackHost {
  read(): StackEntry & { search: string }
  /** @param isSilent the page does not render this address */
  write(mode: 'push' | 'replace', search: string, entry: StackEntry, isSilent?: boolean): void
  back(steps: number): void
  overlayCount(): number
  closeOverlays(keep: number): void
}

/** Browsers keep about 50 entries, and ignore a traversal beyond them. */
const maxSteps = 30
/** A traversal that the page cancels, to protect unsaved input, causes no event. */
const traversalTimeoutMs = 1_000

export class BackStack {
  readonly #host: StackHost
  #last: StackEntry
  /** The destination of a pending traversal, and the navigation that was requested meanwhile. */
  #pending: { search: string; at: number; next?: () => void } | null = null

  constructor(host: StackHost) {
    this.#host = host
    this.#last = host.read()
  }

  addAncestors(): void {
    const { search, trail } = this.#host.read()
    if (trail.length > 0) return
    const all = [...ancestorsOf(search), search]
    for (const [i, each] of all.entries())
      this.#write(i === 0 ? 'replace' : 'push', each, { trail: all.slice(0, i), overlays: 0 }, true)
  }

  addOverlays(): void {
    while (this.#traversal() === null) {
      const { search, trail, overlays } = this.#host.read()
      if (overlays >= this.#host.overlayCount()) return
      this.#write('push', search, { trail: [...trail, search], overlays: overlays + 1 }, true)
    }
  }

  navigate(to: string, replace = false): void {
    const pending = this.#traversal()
    const { search, trail, overlays } = this.#host.read()
    if (pending !== null) pending.next = () => this.navigate(to, replace)
    if (pending !== null || to === search) return
    if (ancestorsOf(search).includes(to)) {
      const steps = trail.length - trail.lastIndexOf(to)
      this.#returnTo(to, steps <= Math.min(trail.length, maxSteps) ? steps : overlays)
    } else if (replace || (screenOf(to) === screenOf(search) && screenOf(to) !== 'panel')) {
      this.#returnTo(to, overlays)
    } else {
      const parent = ancestorsOf(to)[1]
      if (parent !== undefined && ![search, ...ancestorsOf(search)].includes(parent)) this.#push(parent, true)
      this.#push(to)
    }
  }

  /** To be called on `popstate`. */
  onTraversed(): void {
    const [from, to, pending] = [this.#last, this.#host.read(), this.#pending]
    this.#last = to
    this.#pending = null
    if (pending !== null) {
      if (to.search !== pending.search) this.#write('replace', pending.search, to)
      pending.next?.()
      this.addOverlays()
      return
    }
    const steps = from.trail.length - to.trail.length
    if (steps <= 0 || steps > from.overlays) this.#host.closeOverlays(0)
    else if (this.#host.overlayCount() > to.overlays) this.#host.closeOverlays(to.overlays)
    else this.#host.back(1)
  }

  #traversal() {
    if (this.#pending !== null && Date.now() - this.#pending.at > traversalTimeoutMs) this.#pending = null
    return this.#pending
  }

  #returnTo(search: string, steps: number): void {
    if (steps === 0) this.#write('replace', search, this.#host.read())
    else {
      this.#pending = { search, at: Date.now() }
      this.#host.back(steps)
    }
  }

  #push(to: string, isSilent = false): void {
    const { search, trail, overlays } = this.#host.read()
    if (overlays > 0) this.#write('replace', to, { trail, overlays: 0 }, isSilent)
    else this.#write('push', to, { trail: [...trail, search], overlays: 0 }, isSilent)
  }

  #write(mode: 'push' | 'replace', search: string, { trail, overlays }: StackEntry, isSilent = false): void {
    this.#last = { trail, overlays }
    this.#host.write(mode, search, this.#last, isSilent)
  }
}
