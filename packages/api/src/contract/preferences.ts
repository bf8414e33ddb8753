/** A user's private preferences. No schemas here, so that a browser does not load the validator for them. */

export const notifyLevels = ['all', 'mentions', 'none'] as const
export type NotifyLevel = (typeof notifyLevels)[number]

/** The sequences of a thread's root, and of its first and last unread reply. */
export interface UnreadThread {
  root: number
  first: number
  last: number
  /** Only the replies and edits from this sequence on are unread. Default: `first`. */
  since?: number
  /** An unread reply that mentions the user. `ChannelState.mentions` has all of them. */
  mention?: number
}

/** One user's preferences for one channel. A field with its default value is absent. */
export interface ChannelPreferences {
  /** Default: `all`. */
  notify?: Exclude<NotifyLevel, 'all'>
  favourite?: true
  /** The user has marked the channel as unread from this message on. Read receipts are not affected. */
  unreadFrom?: number
  /** Sequences of saved messages, ascending. */
  saved?: number[]
  /** Threads with unread thread-only replies for this user, ordered by `last`. The core adds them. */
  unreadThreads?: UnreadThread[]
}

/** Whether a thread-only reply is unread, or the text that it got from `edit`. The channel's read receipt passes both unseen. */
export const isUnreadInThread = (
  { root, seq, edit }: { root: number | undefined; seq: number; edit: number },
  { unreadThreads = [] }: ChannelPreferences,
): boolean =>
  unreadThreads.some((thread) => thread.root === root && thread.first <= seq && (thread.since ?? 0) <= edit)

/** As `isUnreadInThread`, for the entry of a reply or of an edit. */
export function isUnreadReply(
  entry: {
    kind: string
    seq: number
    target?: number | undefined
    data?: { thread?: { root: number } } | undefined
  },
  preferences: ChannelPreferences,
): boolean {
  const seq = entry.kind === 'edit' ? (entry.target ?? 0) : entry.seq
  return isUnreadInThread({ root: entry.data?.thread?.root, seq, edit: entry.seq }, preferences)
}

/** The fields of a `prefer` frame; absent ones stay as they are. */
export interface PreferenceChange {
  notify?: NotifyLevel | undefined
  favourite?: boolean | undefined
  /** 0 clears the mark. */
  unreadFrom?: number | undefined
  /** Clears the unread thread with this `last`, so a reply that arrives meanwhile stays unread. */
  threadRead?: number | undefined
  /** The message that `saved` refers to. */
  seq?: number | undefined
  saved?: boolean | undefined
}

/** A daily period without notifications, in wall-clock time. It spans midnight if `to` is earlier than `from`. */
export interface QuietHours {
  /** `HH:MM`, inclusive. */
  from: string
  /** `HH:MM`, exclusive. */
  to: string
  /** IANA name, such as `Europe/Berlin`. */
  timeZone: string
}

export const languageCodes = ['en', 'de', 'es', 'fr', 'ar'] as const
export type LanguageCode = (typeof languageCodes)[number]

/** ISO 639-1 codes. A later version may store codes that this one lacks. */
export interface AccountLanguages {
  /** The user's choice for all browsers and pagers. Absent: each browser uses its own language. */
  language?: string
  /** The language of the user's browser, which pagers use without a choice. */
  browserLanguage?: string
}

export function withChange(before: ChannelPreferences, change: PreferenceChange): ChannelPreferences {
  const { notify = before.notify, favourite = before.favourite, unreadFrom = before.unreadFrom } = change
  const saved = new Set(before.saved)
  if (change.seq && change.saved === true) saved.add(change.seq)
  if (change.seq && change.saved === false) saved.delete(change.seq)
  const unreadThreads = before.unreadThreads?.filter(({ last }) => last !== change.threadRead) ?? []
  return {
    ...(notify !== undefined && notify !== 'all' && { notify }),
    ...(favourite === true && { favourite }),
    ...(unreadFrom ? { unreadFrom } : {}),
    ...(saved.size > 0 && { saved: [...saved].sort((a, b) => a - b) }),
    ...(unreadThreads.length > 0 && { unreadThreads }),
  }
}

interface QueuedOperation {
  kind: string
  target?: number
  data?: Record<string, unknown>
}

const defaults: ChannelPreferences = {}

/** A channel's preferences as they will be once the core has applied the operations that are queued at an edge node. */
export const withQueuedPreferences = (
  stored: ChannelPreferences | undefined,
  queue: readonly QueuedOperation[] = [],
): ChannelPreferences =>
  queue.reduce(
    (now, { kind, target, data }) =>
      kind === 'preference' ? withChange(now, { ...data, seq: target }) : now,
    stored ?? defaults,
  )
