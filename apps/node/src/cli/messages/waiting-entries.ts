import type { Client, ClientEvents } from '@holdfast/api/client'

/** An entry that waits at a site whose line is cut: it has no sequence yet. */
export type WaitingEntry = Omit<ClientEvents['pending'], 't' | 'refused' | 'applied' | 'sign'>
type Show = (entry: WaitingEntry) => Promise<void>

/** What waits at a site, shown behind what is stored: each once, though the node names it to every connection. */
export class WaitingEntries {
  /** By sender and id, each with the promise that it was shown. */
  readonly #entries = new Map<string, { entry: WaitingEntry; shown: Promise<void> | null }>()
  /** Showing an entry may first look up a name, so each waits for the one before it. */
  #previous: Promise<unknown> = Promise.resolve()
  #begun: { channel: string; show: Show } | null = null

  /** From the beginning of the connection: what waits is told first. */
  hear(client: Pick<Client, 'on'>): void {
    client.on('pending', ({ t: _, refused, applied, sign: __, ...entry }) => {
      const key = keyOf(entry)
      const hasEnded = refused || applied
      // An entry that is queued while this client connects can precede the node's list, which then repeats it in its place.
      if (hasEnded || this.#entries.get(key)?.shown === null) this.#entries.delete(key)
      if (!hasEnded && !this.#entries.has(key)) this.#entries.set(key, { entry, shown: null })
      void this.#showAll()
    })
  }

  /** What is stored was shown: resolves when what waits in the channel was shown, too. The next ones are shown as they come. */
  begin(channel: string, show: Show): Promise<unknown> {
    this.#begun ??= { channel, show }
    return this.#showAll()
  }

  /** The operations that this connection has seen queued in a channel, in order. */
  of(channel: string): WaitingEntry[] {
    return [...this.#entries.values()].map(({ entry }) => entry).filter((entry) => entry.channel === channel)
  }

  /** Resolves when an own one was shown. */
  async shown(entry: { from: string; id: string }): Promise<void> {
    await this.#entries.get(keyOf(entry))?.shown
  }

  #showAll(): Promise<unknown> {
    if (this.#begun === null) return Promise.resolve()
    const { channel, show } = this.#begun
    const here = [...this.#entries.values()].filter(
      ({ entry }) => entry.channel === channel && entry.kind !== 'preference',
    )
    for (const each of here.filter(({ shown }) => shown === null)) {
      each.shown = this.#previous.then(() => show(each.entry))
      this.#previous = each.shown.catch(() => {})
    }
    return Promise.all(here.map(({ shown }) => shown))
  }
}

const keyOf = ({ from, id }: { from: string; id: string }): string => `${from} ${id}`
