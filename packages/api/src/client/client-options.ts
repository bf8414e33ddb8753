import type { AckRequest } from '../contract/alarm-state.ts'
import type { ForwardRef } from '../contract/forwarding.ts'
import type { ChannelState, Entry, PresenceState, ServerFrame } from '../contract/frames.ts'
import type { Priority } from '../contract/names.ts'
import type { ConnectionOptions, StateChange } from './connection.ts'
import type { Gap } from './entry-feed.ts'
import type { OnDelayed } from './outbox.ts'
import type { MessageRef } from './queued.ts'

export interface ClientOptions extends ConnectionOptions {
  /** Asks for no entries, as a role that does not chat must. */
  queriesOnly?: boolean
  /** The newest sequence the application has, by channel id: the client goes on behind it. */
  since?: Readonly<Record<string, number>>
  /**
   * The timeline of `since`: the value of `client.branch` when it was stored. Without it, the client cannot detect that the node
   * was rolled back.
   */
  branch?: string
  /**
   * Where to begin in a channel that `since` does not name: with what comes from now on, behind this person's read
   * mark, at the oldest entry kept, or behind the sequence that a function gives. Default: `now`, with which a direct channel
   * that appears after the first connection begins behind what the person's devices have received.
   */
  begin?: 'now' | 'unread' | 'oldest' | ((channel: ChannelState) => number)
  /** Only these channels (by id) are followed; all of the person's when absent. */
  follow?: (channel: ChannelState) => boolean
  /** Whether entries that the application has handled are marked as delivered. Default: true. */
  markDelivered?: boolean
  /** Messages kept until they are acknowledged. */
  outboxEntries?: number
}

export interface ChangeOptions {
  /** The message's id; the same id makes the node store the message once. Made by the client when absent. */
  id?: string
  /** Cancels the message when aborted. It may still be stored if it was sent before. */
  signal?: AbortSignal
  /** Told each time that a node refuses it for now; it is sent again all the same. With it, a `spooled` message also outlasts a full disk. */
  onDelayed?: OnDelayed
}

export interface EditOptions extends ChangeOptions {
  /** Absent: a new message is plain text, and an edited one keeps its format. */
  format?: 'markdown'
}

export interface SendOptions extends EditOptions {
  priority?: Priority
  /** The message that this answers. */
  reply?: MessageRef
  /** Shows the reply only in its thread. Ignored for alarms, all-clears, urgent messages and `@channel`. */
  threadOnly?: boolean | undefined
  /** Ids of uploaded files that it carries. */
  files?: readonly string[]
  /** The message to forward. The text is then a comment, to which the node adds the quote. */
  forward?: ForwardRef | undefined
  /** Asks for acknowledgement. Without `priority`, the message is then urgent. */
  ack?: AckRequest | undefined
  /** The sender's name for the condition. Its messages with one key belong to one alarm. */
  alarmKey?: string | undefined
  /** The source's name for one period of the condition. */
  occurrence?: string | undefined
  /** Closes the sender's open alarm with this `alarmKey`. */
  allClear?: boolean | undefined
}

/**
 * The node goes on from a state that may be an earlier one: it has restarted, was restored or set back, or its cluster was
 * recovered without some nodes.
 */
export interface BranchChange {
  branch: string
  previous: string
  /**
   * Entries that the application has received and that no longer exist; usually none. The entries that now have their sequence
   * numbers follow as `entry` events.
   */
  undone: Gap[]
}

export interface ClientEvents {
  /** The person has joined or left a group; the IDs of all their groups, as in `person.groups`. */
  groups: string[]
  /** An entry of a followed channel. The next one comes when the handlers' promises are done. */
  entry: Entry
  /** Entries that retention had removed before they could be fetched. */
  gap: Gap
  /** Precedes the entries of a new timeline. Store its name with the positions, and discard the entries in `undone`. */
  branch: BranchChange
  state: StateChange
  /** The person's channels changed. */
  channel: Extract<ServerFrame, { t: 'channel' }>
  /** An entry waits at the node, whose line to the facility is cut; it comes as `entry` once it is stored. */
  pending: Extract<ServerFrame, { t: 'pending' }>
  marks: Extract<ServerFrame, { t: 'marks' }>
  presence: PresenceState[]
  /** The preferences of the user's account. Those for a channel come with `channel`. */
  preferences: Extract<ServerFrame, { t: 'preferences' }>
  /** A picture or status changed; only while presence is watched. */
  profile: Extract<ServerFrame, { t: 'profile' }>
  /** An alarm changed, or rings again. Frames are not replayed: load `alarms.list` after each connect. */
  alarm: Extract<ServerFrame, { t: 'alarm' }>
  /** The equipment alarms that wait in a spool. The node sends the list again after each connect, unless it is empty. */
  unstored: Extract<ServerFrame, { t: 'unstored' }>
  /** With the option `probes`: answer it with a `sound` frame. */
  probe: Extract<ServerFrame, { t: 'probe' }>
  typing: Extract<ServerFrame, { t: 'typing' }>
  /** The answer to a `query` frame; `client/live-queries` handles it. */
  result: Extract<ServerFrame, { t: 'result' }>
  notice: Extract<ServerFrame, { t: 'notice' }>
  /** Something went wrong that ends neither the connection nor a call of the application. */
  failure: Error
}
