/** Questions that the reader and search threads answer: reads of messages, which may take longer than a point read. */
import type { ThreadSummary } from '@holdfast/api/contract/frames'
import type { AlarmStatistics, AlarmStatisticsQuestion } from './alarm-statistics.ts'

export interface PageQuestion {
  channelNo: number
  channelId: string
  /** The first sequence that the reader may see. */
  from: number
  /** Entries below this sequence, the newest of them. */
  before?: number | undefined
  /** Entries above this sequence, the oldest of them. */
  after?: number | undefined
  limit: number
  /** Only urgent messages that are not deleted and were not sent by the person with this number. */
  urgentFor?: number
}
export interface PageAnswer {
  /** JSON texts of the entries joined by commas, oldest first. */
  text: string
  count: number
  /** Sequence of the last entry; 0: there is none. */
  newest: number
  /** Whether there are entries beyond the page in the direction asked. */
  more: boolean
}
export interface ThreadQuestion extends Omit<PageQuestion, 'urgentFor'> {
  /** Any entry of the thread. */
  seq: number
}
export interface ThreadAnswer extends Pick<PageAnswer, 'text' | 'more'> {
  rootSeq: number
  /** JSON text of the root; null: it does not exist, or the reader may not see it. */
  rootText: string | null
  summary: ThreadSummary | null
}
export interface SearchFilters {
  /** Words to search for; empty: every message that passes the other filters. */
  text: string
  /** Words and phrases that a message must not have. */
  excluded?: string[]
  senderNos?: number[] | undefined
  hasFile?: boolean
  /** Milliseconds since 1970; `since` is inclusive and `until` exclusive. */
  since?: number
  until?: number
}
export interface SearchQuestion extends SearchFilters {
  channels: { no: number; id: string; from: number }[]
  offset: number
  limit: number
}
export interface SearchAnswer {
  hits: { channelId: string; entry: string; snippet: string }[]
  more: boolean
  lag: number
}
export interface MentionsQuestion {
  user: { id: string; groups: string[] }
  /** In each, only messages after the sequence `after`. */
  channels: { id: string; channelNo: number; after: number }[]
  limit: number
}
export interface MentionsAnswer {
  /** JSON texts of the messages, newest first. */
  entries: string[]
  more: boolean
  /** How long it took. */
  ms: number
}
export interface PagerMessagesQuestion extends MentionsQuestion {
  channels: (MentionsQuestion['channels'][number] & { isDirect: boolean })[]
  /** Milliseconds since 1970, inclusive. */
  from: number
  /** Inclusive. Asks for messages that were already delivered: the scan is shorter, and the texts are cut to 1 character. */
  until?: number
}
export interface PagerMessage {
  /** The entry as JSON. */
  text: string
  /** The number of earlier messages of its class that exceed the limit. */
  omitted?: number
  /** It stands for the entries of its channel, up to this one, that were not scanned. */
  isScanLimit?: true
}
export interface StatsAnswer {
  messages: number
  files: { count: number; bytes: number }
  databaseBytes: number
  searchLag: number
}

export type ReaderCalls = {
  page: { question: PageQuestion; answer: PageAnswer }
  thread: { question: ThreadQuestion; answer: ThreadAnswer }
  pagerMessages: { question: PagerMessagesQuestion; answer: PagerMessage[] }
}

export type SearchCalls = {
  /** `ms`: how long it took. */
  search: { question: SearchQuestion; answer: SearchAnswer & { ms: number } }
  mentions: { question: MentionsQuestion; answer: MentionsAnswer }
  alarmStatistics: {
    question: AlarmStatisticsQuestion
    answer: { statistics: AlarmStatistics | null; ms: number }
  }
  stats: { question: null; answer: StatsAnswer }
  maintainIndex: { question: null; answer: null }
  pauseIndex: { question: boolean; answer: null }
}

export interface ReaderData {
  databaseFile: string
}
export interface SearchData extends ReaderData {
  searchFile: string
}
/** Entries were stored or expired; `busy` while the node has more urgent work than indexing. */
export interface Dirty {
  t: 'dirty'
  busy: boolean
  /** Numbers of the only channels that have changed; null: any may have. */
  channels: number[] | null
}
