import type { ErrorCode } from '@holdfast/api/contract/errors'
import type { FileView } from '@holdfast/api/contract/files'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Operation } from './operations/codec.ts'

/** What a committed batch asks its node to do; told in order. */
export type Effect =
  | EntriesEffect
  /** Rows that memory must reload. With `members`, only the membership of these people in a channel or group has changed. */
  | { e: 'changed'; kind: RecordKind; id: string; members?: readonly string[] }
  | { e: 'marks'; marks: MovedReceipt[] }
  | { e: 'audit'; seq: number; event: string; hash: Uint8Array }
  /** Ids of files that are known now, and of those that are no more. */
  | { e: 'files'; added: string[]; removed: string[] }
  /** Entries up to this sequence are gone. */
  | { e: 'expired'; channelNo: number; floor: number }
  /** At an edge node: the core's channel has replaced this provisional one, or it was removed unused. */
  | { e: 'provisionalEnded'; id: string; channelNo: number }
  | PendingEffect
  /** At an edge node: home has stored what waited there, or had it already. */
  | { e: 'stored'; entry: PendingEffect; seq: number; at: number }
  /** At an edge node: home has refused what waited there. */
  | { e: 'refused'; entry: PendingEffect; code: ErrorCode; message: Text }

/** At an edge node whose link is down: an entry waits there for the core. */
export interface PendingEffect extends Operation {
  e: 'pending'
  /** Its files, as far as the edge node knows them. */
  views?: FileView[] | undefined
  at: number
}

/** New entries of one channel: the frames' JSON texts joined by commas, ready to be sent as they are. */
export interface EntriesEffect {
  e: 'entries'
  channelNo: number
  head: number
  count: number
  text: string
}

export type RecordKind =
  | 'person'
  | 'channel'
  | 'group'
  | 'session'
  | 'device'
  | 'setting'
  | 'node'
  | 'checkpoint'
  | 'branch'
  | 'edge'
  | 'former_edge'
  | 'profile'
  | 'picture'
  /** The account notices of the person with this ID. */
  | 'notice'
  /** A message that waits for its sender's decision; the id is theirs and the message's, with a blank between. */
  | 'set_aside'
  /** A user's preferences for a channel; the id is the user's and the channel's, with a space between. */
  | 'preference'
  /** The id is that of the source's account. */
  | 'source'
  /** A confirmed wording; the id is its source's and its own, with a space between. */
  | 'wording'
  /** An alarm was opened, changed or removed; the id is its `alarmId`. Only the first acknowledgement changes it. */
  | 'alarm'
  | 'alarm_recipients'
  /** Nodes have added to the timeline of the alarm with this ID. */
  | 'alarm_event'
  /** The id is the user's number and the alarm's ID; see `acknowledgementOf`. */
  | 'acknowledgement'
  /** Rows of messages that changed without an entry that says so; the id is `FIRST-LAST`, their keys. */
  | 'messages'
  /** The connection history or offline alert of a device; the id is its user's. */
  | 'device_detail'
  /** The use of a second factor, recovery code or linked identity; the id is its user's. */
  | 'credential'
  /** A message has gained or lost files; the id is its key. */
  | 'file_use'

export interface MovedReceipt {
  channelNo: number
  personNo: number
  delivered: number
  read: number
  /** Numbers of the people who wrote what the mark has passed. */
  authors: readonly number[]
}
