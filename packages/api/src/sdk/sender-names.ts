import type { NodeCalls } from './node-calls.ts'

/** Entries have only the IDs of their senders. This caches the display names from each channel's member list. */
export class SenderNames {
  readonly #names = new Map<string, string>()
  readonly #calls: Pick<NodeCalls, 'query'>

  constructor(calls: Pick<NodeCalls, 'query'>) {
    this.#calls = calls
  }

  set(person: string, name: string): void {
    this.#names.set(person, name)
  }

  /** Falls back to the ID. */
  async of(person: string, channel: string): Promise<string> {
    if (!this.#names.has(person)) {
      const members = await this.#calls
        .query<{ person: string; name: string }[]>('messages.marks', { channel })
        .catch(() => null)
      // The next message asks again.
      if (members === null) return person
      this.set(person, person)
      for (const { person: id, name } of members) this.set(id, name)
    }
    return this.#names.get(person) ?? person
  }
}
