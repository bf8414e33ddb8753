/**
 * Pairs the messages of an export with the stored ones. Channel, author and time identify a message, unless an author wrote several
 * in 1 millisecond. Those are paired by their text, and the rest in order, so that a deletion or another order loses none.
 */
import { channelNoOf } from '../../../state/keys.ts'
import type { EarlierEntries, StoredRow } from './earlier-entries.ts'
import { keyOf, partKey } from './entry-keys.ts'
import type { StagedExport, StagedMessage } from './staged-export.ts'

export interface MatchContext {
  sender: number | undefined
  /** The numbers of the channels that hold the staged channel's messages. */
  channelNos: number[]
  /** The text as it would be stored. */
  bodyOf(message: StagedMessage): string
  /** Whether the stored message may stand for one with another text. */
  mayDiffer(row: StoredRow, message: StagedMessage): boolean
}

export class MessageMatching {
  readonly #staged: StagedExport
  readonly #earlier: EarlierEntries
  /** The keys of the staged messages with the time `#at` that are already paired. */
  readonly #paired = new Set<string>()
  #at = 0
  #firstPartId = ''

  constructor(staged: StagedExport, earlier: EarlierEntries) {
    this.#staged = staged
    this.#earlier = earlier
  }

  /** Call it for each message, in order. @returns the client id of its stored copy, or else an unused one */
  clientIdOf(message: StagedMessage, context: MatchContext): string {
    if (message.part > 0) return partKey(this.#firstPartId, message.part)
    if (message.at !== this.#at) this.#paired.clear()
    this.#at = message.at
    if (!this.#paired.has(message.key)) this.#pair(message, context)
    this.#firstPartId = this.#earlier.clientIdOf(message.key)
    return this.#firstPartId
  }

  #pair(first: StagedMessage, { sender, channelNos, bodyOf, mayDiffer }: MatchContext): void {
    const earlier = this.#earlier
    if (sender === undefined || earlier.newestAt.size === 0) return
    const atTime = earlier.messagesAt(first.at, sender)
    if (atTime.length === 0 && earlier.find(sender, first.key) === undefined) return
    const messages = this.#staged.simultaneous(first)
    // A message that was dated in the future is stored with the time of its import.
    const byKey = messages.flatMap(({ key }) => earlier.find(sender, key) ?? [])
    const free = new Map(
      [...atTime, ...byKey]
        .filter(({ key }) => channelNos.includes(channelNoOf(key)))
        .map((row) => [row.clientId, row]),
    )
    for (const clientId of [...free.keys()]) for (let part = 1; free.delete(partKey(clientId, part));) part++

    const take = (message: StagedMessage, fits: (row: StoredRow) => boolean): boolean => {
      const own = free.get(message.key)
      const row = own !== undefined && fits(own) ? own : [...free.values()].find(fits)
      if (row === undefined) return false
      free.delete(row.clientId)
      earlier.setClientId(message.key, row.clientId)
      return true
    }
    const changed = messages.filter((message) => {
      const body = bodyOf(message)
      return !take(message, (row) => row.body === body)
    })
    // If the source has also deleted one, an edit could replace the wrong text.
    const isAmbiguous =
      [...free.values()].filter((row) => !earlier.isChangedHere(row)).length > changed.length
    const added = changed.filter(
      (message) =>
        !take(message, (row) => mayDiffer(row, message) && (!isAmbiguous || earlier.isChangedHere(row))),
    )
    for (const { key } of added) {
      let clientId = key
      while (earlier.find(sender, clientId) !== undefined) clientId = keyOf(clientId, 'next')
      earlier.setClientId(key, clientId)
    }
    for (const { key } of messages) this.#paired.add(key)
  }
}
