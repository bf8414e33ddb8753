/** Which conversations the browser stores, and how much of each. Pure functions. */
import type { ChannelState } from '@holdfast/api/contract/frames'
import { isChange } from '@holdfast/api/contract/protocol'
import { type Conversation, limited } from '../channels/conversation.ts'

export const storedConversationsMax = 20
export const storedEntriesMax = 60
/** Including the entries that have no row in the channel, such as replies in threads. */
const withHiddenEntriesMax = 200
/** Characters of message text per conversation. */
export const storedCharactersMax = 128_000

/** The newest entries that fit the limits and that retention has left. */
export function trim(conversation: Conversation, floor: number): Conversation {
  const retained = conversation.entries.filter(({ seq }) => seq >= floor)
  const entries = limited(retained, 'newer', { rows: storedEntriesMax, entries: withHiddenEntriesMax })
    // An edit is already applied to its message. Its own copy of the text would outlive a deletion.
    .map((entry) =>
      isChange(entry.kind) && entry.body !== ''
        ? { ...entry, body: '', ...(entry.data?.nodeText && { data: {} }) }
        : entry,
    )
  let characters = 0
  const tooOld = entries.findLastIndex(({ body }) => {
    characters += body.length
    return characters > storedCharactersMax
  })
  return { ...conversation, floor, entries: entries.slice(tooOld + 1) }
}

/**
 * The ids of the conversations to store: up to half are those opened last, and the rest have the newest messages.
 * @param opened most recent first
 */
export function chooseConversations(
  channels: ReadonlyMap<string, ChannelState>,
  opened: readonly string[],
): string[] {
  const active = [...channels.values()]
    .filter(({ head, archived }) => head > 0 && !archived)
    .sort((a, b) => (b.last?.at ?? 0) - (a.last?.at ?? 0))
  const recent = opened.filter((id) => channels.has(id)).slice(0, storedConversationsMax / 2)
  return [...new Set([...recent, ...active.map(({ id }) => id)])].slice(0, storedConversationsMax)
}
