/** All that a program sees of the SDK. Of the contract only files without schemas are here: the others need its validator. */

import type { AlarmReport } from '../contract/alarm-report-view.ts'
import type { CancelOptions } from './cancel-options.ts'
import type { Applied, Duty, Escalation, Silences } from './duty-api.ts'

export { ConnectionStoppedError, UnreachableError } from '../client/errors.ts'
export type {
  AlarmDay,
  AlarmFigures,
  AlarmReport,
  AlarmSourceFigures,
} from '../contract/alarm-report-view.ts'
export { type ErrorCode, HoldfastError } from '../contract/errors.ts'
export type { CancelOptions } from './cancel-options.ts'
export type * from './duty-api.ts'

export type Priority = 'normal' | 'high' | 'urgent'

/** Which messages of a channel notify the account's devices. Urgent messages always do. */
export type NotifyLevel = 'all' | 'mentions' | 'none'

export interface PageOptions extends CancelOptions {
  offset?: number
  /** 50 by default, at most 500. */
  limit?: number
}

export interface ReceiptsOptions extends PageOptions {
  /** `delivered` excludes those who have read the message. */
  state?: 'read' | 'delivered' | 'waiting'
}

export interface MemberPage {
  /** Each member's ID, display name, and highest delivered and read `seq`. */
  rows: { person: string; name: string; delivered: number; read: number }[]
  total: number
}

export interface Channel {
  id: string
  /** Of a direct channel `@` and the other person's name. */
  name: string
  topic: string
  /** Whether this program may send here. */
  mayPost: boolean
}

export interface EditOptions extends CancelOptions {
  /** Clients render the text as Markdown. Absent: a new message is plain text, and an edited one keeps its format. */
  format?: 'markdown'
}

export interface SendOptions extends EditOptions {
  priority?: Priority
  /** Sequence of the message that this one answers. */
  reply?: number
  /** Shows the reply only in its thread. Ignored for alarms, all-clears, urgent messages and `@channel`. */
  threadOnly?: boolean
  /** Your own id for the message, of up to 64 characters: sent again with the same one, it is stored once. */
  id?: string
  /** Ids of files that `upload` gave, or of a message that this program reads. */
  files?: readonly string[]
  /** Resolves as soon as an edge node has queued the message, instead of waiting for the end of an outage. */
  acceptQueued?: boolean
  /** Asks for acknowledgement within this deadline, such as `30s`, `10m`, `2h` or `1d`. The default priority is then `urgent`. */
  ack?: string
  /** `any`: the first acknowledgement closes the alarm. Default: `all`. */
  ackFrom?: 'any' | 'all'
  /** With `ack`: everyone answers "I am safe" or "I need help". */
  rollCall?: boolean
  /** With `ack`: asks only the members who hold a duty role now, or everyone if nobody does. */
  onShift?: boolean
  /** With `ack`, and not for a roll call: 1 answer from each of the channel's duty roles completes the alarm. */
  eachRole?: boolean
  /** Your name for the condition, of up to 200 characters. Your messages with one key belong to one alarm. */
  alarmKey?: string
  /** Your name for one period of the condition, such as its start time. With another value, a repeat is a new fault. */
  occurrence?: string
  /** Closes your open alarm with this `alarmKey`. */
  allClear?: boolean
}

/** Options of `acknowledge`. */
export interface AcknowledgeOptions extends CancelOptions {
  /** The alarm's `revision` that the user saw. If the alarm has changed since, the call fails with `conflict`. */
  revision?: string
  /** The answer to a roll call. */
  answer?: 'safe' | 'help'
}

/** A message that asks for acknowledgement, with its state. */
export interface Alarm {
  /** The channel's ID. */
  channel: string
  /** 0: it is queued at an edge node. */
  seq: number
  /** The whole current text. */
  text: string
  /** Earlier texts that nobody has acknowledged, newest first. Show them with `text`: an acknowledgement covers them. */
  earlierTexts?: string[]
  /** `taken`: acknowledged, and still active. `cleared`: over, but nobody has acknowledged it. */
  state: 'ringing' | 'taken' | 'cleared' | 'ended'
  /** It lists the events of a maintenance silence. */
  summary?: true
  /** The time at which the source reported the all-clear. */
  clearedAt?: Date
  /** The user may shelve its fault. */
  canShelve?: true
  /** Identifies the current text for `acknowledge`. */
  revision?: string
  /** Number of recipients who need help, if any. */
  helpRequests?: number
  /** The sender's name for the condition. */
  alarmKey?: string
  /** Display names of the people on duty, while the alarm rings only them. */
  onDuty?: string[]
  /** The end of the maintenance silence during which it neither rings nor escalates. */
  silencedUntil?: Date
  /** With `eachRole`: the channel's duty roles, each with the display name of the person who has answered for it. */
  roles?: { name: string; answeredBy: string | null }[]
  /** It must not ring this user, who can still acknowledge it. */
  standby?: true
  /** It was taken but not cleared, and asks for acknowledgement again. */
  reopened?: true
  /** The actions that the account may take now, such as `acknowledge`, `handBack`, `escalate`, `shelve`, `clear` and `markSafe`. */
  actions?: string[]
  /** Display name of the person who handed it back, so that it is `reopened`. */
  handedBackBy?: string
  /** The time at which this taken alarm rings again, unless it is cleared. */
  reopensAt?: Date
  at: Date
  /** Time until the deadline; 0: overdue. */
  remainingMs: number
  recipients: number
  acknowledged: number
  /** Display name of the first person who acknowledged. */
  takenBy: string | null
  /** Number of escalation steps that were posted. */
  step: number
  /** Null: it is open. An all-clear closes an alarm even if its `state` is still `cleared`. */
  closed: 'acknowledged' | 'all-clear' | 'cancelled' | 'expired' | null
}

export interface AlarmsOptions extends CancelOptions {
  /** Default: all channels of the account. */
  channel?: string
  /** Includes closed alarms. */
  all?: boolean
  /** Lists only the alarms that were taken but not cleared. */
  taken?: boolean
  /** Includes the cleared alarms that nobody has acknowledged. */
  unacknowledged?: boolean
}

export interface MarkSafeOptions extends CancelOptions {
  /** Undoes the mark. */
  remove?: boolean
  /** Also ends the person's request for help. Without it, such a request gives `conflict`. */
  endsHelp?: boolean
  /** The roll call's `revision`. If it has asked everyone again since, the error is `conflict`. */
  revision?: string
}

export interface ShelveOptions extends CancelOptions {
  /** Such as `2h`, up to `12h`. */
  duration: string
  reason: string
}

export interface AlarmReportOptions extends CancelOptions {
  /** Default: all channels of the account. */
  channel?: string
  /** The first day, as YYYY-MM-DD. */
  from?: string
  /** The last day. Default: today. */
  to?: string
  /** Length of the period, instead of `from`. 30 by default, at most 366. */
  days?: number
  /** Such as `Europe/Berlin`. Default: UTC. */
  timeZone?: string
}

/** A recipient of an alarm. */
export interface Recipient {
  /** Login name. */
  person: string
  personId: string
  displayName: string
  site: string | null
  received: boolean
  read: boolean
  acknowledged: boolean
  acknowledgedAt: Date | null
  /** The device that can ring now. */
  reachable: 'pager' | 'chat' | null
  /** Why `reachable` is null, such as `not-connected` or `sound-blocked`. */
  unreachableReason?: string
  /** The person has answered "I need help". */
  needsHelp?: true
  /** The time of the person's first request for help, also if it has ended. */
  helpRequestedAt?: Date
  /** The time at which the person withdrew their last request for help, or a leader marked them as safe. */
  helpEndedAt?: Date
  /** Display name of the roll call's leader who has answered for the person. */
  seenSafeBy?: string
  /** The alarm does not ring the person now, because others are on duty or because of maintenance. */
  standby?: true
}

/** The subscription to enter in the ntfy app. */
export interface Pager {
  id: string
  /** URL of the topic: `server`, then `topic`. */
  url: string
  server: string
  topic: string
  user: string
  /** The node stores only a hash. */
  password: string
  /** A pending pager needs an administrator's approval. */
  status: 'pending' | 'approved'
  approvalCode: string
}

export interface UploadOptions extends CancelOptions {
  /** As people see it, with its ending. */
  name: string
  /** Media type, such as `image/jpeg`, by which it is shown. */
  type?: string
  /** Uploads the original. Otherwise an image loses its metadata, and a file whose metadata cannot be removed is rejected. */
  keepMetadata?: boolean
  /** Told of the bytes that the node has. */
  onProgress?: (sent: number, total: number) => void
}

export interface DownloadOptions extends CancelOptions {
  /** Bytes that are there already. */
  from?: number
}

/** A file that a message carries. */
export interface MessageFile {
  id: string
  name: string
  /** Bytes. */
  size: number
  /** Media type, as its sender named it. */
  type: string
}

/** Where a message was stored. */
export interface Stored {
  id: string
  /** Its place in the channel. */
  seq: number
  at: Date
  /** It had been stored before, and this is its place. */
  duplicate: boolean
  /** Only with `acceptQueued`: an edge node has queued it, and `seq` is 0. */
  pending?: true
}

export interface Message {
  channel: Channel
  /** Place in the channel: 1, 2, 3, … */
  seq: number
  /**
   * `edit` and `delete` change the message `target`, whose text is now `text`. A `notice` is of the facility; messages from its `target` on are shown
   * in another way since, such as with a `lostNode`.
   */
  kind: 'text' | 'edit' | 'delete' | 'notice'
  /** As typed, with any Markdown markers. */
  text: string
  format: 'plain' | 'markdown'
  /** Whether it mentions this program: directly, by group or by `@channel`. */
  mentionsMe: boolean
  priority: Priority
  /** Set if the message asks for acknowledgement. */
  ack: { withinMs: number; from: 'any' | 'all' } | null
  alarmKey: string | null
  isAllClear: boolean
  /** It was sent during a maintenance silence, and should notify nobody. */
  isSilenced: boolean
  /** It was imported from another chat server. `onMessage` ignores such messages. */
  isImported: boolean
  /** Those that can be downloaded. */
  files: MessageFile[]
  at: Date
  /** The name is the id where the node does not tell it. */
  from: { id: string; name: string }
  /** Whether this program wrote it. */
  isOwn: boolean
  /** Sequence of the message that it answers, edits or deletes. */
  target: number | null
  /** The edge node that it came through after that was lost: it is not certain who wrote it. Null: there is no such doubt. */
  lostNode: string | null
  /** Of a message from `history`: its reactions, each with the ids of the people. */
  reactions: { emoji: string; people: string[] }[]
  /** Set on a `notice` that reports a reaction to the message `target`, or its removal. */
  reaction: { emoji: string; target: number; isRemoved: boolean } | null
  /**
   * Answers in the same channel. What a handler answers is stored once, also when the program was killed in the middle and handles
   * the message again.
   */
  reply(text: string, options?: Omit<SendOptions, 'reply'>): Promise<Stored>
}

export interface HistoryOptions extends CancelOptions {
  /** Only messages before or after this sequence: the newest before it, the oldest after it. */
  before?: number
  after?: number
  /** At most so many, up to 200. */
  limit?: number
}

export interface SearchOptions extends CancelOptions {
  /** Matches to skip, up to 10,000. */
  offset?: number
  /** Up to 100. Default: 30. */
  limit?: number
  /** For `before:`, `after:` and `on:`, such as `Europe/Berlin`. Default: the time zone of this computer. */
  timeZone?: string
}

export interface MentionsOptions extends CancelOptions {
  /** At most so many, up to 500. Default: 50. */
  limit?: number
}

export interface ConnectionStatus {
  /** `live`: messages come and go. `read-only`: they come, and none can be stored. `closed`: ended for good. */
  state: 'connecting' | 'live' | 'read-only' | 'closed'
  /** Address of the node. */
  node: string
  /** Why it is not live. */
  error?: Error
}

/** Where a text is kept that a program goes on with after a restart. Give each program one of its own. */
export interface Store {
  /** What `save` was given last; null at the first start. */
  load(): Promise<string | null>
  /** Resolves when the text will be there after a crash. */
  save(text: string): Promise<void>
}

export interface ConnectOptions extends CancelOptions {
  /** Address of a node, `https://host:port`, or of several, the best first. Others are learnt from the first that answers. */
  url: string | readonly string[]
  /** As `holdfast token create` shows it. */
  token?: string
  /** In the place of a token, for an account with a password. Its session is renewed when it ends. */
  user?: { name: string; password: string }
  /** Keeps how far the program is, so that a restart neither loses nor repeats anything. */
  store?: Store
  /** Where to begin in a channel the first time: with what comes from now on, or at the oldest message. Default: `now`. */
  begin?: 'now' | 'oldest'
  /** Name and version of the program, for the node's log. */
  program?: string
  /** Told of what ends nothing: an error in a handler, or why `connect` still waits. Default: `console.error`. */
  onError?: (error: Error) => void
}

/** The connection of a program. It outlives the loss of a node, and of the network. Refusals are a HoldfastError with a `code`. */
export interface Holdfast {
  /** Login name of the program. */
  readonly name: string
  /** The channels that the program is in. */
  readonly channels: Channel[]
  readonly status: ConnectionStatus
  readonly duty: Duty
  /** Maintenance silences. */
  readonly silences: Silences
  /**
   * Sends a text; resolves when the node has stored it for good. Until then it is repeated, at whichever node can take it.
   * @param channel name or id; `@name` is the direct channel with a person
   */
  send(channel: string, text: string, options?: SendOptions): Promise<Stored>
  /** Records a heartbeat without posting. It waits for a connection. An idle connection alone is no beat. */
  beat(options?: CancelOptions): Promise<void>
  /** Replaces the text of a message that this program wrote. */
  edit(channel: string, seq: number, text: string, options?: EditOptions): Promise<Stored>
  /** Deletes a message that this program wrote: its text goes, its place stays. */
  delete(channel: string, seq: number, options?: CancelOptions): Promise<Stored>
  /** Adds this program's reaction to a message, or removes it. `emoji` is one emoji, or a short name such as `eyes`. */
  react(
    channel: string,
    seq: number,
    emoji: string,
    options?: CancelOptions & { remove?: boolean },
  ): Promise<Stored>
  /** A page of a channel's members, ordered by display name. */
  members(channel: string, options?: PageOptions): Promise<MemberPage>
  /** A page of a message's recipients: the people who were members when it was sent, except its sender. */
  receipts(channel: string, seq: number, options?: ReceiptsOptions): Promise<MemberPage>
  /** Acknowledges an alarm. Only people are recipients, so this needs a `user` instead of a program's token. */
  acknowledge(channel: string, seq: number, options?: AcknowledgeOptions): Promise<void>
  /** The recipients of an alarm. Like `remind` and `cancelAlarm`, it is for the sender and the channel's managers. */
  acks(channel: string, seq: number, options?: CancelOptions): Promise<Recipient[]>
  /** Rings the recipients who have not acknowledged. */
  remind(channel: string, seq: number, options?: CancelOptions): Promise<void>
  cancelAlarm(channel: string, seq: number, options?: CancelOptions): Promise<void>
  /** Reports the fault of a taken alarm as fixed, so that it does not ring again. */
  clearAlarm(channel: string, seq: number, options?: CancelOptions): Promise<Applied>
  /** Lets a taken alarm ring again for the other recipients, with a new deadline. */
  handBack(channel: string, seq: number, options?: CancelOptions): Promise<Applied>
  /** Makes the next escalation step of a ringing alarm due at once. */
  escalate(channel: string, seq: number, options?: CancelOptions): Promise<Applied>
  /** Answers a roll call for the recipient with this `personId`. It is for the sender and the channel's managers. */
  markSafe(channel: string, seq: number, personId: string, options?: MarkSafeOptions): Promise<Applied>
  /** Keeps the fault of an alarm from ringing. Resolves with the `id` of its silence, which `silences.end` ends early. */
  shelve(channel: string, seq: number, options: ShelveOptions): Promise<Applied & { id: string }>
  /** Reads a channel's escalation, after replacing the fields in `changes`. It needs a `user` who manages the channel. */
  escalation(channel: string, changes?: Partial<Escalation>, options?: CancelOptions): Promise<Escalation>
  /** Statistics of the alarms that the account may read. */
  alarmReport(options?: AlarmReportOptions): Promise<AlarmReport>
  /** Open alarms, newest first; at most 500. */
  alarms(options?: AlarmsOptions): Promise<Alarm[]>
  /** Registers a phone with the ntfy app as a pager of the signed-in `user`. */
  addPager(name: string, options?: CancelOptions): Promise<Pager>
  /**
   * Sets the account's notification level for a channel; without `level` it only reads it. Resolves with the level. Handlers get
   * every message at any level.
   */
  notify(channel: string, level?: NotifyLevel, options?: CancelOptions): Promise<NotifyLevel>
  /**
   * Uploads a file, to be sent with a message; resolves with its id. A connection that breaks costs little, and at another node the
   * upload begins again. In Node `openAsBlob` of node:fs gives a file of the disk without reading it at once.
   */
  upload(content: Blob | Uint8Array, options: UploadOptions): Promise<string>
  /** The content of a file, in pieces. It ends without an error only when all of it came. */
  download(id: string, options?: DownloadOptions): AsyncGenerator<Uint8Array, void, void>
  /** Messages of the past, oldest first. */
  history(channel: string, options?: HistoryOptions): Promise<Message[]>
  /** The thread that contains the message `seq`: its root and all replies, oldest first. */
  thread(channel: string, seq: number, options?: CancelOptions): Promise<Message[]>
  /** Messages that match words, phrases, `-word` and the filters `from:`, `in:`, `has:file`, `before:`, `after:` and `on:`, newest first. */
  search(query: string, options?: SearchOptions): Promise<{ messages: Message[]; more: boolean }>
  /** The messages that mention this program, newest first. One that is queued at an edge node has `seq` 0. */
  mentions(options?: MentionsOptions): Promise<Message[]>
  /**
   * Calls the handler for each new message of others, or for those that the pattern finds. The next message comes when its promise
   * is done. Returns the function that ends this.
   */
  onMessage(handler: (message: Message) => unknown): () => void
  onMessage(pattern: RegExp, handler: (message: Message, match: RegExpExecArray) => unknown): () => void
  /** The same for all that comes: also edits, deletions, reactions and what this program writes. For displays. */
  onEntry(handler: (message: Message) => unknown): () => void
  /** The new messages of others as an endless loop. It ends when the connection is closed or the signal is aborted. */
  messages(options?: CancelOptions): AsyncGenerator<Message, void, void>
  /** Tells of each change of the connection. Returns the function that ends this. */
  onStatus(handler: (status: ConnectionStatus) => unknown): () => void
  /** Resolves when messages come and go; `connect` has waited for that. */
  live(options?: CancelOptions): Promise<void>
  /** Ends the connection. What no node has confirmed is kept in the store, and sent at the next start. */
  close(): Promise<void>
}
