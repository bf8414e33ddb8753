/** Messages: inputs, views, and the service behind the procedures. */

import * as z from 'zod'
import { type Caller, listQuery, type Page, reference } from './calls.ts'
import { bodySchema, type Entry, kindsSchema, messageFilesSchema, type ThreadSummary } from './frames.ts'
import { limits } from './limits.ts'
import { clientIdSchema, idSchema, prioritySchema, seqSchema } from './names.ts'
import { alarmFields, formatSchema } from './operations.ts'
import { timeOfDaySchema, timeZoneSchema } from './time-schemas.ts'
import type { ZoneWarning } from './time-zone.ts'

export const messagesPage = z.object({
  /** By id or name. */
  channel: reference,
  before: seqSchema.optional(),
  after: seqSchema.optional(),
  limit: z.int().min(1).max(limits.pageEntries).default(50),
  kinds: kindsSchema.optional(),
})
export type MessagesPage = z.infer<typeof messagesPage>

export const receiptsQuery = listQuery
  .unwrap()
  .omit({ text: true })
  .extend({
    channel: reference,
    /** Selects this message's recipients: the people who were members when it was sent, except its sender. */
    seq: seqSchema.optional(),
    /** Needs `seq`. `delivered` excludes those who have read the message. */
    state: z.enum(['read', 'delivered', 'waiting']).optional(),
  })
export type ReceiptsQuery = z.infer<typeof receiptsQuery>
export type ReceiptState = NonNullable<ReceiptsQuery['state']>

export const receiptCountsQuery = z.object({
  channel: reference,
  seqs: z.array(seqSchema).min(1).max(limits.receiptMessages),
})
export type ReceiptCountsQuery = z.infer<typeof receiptCountsQuery>

export interface ReceiptCounts extends Record<ReceiptState, number> {
  seq: number
}

/** The highest sequence numbers that a member has received and read. */
export interface MemberReceipt {
  person: string
  name: string
  delivered: number
  read: number
}

/** `before` and `after` select replies, as they select entries in a page. */
export const messagesThread = messagesPage.omit({ kinds: true }).extend({
  /** Any message of the thread. */
  seq: seqSchema,
})
export type MessagesThread = z.infer<typeof messagesThread>

/** One page of a thread. */
export interface ThreadView {
  rootSeq: number
  /** Null: retention has removed it, or it precedes the history that the caller may read. */
  root: Entry | null
  /** Of the whole thread; null: it has no replies. */
  summary: ThreadSummary | null
  /** Oldest first. */
  replies: Entry[]
  /** Whether there are more replies in the direction asked. */
  more: boolean
  /** The page reflects at least the channel's entries up to this sequence. */
  head: number
}

export const messagesSearch = z.object({
  text: z.string().trim().min(1).max(limits.searchLength),
  /** By id or name. */
  channel: reference.optional(),
  from: idSchema.optional(),
  /** True: `text` may contain `from:`, `in:`, `has:file`, `before:`, `after:`, `on:` and `-word`. Otherwise all of it is searched for. */
  filters: z.boolean().optional(),
  /** For the dates of the filters: an IANA name such as `Europe/Berlin`, or an offset such as `+02:00`. Default: UTC. */
  timeZone: z
    .string()
    .regex(/^[\w+:/-]{1,64}$/)
    .optional(),
  offset: z.int().min(0).max(10_000).default(0),
  limit: z.int().min(1).max(100).default(30),
})
export type MessagesSearch = z.infer<typeof messagesSearch>

export const messagesMentions = z.object({
  /** Only those after the caller's read receipt. */
  unread: z.boolean().default(false),
  limit: z.int().min(1).max(limits.listRows).default(50),
})
export type MessagesMentions = z.infer<typeof messagesMentions>

export const channelInput = z.object({ channel: reference })

export const channelReceiptsQuery = channelInput.extend({
  /** If the channel has more members, the list is empty. */
  maxMembers: z.int().min(1).optional(),
})
export type ChannelReceiptsQuery = z.infer<typeof channelReceiptsQuery>

export const messageSent = z.object({ channel: idSchema, id: clientIdSchema })

export const messagePost = z.strictObject({
  /** By id or name. */
  channel: reference,
  text: bodySchema,
  priority: prioritySchema.optional(),
  /** Sequence of the message that it answers. */
  reply: seqSchema.optional(),
  /** Shows the reply only in its thread. */
  threadOnly: z.literal(true).optional(),
  /** The sender's own id for it: sent again with the same one, it is stored once. */
  id: clientIdSchema.optional(),
  /** Ids of the files that it carries, which were uploaded before. */
  files: messageFilesSchema.optional(),
  /** Absent: plain text. */
  format: formatSchema.optional(),
  ...alarmFields,
})
export type MessagePost = z.infer<typeof messagePost>

/** Where a message was stored. */
export interface PostedView {
  channel: string
  seq: number
  id: string
  /** Milliseconds since 1970. */
  at: number
  /** It had been stored before; this is its place. */
  duplicate?: true
  /** An edge node has queued it on its disk and shows it at the site; the core stores it later. `seq` is 0. */
  pending?: true
}

export const messagesExport = z.object({
  /** By id or name. */
  channel: reference,
  /** Milliseconds since 1970; the whole channel when absent. */
  from: z.int().min(0).optional(),
  to: z.int().min(0).optional(),
})
export type MessagesExport = z.infer<typeof messagesExport>

/** What an export takes: the entries from `first` to `last`. */
export interface ExportView {
  channel: string
  title: string
  first: number
  last: number
}

export const messagePin = z.object({ channel: idSchema, seq: seqSchema, pinned: z.boolean() })
export type MessagePin = z.infer<typeof messagePin>

export const quietHoursInput = z.object({
  /** Null turns them off. */
  quietHours: z
    .object({
      from: timeOfDaySchema,
      to: timeOfDaySchema,
      timeZone: timeZoneSchema,
    })
    .refine(({ from, to }) => from !== to, 'the start and the end must differ')
    .nullable(),
})
export type QuietHoursInput = z.infer<typeof quietHoursInput>

export const messageSettle = z.object({
  ids: z.array(clientIdSchema).min(1).max(limits.listRows),
  /** False: they are discarded. */
  post: z.boolean(),
})
export type MessageSettle = z.infer<typeof messageSettle>

export const programSettle = messageSettle.extend({
  /** By id or name. */
  program: reference,
})
export type ProgramSettle = z.infer<typeof programSettle>

/** Without `program`: all programs. */
export const programFilter = programSettle.pick({ program: true }).partial()
export type ProgramFilter = z.infer<typeof programFilter>

export interface SettleResult {
  /** These messages stay undelivered. */
  refused: { id: string; reason: string }[]
}

/** `body` is empty unless the caller may read the channel. */
export interface ProgramUndeliveredView extends UndeliveredView {
  /** The program's name. */
  program: string
}

/** A message of the caller that a node had acknowledged and that the facility does not have. */
export interface UndeliveredView {
  /** The sender's own id for it. */
  id: string
  /** Title of its channel; null: it is not known. */
  channelTitle: string | null
  body: string
  /** When it was acknowledged. */
  at: number
  /** Name of the node that had it. */
  node: string
  /** Why the facility refused it; null: it continued without that node. */
  reason: string | null
  kind: 'message' | 'edit' | 'alarm' | 'all-clear'
  priority: 'normal' | 'high' | 'urgent'
}

/** With the sequence 0 it waits at this site, whose line to the facility is cut. */
export interface SearchHit extends Entry {
  channelTitle: string
  fromName: string
  /** Plain text around the hit; hits stand between U+2068 and U+2069. */
  snippet: string
}

/** A message that mentions the caller. With the sequence 0 it is queued at this edge node. */
export interface MentionView extends Entry {
  channelTitle: string
  fromName: string
  unread: boolean
}

export interface MessagesApi {
  page(
    value: MessagesPage,
    caller: Caller,
  ): Promise<{ entries: Entry[]; floor: number; head: number; more: boolean }>
  thread(value: MessagesThread, caller: Caller): Promise<ThreadView>
  search(
    value: MessagesSearch,
    caller: Caller,
  ): Promise<{ hits: SearchHit[]; more: boolean; lag: number } & ZoneWarning>
  /** The messages that mention the caller, newest first. */
  mentions(value: MessagesMentions, caller: Caller): Promise<{ mentions: MentionView[]; more: boolean }>
  /** The caller's stored message with this client ID; null: there is none. */
  sent(value: z.infer<typeof messageSent>, caller: Caller): Promise<{ seq: number; at: number } | null>
  marks(
    value: ChannelReceiptsQuery,
    caller: Caller,
  ): Promise<{ person: string; name: string; delivered: number; read: number }[]>
  receipts(query: ReceiptsQuery, caller: Caller): Promise<Page<MemberReceipt>>
  receiptCounts(query: ReceiptCountsQuery, caller: Caller): Promise<ReceiptCounts[]>
  post(value: MessagePost, caller: Caller): Promise<PostedView>
  /** Notes in the audit log that the caller takes a copy, and says of what. */
  export(value: MessagesExport, caller: Caller): Promise<ExportView>
  pin(value: MessagePin, caller: Caller): Promise<void>
  setQuietHours(value: QuietHoursInput, caller: Caller): Promise<ZoneWarning>
  setAside(caller: Caller): Promise<UndeliveredView[]>
  settle(value: MessageSettle, caller: Caller): Promise<SettleResult>
  /** The undelivered messages of programs, oldest first. */
  undeliveredOfPrograms(value: ProgramFilter, caller: Caller): Promise<ProgramUndeliveredView[]>
  /** Resends undelivered messages in a program's name, or discards them. */
  settleForProgram(value: ProgramSettle, caller: Caller): Promise<SettleResult>
}
