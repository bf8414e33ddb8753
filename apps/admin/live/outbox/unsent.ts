/**
 * Drafts, and messages that the node has not acknowledged. They are kept in the tab's sessionStorage, so that they survive
 * a reload or an ended session, and in the stored outbox if policy allows it, so that they survive closing the tab.
 * Signing out removes them, and so does another person's sign-in.
 */

import type { StoredOutbox } from '../offline/stored-outbox.ts'
import { isEmptyDraft, type SavedDraft, type Urgency } from './draft.ts'
import { merge, type PendingSend, type Sends } from './sends.ts'

const storageKey = 'holdfast-unsent'
/** Holds the unsent answers to alarms (alarms/store/stored-alarms.ts). */
export const tabAnswersKey = 'holdfast-unsent-answers'

interface Kept {
  person: string
  drafts: Record<string, string>
  /** By the keys of `drafts`. Absent in the data of version 0.3.0. */
  urgencies?: Record<string, Urgency | undefined>
  alsoToChannel?: Record<string, true | undefined>
  sends: Record<string, readonly PendingSend[]>
}

type Outbox = Pick<StoredOutbox, 'initial' | 'setDraft' | 'setSends'>

/** Counts how often somebody signed out here. */
let signIn = 0

export class Unsent {
  readonly #signIn = signIn
  readonly #storage: Storage
  readonly #kept: Kept
  readonly #outbox: Outbox | undefined

  constructor(person: string, storage: Storage, outbox?: Outbox) {
    this.#outbox = outbox
    this.#storage = storage
    const kept = read(storage)
    this.#kept = kept?.person === person ? kept : { person, drafts: {}, sends: {} }
    if (kept !== null && kept.person !== person) storage.removeItem(storageKey)
    if (outbox === undefined) return
    for (const { key, ...draft } of outbox.initial.drafts)
      if (isEmptyDraft(this.draft(key))) this.#keep(key, draft)
    this.setSends(merge(this.sends, outbox.initial.sends))
  }

  draft(key: string): SavedDraft {
    return {
      text: this.#kept.drafts[key] ?? '',
      urgency: this.#kept.urgencies?.[key],
      alsoToChannel: this.#kept.alsoToChannel?.[key],
    }
  }

  setDraft(key: string, draft: SavedDraft): void {
    this.#keep(key, draft)
    this.#outbox?.setDraft(key, draft)
    this.#write()
  }

  #keep(key: string, { text, urgency, alsoToChannel }: SavedDraft): void {
    if (text === '') delete this.#kept.drafts[key]
    else this.#kept.drafts[key] = text
    this.#kept.urgencies = { ...this.#kept.urgencies, [key]: urgency }
    this.#kept.alsoToChannel = { ...this.#kept.alsoToChannel, [key]: alsoToChannel }
  }

  get sends(): Sends {
    return new Map(Object.entries(this.#kept.sends))
  }

  setSends(sends: Sends): void {
    this.#kept.sends = Object.fromEntries(sends)
    void this.#outbox?.setSends(sends)
    this.#write()
  }

  #write(): void {
    // A connection that ends with the session has a last word about what was on its way.
    if (this.#signIn !== signIn) return
    try {
      this.#storage.setItem(storageKey, JSON.stringify(this.#kept))
    } catch {
      // A browser that keeps nothing, or no more, still has it until the page is closed.
    }
  }
}

/** For somebody who signs out. */
export function forgetUnsent(): void {
  signIn += 1
  sessionStorage.removeItem(storageKey)
  sessionStorage.removeItem(tabAnswersKey)
}

function read(storage: Storage): Kept | null {
  try {
    return JSON.parse(storage.getItem(storageKey) ?? 'null')
  } catch {
    return null
  }
}
