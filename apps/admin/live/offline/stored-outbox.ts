/**
 * Drafts and unsent messages in the message store, shared by all tabs. Every tab submits the whole outbox in the order of
 * the message ids, which grow with time. The node stores an id once, so no tab has to be elected.
 */
import { isEmptyDraft, type SavedDraft } from '../outbox/draft.ts'
import type { PendingSend, Sends } from '../outbox/sends.ts'
import { noteWrite, readRows, writeRows } from './message-store.ts'

/** Beyond these limits, text is kept in the tab only. */
export const storedSendsMax = 500
const storedDraftsMax = 200
const channelName = 'holdfast-outbox'

export interface SendRow {
  channel: string
  send: PendingSend
}

interface DraftRow extends SavedDraft {
  key: string
}

export interface OutboxContents {
  sends: readonly SendRow[]
  drafts: readonly DraftRow[]
  /** The store could not be read, so it may hold further messages. */
  isIncomplete?: boolean
}

export async function readOutbox(person: string): Promise<OutboxContents> {
  const [sends, drafts] = await Promise.all([
    readRows<SendRow>(person, 'send'),
    readRows<DraftRow>(person, 'draft'),
  ])
  return { sends: sends ?? [], drafts: drafts ?? [], isIncomplete: sends === null }
}

export class StoredOutbox {
  readonly initial: OutboxContents
  readonly #person: string
  readonly #drafts: Set<string>
  /** The messages that this tab has written to the store or read from it, by id. */
  readonly #known = new Map<string, PendingSend>()
  #tabs: BroadcastChannel | null = null

  constructor(person: string, initial: OutboxContents) {
    this.#person = person
    this.initial = initial
    this.#drafts = new Set(initial.drafts.map(({ key }) => key))
    for (const { send } of initial.sends) this.#known.set(send.id, send)
  }

  /** Calls `onChange` when another tab has changed the outbox. Returns the function that ends this. */
  watch(onChange: () => void): () => void {
    const tabs = new BroadcastChannel(channelName)
    tabs.onmessage = onChange
    this.#tabs = tabs
    return () => {
      this.#tabs = null
      tabs.close()
    }
  }

  /** What other tabs have changed: new or retried messages, and the ids of those that were sent or discarded. Null: the store cannot be read. */
  async changes(): Promise<{ added: SendRow[]; removed: string[] } | null> {
    const before = new Map(this.#known)
    const rows = await readRows<SendRow>(this.#person, 'send')
    if (rows === null) return null
    const ids = new Set(rows.map(({ send }) => send.id))
    const added = rows.filter(({ send }) => {
      const known = before.get(send.id)
      return known === undefined || (known.failure !== null && send.failure === null)
    })
    for (const { send } of added) this.#known.set(send.id, send)
    return { added, removed: [...before.keys()].filter((id) => !ids.has(id)) }
  }

  setDraft(key: string, draft: SavedDraft): void {
    if (isEmptyDraft(draft)) this.#drafts.delete(key)
    else if (this.#drafts.size < storedDraftsMax) this.#drafts.add(key)
    else if (!this.#drafts.has(key)) return
    void writeRows(this.#person, 'draft', [[key, isEmptyDraft(draft) ? null : { key, ...draft }]])
  }

  /** Writes only this tab's changes, which leaves the rows of other tabs intact. */
  async setSends(sends: Sends): Promise<void> {
    // Attachments belong to the tab (files/upload-shelf.ts), and so does their message.
    const all = [...sends].flatMap(([channel, pending]) =>
      pending.filter((send) => send.withFiles !== true).map((send) => ({ channel, send })),
    )
    const ids = new Set(all.map(({ send }) => send.id))
    const removed = [...this.#known.keys()].filter((id) => !ids.has(id))
    for (const id of removed) this.#known.delete(id)
    const changed: SendRow[] = []
    for (const row of all) {
      const known = this.#known.get(row.send.id)
      if (known === undefined ? this.#known.size >= storedSendsMax : known.failure === row.send.failure)
        continue
      this.#known.set(row.send.id, row.send)
      changed.push(row)
    }
    const isFull = this.#known.size < all.length
    if (removed.length + changed.length > 0) {
      const isStored = await writeRows(this.#person, 'send', [
        ...removed.map((id) => [id, null] as const),
        ...changed.map((row) => [row.send.id, row] as const),
      ])
      if (!isStored) {
        // The next change writes them again.
        for (const { send } of changed) this.#known.delete(send.id)
        return
      }
      this.#tabs?.postMessage('changed')
    }
    if (isFull) noteWrite('send', false)
  }
}
