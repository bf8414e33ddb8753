/**
 * Client protocol, version 1 (docs/reference/client-protocol.md). A WebSocket message carries one JSON frame or an
 * array of frames; every frame has a type `t`.
 */

import * as z from 'zod'
import type { AlarmFrame, UnstoredFrame } from './alarm-state.ts'
import type { ChannelFacts } from './channels.ts'
import type { ErrorCode } from './errors.ts'
import type { FileView } from './files.ts'
import { limits } from './limits.ts'
import type { MessageData } from './message-data.ts'
import { clientIdSchema, type EntryKind, idSchema, lineSchema, type Priority, seqSchema } from './names.ts'
import type { NodeText } from './node-text.ts'
import { operationSchemas, type QueuedTarget, type Summaries } from './operations.ts'
import type { ChannelPreferences, QuietHours } from './preferences.ts'
import type { Profile } from './profiles.ts'
import type { OperationKind } from './protocol.ts'

export { bodySchema, messageFilesSchema } from './operations.ts'
export { closeCodes, protocolVersion } from './protocol.ts'

/** The kinds of entry that a client knows; it gets a notice in place of any other optional kind. */
export const kindsSchema = z.array(z.string().max(32)).max(64)

/** Correlates a request frame with its answer. */
const requestId = z.union([z.int().min(0), z.string().max(limits.clientIdLength)])

export const clientFrames = {
  auth: z.object({
    t: z.literal('auth'),
    /** Session token; absent in a browser, whose cookie speaks. */
    token: z.string().max(512).optional(),
    /** DPoP proof (RFC 9449) over the hello's nonce; demanded of sessions bound to a device. */
    proof: z.string().max(4096).optional(),
    client: lineSchema(limits.displayNameLength).optional(),
    /** Branch of the places that the client has. */
    branch: z.string().max(limits.branchLength).optional(),
    /** Asks for `last` in the channels of `ready`. */
    previews: z.boolean().optional(),
    /** `false` asks for no `channel` frame when another member joins or leaves. */
    memberChanges: z.boolean().optional(),
    /** The client answers `probe` with `sound`. It is reachable only while its latest answer is `ready`. */
    probes: z.boolean().optional(),
    /** No write is to be stored before an earlier one that was refused for now. */
    ordered: z.boolean().optional(),
    kinds: kindsSchema.optional(),
  }),
  sync: z.object({
    t: z.literal('sync'),
    id: requestId.optional(),
    /** The newest sequence the client has, by channel id. */
    since: z
      .record(idSchema, seqSchema)
      .refine((r) => Object.keys(r).length <= limits.syncChannels, 'too many channels'),
    /** The first and the last entry that the client had and gave up, by channel id: for the operators to know. */
    lost: z
      .record(idSchema, z.tuple([seqSchema, seqSchema]))
      .refine((r) => Object.keys(r).length <= limits.syncChannels, 'too many channels')
      .optional(),
  }),
  ...operationSchemas,
  /** The device's proof (RFC 9449) over an entry that waits at a site, which has asked for it. */
  sign: z.object({ t: z.literal('sign'), id: clientIdSchema, proof: z.string().max(4096) }),
  mark: z.object({
    t: z.literal('mark'),
    channel: idSchema,
    delivered: seqSchema.optional(),
    read: seqSchema.optional(),
  }),
  history: z.object({
    t: z.literal('history'),
    id: requestId,
    channel: idSchema,
    /** Entries with a sequence below this, newest first to be cut, oldest first in the answer. */
    before: seqSchema.optional(),
    /** Entries with a sequence above this. */
    after: seqSchema.optional(),
    limit: z.int().min(1).max(limits.pageEntries).optional(),
    /** Only urgent messages of other people that are unread and not deleted. */
    unreadUrgent: z.boolean().optional(),
  }),
  presence: z.object({ t: z.literal('presence'), state: z.enum(['online', 'away']) }),
  sound: z.object({ t: z.literal('sound'), state: z.enum(['ready', 'blocked', 'frozen']) }),
  watch: z.object({ t: z.literal('watch'), presence: z.boolean(), devices: z.boolean().optional() }),
  query: z.object({
    t: z.literal('query'),
    id: z.int().min(0),
    /** A query of the API, such as `channels.get`. */
    path: z.string().max(100),
    input: z.unknown().optional(),
    /** Asks for each later result that differs. */
    subscribe: z.boolean().optional(),
    /** Asks for them while the page is hidden too. */
    background: z.boolean().optional(),
    /** Of the result that the client has. */
    version: z.string().max(64).optional(),
    /** The shortest wait between a change and its result. */
    delayMs: z.int().min(0).max(600_000).optional(),
  }),
  unsubscribe: z.object({ t: z.literal('unsubscribe'), id: z.int().min(0) }),
  visibility: z.object({ t: z.literal('visibility'), hidden: z.boolean() }),
  typing: z.object({ t: z.literal('typing'), channel: idSchema }),
  ping: z.object({ t: z.literal('ping'), id: requestId.optional() }),
} as const

export type ClientFrameType = keyof typeof clientFrames
type FrameSchema = (typeof clientFrames)[ClientFrameType]
export const clientFrameSchema = z.discriminatedUnion(
  't',
  Object.values(clientFrames) as [FrameSchema, ...FrameSchema[]],
)
export type ClientFrame = z.infer<typeof clientFrameSchema>

/** The replies that lead to a root message, without the deleted ones. */
export interface ThreadSummary {
  replies: number
  /** Sequence and time of the newest. */
  lastSeq: number
  lastAt: number
  /** The same figures for the thread-only replies among them; null: there are none. */
  threadOnly: { replies: number; lastSeq: number; lastAt: number } | null
}

/**
 * One entry of a channel. `edit` and `delete` name the entry they change in `target`; a `notice` with one says that entries from there on
 * are shown in another way since.
 */
export interface Entry extends Summaries {
  channel: string
  seq: number
  /** The sender's own id for it. */
  id: string
  /** Person id of the sender. */
  from: string
  /** Milliseconds since 1970. */
  at: number
  kind: EntryKind
  /** Current text; an edit entry carries its target's current text, a deleted one the empty text. */
  body: string
  priority?: Priority
  /** Sequence of the entry answered (text), edited or deleted. */
  target?: number
  /** Sequence of the newest edit or delete entry of this one. */
  revision?: number
  /** In a page, on a message that has replies and is not a reply itself. */
  thread?: ThreadSummary
  /** Set on a text entry that was deleted. */
  deleted?: true
  /** What it carries; an edit entry has what its target carries now. */
  files?: FileView[]
  /** When it was written, if that was during an outage, or if it was imported after newer entries; `at` is then later. */
  writtenAt?: number
  /** Name of the edge node that it, or its newest change, came through after that was lost: it is not certain who wrote it. */
  lostNode?: string
  /**
   * Of a message: its format and mentions; an edit entry has its target's. Of an annotation, such as a reaction: the fields of its
   * kind, which `body` describes in plain text.
   */
  data?: MessageData
}

export interface LastMessage {
  seq: number
  /** Person id of the sender. */
  from: string
  at: number
  /** Its beginning, as plain text on one line; empty if it was deleted. */
  text: string
  /** The whole text as an ID with values, if a node wrote it and it is short. */
  nodeText?: NodeText
  /** Never sent by a node. A client sets it while `text` holds the unparsed Markdown of a later entry. */
  format?: 'markdown'
}

/** The first and the last sequence, both included. */
export type SequenceRange = [from: number, to: number]

export interface MentionDetails {
  /** Sequence of the edit that added the mention. The mention is unread until `read` reaches it. */
  edit?: number
  /** The root of a thread-only reply. The mention is also unread while `unreadThreads` covers it. */
  thread?: number
}

export interface ChannelState extends ChannelFacts {
  /** The person's own marks. */
  delivered: number
  read: number
  /** Messages of others after `read`, without deleted ones and thread-only replies; at most `limits.unreadMessages`. */
  unread: number
  /** The sequences that `unread` counts, ascending and also beyond its limit. Absent: none. */
  unreadRanges?: SequenceRange[]
  /** Sequences of the messages with an unread mention of this person, ascending; the newest `limits.unreadMessages`. Absent: none. */
  mentions?: number[]
  /** By sequence, for those of `mentions` that can be unread although `read` has passed their message. */
  mentionDetails?: Record<number, MentionDetails>
  /** Whether this person may send here. */
  mayPost: boolean
  /** Set when this person may pin and unpin messages here. */
  mayPin?: true
  /** Sequences of the pinned messages, in order; absent when there are none. */
  pins?: number[]
  /** This user's private preferences; absent while all have their defaults. */
  preferences?: ChannelPreferences
  /** Only in a `ready` on another branch than the client's: newest sequence that both have with the same entry. */
  shared?: number
  /**
   * Changes when stored messages change without an entry, such as when a file expires or its sender is erased. A client that holds
   * messages then reads them again. Only its equality has a meaning.
   */
  historyVersion?: number
  /**
   * If `auth` asked for `previews`: the newest message that this person may read. A `channel` frame has it only when the channel is
   * added, or when `historyVersion` changes.
   */
  last?: LastMessage
  /** In place of `last`, for sorting: the time of the newest entry, or of the channel's creation if it has no message. */
  activeAt?: number
  /**
   * direct: the other person. With `peers`, the conversation as a whole: the channel's id, and the joined names of the others.
   * In both cases, `@` followed by `name` refers to the channel.
   */
  peer?: { id: string; name: string; displayName: string }
  /** direct, with 3 or more people: the others, by login name. */
  peers?: { id: string; name: string; displayName: string }[]
  /** direct: opened at this edge node during an outage, and not yet created at the core. */
  provisional?: true
}

export interface PresenceState {
  person: string
  state: 'online' | 'away' | 'offline'
  /** Milliseconds since 1970 of the last sign of life; null: never seen. */
  lastSeenAt: number | null
  /** Site from which an offline person last connected. Absent otherwise. */
  lastSite?: string
  devices: {
    id: string | null
    name: string
    platform: string
    state: 'online' | 'away'
    site: string
    since: number
    /** Name of the node that it is connected to; absent on a single node. */
    node?: string
  }[]
}

/** The line of an edge node to the facility. Times are milliseconds since 1970. */
export const coreLinkStateSchema = z.object({
  isConnected: z.boolean(),
  /** Since when it is so; absent when it never was since the node's start. */
  since: z.number().exactOptional(),
  /** Entries that wait at the site. */
  waiting: z.number(),
  /** Why the facility does not accept the site any more: nothing is taken there, and what waits has to be carried. */
  refused: z.string().exactOptional(),
  /** While it is cut: until when members can sign in at the site. */
  signInUntil: z.number().exactOptional(),
})
export type CoreLinkState = z.infer<typeof coreLinkStateSchema>

/** The `error` of a tRPC response. */
export interface QueryError {
  code: number
  message: string
  data: { httpStatus: number; holdfast: ErrorCode; retryAfterMs: number | null; text?: NodeText }
}

/** The answer to a `query`, or a change of a subscribed one. With only a `version`, the client's result is current. */
export interface ResultFrame {
  t: 'result'
  id: number
  /** The node's clock, as in `hello`. */
  at?: number
  version?: string
  data?: unknown
  error?: QueryError
  /** The client must make the call over HTTP. */
  fetch?: true
  /** This query has no subscriptions, so no other result follows. */
  once?: true
}

export type ServerFrame =
  | {
      t: 'hello'
      protocol: number
      node: string
      nodeName: string
      facility: string
      nonce: string
      version: string
      /** The node accepts `query`, `unsubscribe` and `visibility`. */
      queries: true
      /** The node's clock, milliseconds since 1970: a proof made by it is fresh however wrong the client's clock is. */
      at: number
    }
  | {
      t: 'ready'
      /** `groups`: IDs of the person's groups, for `mentionsUser`. */
      person: { id: string; name: string; displayName: string; role: string; groups: string[] }
      session: string
      device: string | null
      channels: ChannelState[]
      at: number
      /** Whether messages can be stored here now. */
      quorum: boolean
      /** On which branch of the past the sequences stand; absent from nodes that know of none. */
      branch?: string
      /** All that the client can have on the branch that it named is on this one too. */
      whole?: true
      /** Addresses of all members of the cluster, `https://host:port`; absent where there is none. */
      nodes?: string[]
      /** At an edge node. */
      home?: CoreLinkState
    }
  /** An entry that waits at this node, whose line to the facility is cut, with the time when it was written; to its sender it says that it is kept. */
  | ({
      t: 'pending'
      /** The facility has refused it: it waits no more. */
      refused?: true
      /** The core has applied an operation that stores no entry, such as a pin. */
      applied?: true
      /** The site has opened the sender's session by itself: home takes the entry by the signature of their device alone. */
      sign?: true
      kind: OperationKind
      /** The queued message that it answers or acts on. */
      queued?: QueuedTarget
    } & Pick<Entry, 'channel' | 'files' | 'id' | 'from' | 'at' | 'body' | 'priority' | 'target' | 'data'>)
  | { t: 'ack'; id: string; channel: string; seq: number; at: number; duplicate?: true }
  | ({ t: 'entry' } & Entry)
  | {
      t: 'page'
      channel: string
      id?: number | string
      entries: Entry[]
      floor: number
      head: number
      more: boolean
    }
  | { t: 'synced'; id?: number | string }
  | { t: 'marks'; channel: string; person: string; delivered: number; read: number }
  | { t: 'channel'; change: 'added' | 'updated'; channel: ChannelState }
  | { t: 'channel'; change: 'removed'; channel: { id: string } }
  /** The preferences of the user's account: after `ready`, and when they change. */
  | { t: 'preferences'; quietHours?: QuietHours; language?: string; browserLanguage?: string }
  | { t: 'presence'; people: PresenceState[] }
  | ({ t: 'profile' } & Profile)
  | ResultFrame
  | AlarmFrame
  | UnstoredFrame
  | { t: 'typing'; channel: string; person: string }
  /** The person has joined or left a group; replaces `person.groups` of `ready`. */
  | { t: 'groups'; groups: string[] }
  | { t: 'resync'; reason: string }
  /** The past goes on under another name; all that the client has is there. */
  | { t: 'branch'; branch: string }
  | {
      t: 'notice'
      level: 'info' | 'warning' | 'alert'
      /** `home`: an edge node's line to the facility was cut, something more waits there, or the line is back (`info`). */
      code: string
      message: string
      /** `message` as an ID with values, for translation. */
      text?: NodeText
      home?: CoreLinkState
    }
  | {
      t: 'error'
      code: ErrorCode
      message: string
      /** `message` as an ID with values, for translation. */
      text?: NodeText
      id?: number | string
      fatal?: true
      /** The refused alarm or urgent message rings from the node's spool, which stores it later under the same ID. */
      spooled?: true
      /** After so many milliseconds it is worth trying again, or the node goes on by itself. */
      retryAfterMs?: number
    }
  /** Asks for a `sound` frame; only if `auth` had `probes`. */
  | { t: 'probe' }
  | { t: 'pong'; id?: number | string }
