import type { Profile } from '@holdfast/api/contract/profiles'

/** The longest delay that `setTimeout` accepts. */
const maxDelayMs = 2 ** 31 - 1

/** Everybody's picture and status: a loaded list, corrected by live changes. Statuses disappear when they expire. */
export class ProfileStore {
  readonly #now: () => number
  readonly #listeners = new Set<() => void>()
  #profiles = new Map<string, Profile>()
  /** Changes that arrived during the newest load, which its list may lack. */
  #sinceLoad: Map<string, Profile> | null = null
  #timer: ReturnType<typeof setTimeout> | undefined
  /** Changes may have been missed. */
  isStale = true

  constructor(now: () => number) {
    this.#now = now
  }

  get(person: string): Profile | undefined {
    return this.#profiles.get(person)
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => {
      this.#listeners.delete(listener)
      // The node sends changes only while the chat is open.
      if (this.#listeners.size === 0) this.isStale = true
    }
  }

  set({ person, picture, status }: Profile): void {
    const profile = { person, picture, status }
    this.#profiles.set(person, profile)
    this.#sinceLoad?.set(person, profile)
    this.#changed()
  }

  /** A failed load keeps the known profiles and leaves the store stale. */
  async load(list: () => Promise<Profile[]>): Promise<void> {
    const changes = new Map<string, Profile>()
    this.#sinceLoad = changes
    this.isStale = false
    const loaded = await list().catch(() => null)
    if (this.#sinceLoad !== changes) return
    this.#sinceLoad = null
    if (loaded === null) this.isStale = true
    else this.#profiles = new Map([...loaded.map((each) => [each.person, each] as const), ...changes])
    this.#changed()
  }

  #changed(): void {
    const now = this.#now()
    let next = Number.POSITIVE_INFINITY
    for (const profile of this.#profiles.values()) {
      const until = profile.status?.until ?? Number.POSITIVE_INFINITY
      if (until <= now) this.#profiles.set(profile.person, { ...profile, status: null })
      else next = Math.min(next, until)
    }
    clearTimeout(this.#timer)
    if (Number.isFinite(next))
      this.#timer = setTimeout(() => this.#changed(), Math.min(next - now, maxDelayMs))
    for (const listener of this.#listeners) listener()
  }
}
