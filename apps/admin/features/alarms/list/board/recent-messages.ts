/** The messages of a conversation since an alarm began, with their thread replies: read from the history, then kept current by live entries. */
import { clientLimits } from '@holdfast/api/contract/client-limits'
import type { Entry } from '@holdfast/api/contract/frames'
import { isChange } from '@holdfast/api/contract/protocol'
import { revise } from '../../../../live/channels/conversation.ts'

/** The pages of history that are read, from the newest backwards. */
export const pagesMax = 25

export interface RecentMessages {
  /** Oldest first. */
  messages: readonly Entry[]
  /** Earlier messages exceed `pagesMax`. */
  isTruncated: boolean
}

interface Source {
  read(range: { before?: number; limit: number }): Promise<{ entries: Entry[]; more: boolean }>
  onEntry(listener: (entry: Entry) => void): () => void
}

interface Follower {
  isRecent(entry: Entry): boolean
  onChange(recent: RecentMessages): void
  onError(error: unknown): void
}

async function readRecent({ read }: Source, { isRecent }: Follower): Promise<RecentMessages> {
  let entries: Entry[] = []
  let hasEarlier = true
  for (let pages = 0; hasEarlier && pages < pagesMax; pages++) {
    const [oldest] = entries
    const page = await read({ limit: clientLimits.pageEntries, ...(oldest && { before: oldest.seq }) })
    entries = [...page.entries, ...entries]
    hasEarlier = page.more && page.entries[0] !== undefined && isRecent(page.entries[0])
  }
  return {
    messages: entries.filter((each) => each.kind === 'text' && isRecent(each)),
    isTruncated: hasEarlier,
  }
}

/** Applying an entry twice is harmless. */
function withEntry(recent: RecentMessages, entry: Entry): RecentMessages {
  const { messages } = recent
  if (isChange(entry.kind)) return { ...recent, messages: messages.map((each) => revise(each, entry)) }
  const isNew = entry.kind === 'text' && entry.seq > (messages.at(-1)?.seq ?? 0)
  return isNew ? { ...recent, messages: [...messages, entry] } : recent
}

/** An entry that arrives during the read is applied to its result. @returns the function that ends this */
export function followRecent(source: Source, follower: Follower): () => void {
  let isStopped = false
  let recent: RecentMessages | undefined
  const early: Entry[] = []
  const publish = (next: RecentMessages) => {
    recent = next
    if (!isStopped) follower.onChange(next)
  }
  const stop = source.onEntry((entry) => {
    if (recent === undefined) early.push(entry)
    else publish(withEntry(recent, entry))
  })
  readRecent(source, follower).then(
    (stored) => publish(early.reduce(withEntry, stored)),
    (error) => {
      stop()
      if (!isStopped) follower.onError(error)
    },
  )
  return () => {
    isStopped = true
    stop()
  }
}
