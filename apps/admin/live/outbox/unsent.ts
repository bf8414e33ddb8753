/**
 * Drafts, and messages that the node has not acknowledged. They are kept in the tab store, so that they survive a reload or an
 * ended session, and in the stored outbox if policy allows it, so that they survive closing the tab.
 */

import { type Items, readJson } from '../../lib/storage/items.ts'
import type { StoredOutbox } from '../offline/stored-outbox.ts'
import { isEmptyDraft, type SavedDraft, type Urgency } from './draft.ts'
import { merge, type PendingSend, type Sends } from './sends.ts'

const storageKey = 'holdfast-unsent'

interface Kept {
  person: string
  drafts: Record<string, string>
  /** By the keys of `drafts`. */
  urgencies?: Record<string, Urgency | undefined>
  alsoToChannel?: Record<string, true | undefined>
  replies?: Record<string, SavedDraft['reply']>
  sends: Record<string, readonly PendingSend[]>
}

type Outbox = Pick<StoredOutbox, 'initial' | 'setDraft' | 'setSends'>

export class Unsent {
  readonly #storage: Items
  readonly #kept: Kept
  readonly #outbox: Outbox | undefined
  readonly #listeners = new Set<() => void>()

  constructor(person: string, storage: Items, outbox?: Outbox) {
    this.#outbox = outbox
    this.#storage = storage
    const kept = readJson<Kept>(storage, storageKey)
    this.#kept = kept?.person === person ? kept : { person, drafts: {}, sends: {} }
    if (kept !== null && kept.person !== person) storage.write(storageKey, null)
    if (outbox === undefined) return
    for (const { key, ...draft } of outbox.initial.drafts)
      if (isEmptyDraft(this.draft(key))) this.#keep(key, draft)
    this.setSends(merge(this.sends, outbox.initial.sends))
  }

  /** Reports each change of a draft. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  draft(key: string): SavedDraft {
    return {
      text: this.#kept.drafts[key] ?? '',
      urgency: this.#kept.urgencies?.[key],
      alsoToChannel: this.#kept.alsoToChannel?.[key],
      reply: this.#kept.replies?.[key],
    }
  }

  /** The keys of the drafts that have text. */
  get draftKeys(): string[] {
    return Object.entries(this.#kept.drafts).flatMap(([key, text]) => (text.trim() === '' ? [] : key))
  }

  setDraft(key: string, draft: SavedDraft): void {
    this.#keep(key, draft)
    this.#outbox?.setDraft(key, draft)
    this.#write()
    for (const listener of this.#listeners) listener()
  }

  #keep(key: string, { text, urgency, alsoToChannel, reply }: SavedDraft): void {
    if (text === '') delete this.#kept.drafts[key]
    else this.#kept.drafts[key] = text
    this.#kept.urgencies = { ...this.#kept.urgencies, [key]: urgency }
    this.#kept.alsoToChannel = { ...this.#kept.alsoToChannel, [key]: alsoToChannel }
    this.#kept.replies = { ...this.#kept.replies, [key]: reply }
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
    this.#storage.write(storageKey, JSON.stringify(this.#kept))
  }
}
