/**
 * What the core and an edge node say to each other, as JSON texts over one compressed WebSocket that the edge opens to the HTTPS port
 * of any core node.
 *
 * 1. The core says `hello` with a nonce.
 * 2. The edge answers `follow`: a proof of its key over the nonce (DPoP, RFC 9449). Each end closes the link if the other's
 *    version is too old.
 * 3. The core says `known`, and the edge says what it has: `place`. Until then the core takes no more than a few KB.
 * 4. The core sends `state` frames with everything that is newer, and from then on whatever changes. One with an
 *    index ends a state that the core had: the edge stores all up to it in one transaction, and then tells its clients.
 * 5. The edge shows who has signed in there (`show`), and says what they write (`say`) and how far they have read (`marks`).
 * 6. The core answers in `state` frames, never before the entries that an answer is about.
 *
 * A cluster member that cannot write answers a site's `place` with `read-only`. That link never becomes live, and omits steps 5 and 6.
 *
 * Binary frames are connections within the line (line-streams.ts), and both ends send the most urgent first (paced-line.ts).
 */

import type { EdgeCertify, LineSettings } from '@holdfast/api/contract/edges'
import type { ErrorCode } from '@holdfast/api/contract/errors'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { ProfilesPlace } from '../../state/profiles.ts'
import type { ReceiptRow } from '../../state/receipt-row.ts'
import type { WireEntry } from './entry-codec.ts'
import type { ReplicatedKind } from './replicated-tables.ts'

export const edgePath = '/edge/v1'
/** In the data folder of an edge node: what a restored core cannot take back. */
export const unreturnedFile = 'unreturned.jsonl'

export type WireRecord =
  | [kind: Exclude<ReplicatedKind, 'channel' | 'group'>, values: unknown[]]
  | [kind: 'group', values: unknown[], memberNos: number[]]
  /** With the lists of channel-lists.ts, in their order. */
  | [kind: 'channel', values: unknown[], ...lists: unknown[][]]
  /** A channel of the edge that it does not get any more. */
  | [kind: 'left', channelNo: number]
  | [kind: 'gone', of: ReplicatedKind, id: string]
  /** Changes to a member list that this link has already carried. */
  | [kind: 'members', of: 'channel' | 'group', id: string, deltas: MemberDelta[]]

/** Without a role, the person is not a member. */
export type MemberDelta = [personNo: number, role?: string, firstReadable?: number]

/** Channel number, sequence of the first, entries without a gap. */
export type WireEntries = [channelNo: number, first: number, entries: WireEntry[]]

/** Number, id, time, entries, index, whole; and channel number, branch number, head. */
export interface WireTimelines {
  rows: [number, string, number, number, number, number][]
  heads: [number, number, number][]
}

/** Number of the question; then a value and its time, or why not. */
export type Answer =
  | [n: number, value: unknown, at: number]
  | [n: number, code: ErrorCode, message: string, retryAfterMs: number | null, text?: NodeText]

export interface HelloFrame {
  t: 'hello'
  nonce: string
  at: number
  /** A core that states none is too old. */
  version?: string
}
export interface StateFrame {
  t: 'state'
  /** Time of the newest commit, ms since 1970. */
  at: number
  /** What was said up to here is the state of the core at this index. */
  index?: number
  /** The edge has all that the core has, and may speak. */
  live?: true
  /** Version of the core; all records come, and those that do not are gone. */
  all?: string
  /** With `all`: the `edgeVersion` that this full copy was made for. */
  copiedFor?: string | undefined
  branches?: WireTimelines
  /** Entries after these are no more at the core. */
  back?: [channelNo: number, head: number][]
  /** With `back`: the number of this edge node, which its own entries have. */
  edgeNo?: number
  records?: WireRecord[]
  entries?: WireEntries[]
  marks?: ReceiptRow[]
  answers?: Answer[]
}
/** An ephemeral message in either direction, such as presence, typing or a node call. It is never stored or resent. */
export interface TellFrame {
  t: 'tell'
  kind: string
  payload: unknown
}
/** The kind of the message with a node's unstored alarms, on edge links and peer links. */
export const unstoredKind = 'unstored-alarms'
/** The kind of heartbeat reports. They decide on alarms, so no quota delays them. */
export const heartbeatsKind = 'heartbeats'
/** What an administrator says of the line, for the edge's end of it. */
export interface LineFrame {
  t: 'line'
  settings: LineSettings
}
/** The link carries unstored alarms and any newer state. The site may only subscribe pagers, and gets no answers. */
export interface ReadOnlyFrame {
  t: 'read-only'
  forwardsPages: boolean
}
export type CoreFrame = HelloFrame | ReadOnlyFrame | { t: 'known' } | LineFrame | StateFrame | TellFrame

export interface TellOptions {
  /** Sends a `tell` frame in the link's urgent class, which has no quota. */
  isUrgent?: boolean
}

/** What an edge has. */
export interface ReplicaPosition {
  index: number
  /** Version of the core when all records came last. */
  version: string
  /** The edge node's own version, which a courier has no handshake to report. */
  edgeVersion?: string | undefined
  /** `copiedFor` of its last full copy. Another version may store more tables or columns, and so gets a new one. */
  copiedFor?: string | undefined
  /** Absent from a relay. */
  profiles?: ProfilesPlace | undefined
  /** The IDs of the sources whose confirmed wordings it has. */
  wordings?: string[] | undefined
  /** The newest branch. */
  branch: string
  /** The newest entry of each channel, by its number. */
  heads: [channelNo: number, head: number][]
  /** When it heard of a state last, by the core's clock. */
  at?: number | undefined
  /** Numbers of the channels that have no members there: it has not followed them since they left the scope. */
  left?: number[] | undefined
  /** Keys of messages that it needs again: home has lost an edit or deletion of them. */
  stale?: number[] | undefined
  /** The token hashes of a gateway's sessions with `unrecordedMark`. */
  unrecorded?: string[] | undefined
  /** The entry that was stored last: a core that was rolled back while it ran has the same timeline, and perhaps as many entries. */
  newest?: [channelNo: number, seq: number, name: string] | undefined
}

/** What the entry with a key is, whatever sequence it has: a core that is rolled back gives those again. */
export const entryNameSql = "SELECT sender || ' ' || clientId AS name FROM message WHERE key = ?"

/** In a gateway's copy of `shownOn`: the log has not yet recorded the session's use there. */
export const unrecordedMark = 'unrecorded'
/** Token hashes in 1 `place`. */
export const maxUnrecorded = 100_000

/** Keys in one `stale`. */
export const mostStale = 1000

/** What proves that somebody has signed in at the edge: it knows the hash of their token from nowhere else. */
export interface SessionProof {
  personNo: number
  /** SHA-256 of the session's token, hex. */
  tokenHash: string
  /** Of a session that is bound to a device: the proof that its client gave, over this nonce of the edge. */
  proof: string | null
  nonce: string
}

/** Who wrote an entry that waits, and where: by ids, because a core that is rolled back gives its numbers again. */
export interface Writer {
  person: string
  /** When their account had changed last, as far as the edge knew. */
  changedAt: number
  channel: string
  /** In a direct channel, the id of the other person, if that was recorded. */
  peer?: string | undefined
  /** Null: home had stored the entry, and has lost it. */
  session: string | null
  /** Name of the entry that it changes or answers, as `entryNameSql` gives it. */
  about?: string | undefined
  /** Of an edit: the target's last edit at the site, by sequence (0: none) and name, if that was recorded. */
  revision?: { seq: number; name?: string | undefined } | undefined
  /** Why the core refused one of its files, which makes the entry an undelivered message. */
  refusal?: string | undefined
  /** The command of the message that it is a part of (split-files.ts). */
  splitFrom?: unknown
}

/** The log command of an operation; if it has waited for the line, when it was written, the device's proof over it if it was asked for, and its writer. */
export type Forwarded<Command = unknown> = [
  n: number,
  command: Command,
  writtenAt: number | null,
  proof?: string | null,
  writer?: Writer | null,
]

export type EdgeFrame =
  | { t: 'follow'; edge: string; version: string; proof: string }
  | { t: 'place'; place: ReplicaPosition }
  | ({ t: 'show'; n: number } & Omit<SessionProof, 'personNo'>)
  /** Who had the token has signed out while the line was cut. */
  | { t: 'end'; n: number; tokenHash: string }
  | { t: 'say'; said: Forwarded[] }
  | { t: 'marks'; marks: ReceiptRow[] }
  | TellFrame
  /** A `PagerRequest`. Sent only after the core's invitation. */
  | { t: 'pager'; n: number; request: unknown }
  /** Answered with an EdgeCertificate. */
  | ({ t: 'certify'; n: number } & EdgeCertify)
  /** Answered when the core knows what every node had acknowledged, and has said it. */
  | { t: 'ask'; n: number }

export const isRefusal = (answer: Answer): answer is Extract<Answer, { 3: unknown }> => answer.length >= 4

/** Home does not hear the one who wrote the entry: it waits until they sign in again. */
export const isMute = (answer: Answer): boolean => isRefusal(answer) && answer[1] === 'unauthenticated'

/** Home can neither store the entry nor set it aside: after how long it is said again, while others go on. Null: it is not so. */
export const putOffMs = (answer: Answer): number | null => (isRefusal(answer) ? answer[3] : null)

/** The core's answer to a write by a user that it lacks. Never reword it: every release sends and compares this exact text. */
export const unknownWriter = 'Home was set back to an earlier state, which lacks who wrote this.'

/** The entry stays in the outbox. */
export const isUndecided = (answer: Answer): boolean => isMute(answer) || putOffMs(answer) !== null
