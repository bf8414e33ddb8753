/** A page is a message that may ring a pager. This file decides which messages are pages, and for whom. */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { Entry } from '@holdfast/api/contract/frames'
import { addsMention } from '@holdfast/api/contract/mentions'
import { priorities } from '@holdfast/api/contract/names'
import { notifies } from '@holdfast/api/contract/notifications'
import type { ChannelPreferences } from '@holdfast/api/contract/preferences'
import { isRewrite } from '@holdfast/api/contract/protocol'
import type Database from 'better-sqlite3'
import { dutyNoticeOf } from '../../../../state/built-in-programs.ts'
import { firstReadable, mayRead } from '../../../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../../../state/directory.ts'
import type { EntriesEffect, PendingEffect } from '../../../../state/effects.ts'
import { messageKey } from '../../../../state/keys.ts'
import { type AccountPreferences, accountScope, preferenceSql } from '../../../../state/preferences.ts'
import type { AlarmBoard } from '../../runtime/alarm-board.ts'
import type { Say } from '../pager-languages.ts'
import type { Pager } from '../pager-registry.ts'
import { eventId } from './event-ids.ts'
import type { Item } from './notifications.ts'

export interface Page {
  /** A message that is queued at a site keeps its ID when the core stores it. */
  id: string
  /** `seq` is 0 while the message is queued at this site. */
  entry: Entry
  /** Whether it asks for acknowledgement. */
  isAlarm: boolean
  /** An all-clear may carry an instruction, so it reaches every member. It is silent unless it is urgent. */
  isAllClear?: true
  /** How its alarm ended before the pager had it. Such a page is silent. */
  outcome?: string
  /** The same in a user's language. It is not forwarded. */
  outcomeIn?: (say: Say) => string
  /** The number of earlier pages that a limit has dropped. Its notification counts them. */
  omitted?: number
  /** It only says that the catch-up has not scanned its channel up to this entry. */
  isScanLimit?: true
  /** Of a channel that this edge node does not replicate: its text, and its alarm if that is open. */
  forwarded?: { item: Item; alarmId: string | undefined }
}

const endsFault = ({ data }: Entry): boolean => data?.allClear === true && !data.noFault

/** An all-clear that addresses someone, by a mention or in a direct conversation, rings like any such message. */
export const pageOf = (entry: Entry, channel?: Pick<ChannelRecord, 'kind'>): Page => ({
  id: eventId(entry.writtenAt ?? entry.at, alarmId(entry)),
  entry,
  isAlarm: entry.data?.ack !== undefined,
  ...(entry.kind === 'text' &&
    endsFault(entry) &&
    !entry.data?.mentions &&
    channel?.kind !== 'direct' && { isAllClear: true }),
})

export function scanLimitPage({ channel, seq, at }: Entry): Page {
  const entry: Entry = { channel, seq, at, id: channel, from: '', kind: 'text', body: '' }
  return { ...pageOf(entry), isScanLimit: true }
}

/** Includes the dropped pages that they count. */
export const countOf = (pages: readonly Page[]): number =>
  pages.reduce((sum, { omitted = 0 }) => sum + 1 + omitted, 0)

/** Keeps the last `limit` pages, at least 1. The first of them counts the dropped ones. */
export function keepNewest(pages: Page[], limit: number): Page[] {
  const start = pages.length - Math.max(1, limit)
  if (start <= 0) return pages
  const omitted = countOf(pages.slice(0, start + 1)) - 1
  return pages.slice(start).with(0, { ...(pages[start] as Page), omitted })
}

/** Quotes within a message's text are escaped, so only the fields match. */
const pageFields = /"priority":"urgent"|"mentions":|"ack":|"allClear":|"kind":"edit"/

const isPage = (entry: Entry, channel: ChannelRecord): boolean =>
  entry.kind === 'edit'
    ? entry.priority === 'urgent' ||
      entry.data?.ack !== undefined ||
      entry.data?.mentions?.added !== undefined
    : entry.kind === 'text' &&
      !entry.deleted &&
      (channel.kind === 'direct' ||
        entry.priority === 'urgent' ||
        entry.data?.ack !== undefined ||
        endsFault(entry) ||
        entry.data?.mentions !== undefined)

type Targets = Pick<PageRules, 'isUrgent'>

/** An edit has no priority of its own, but the correction of an urgent message must ring too. */
const withPriority = (entry: Entry, channel: ChannelRecord, targets: Targets): Entry =>
  entry.kind === 'edit' && targets.isUrgent(channel.no, entry.target ?? 0)
    ? { ...entry, priority: 'urgent' }
    : entry

/** Ordinary channel messages are not even parsed. */
export function storedPages({ text }: EntriesEffect, channel: ChannelRecord, targets: Targets): Page[] {
  if (channel.kind !== 'direct' && !pageFields.test(text)) return []
  return (JSON.parse(`[${text}]`) as Entry[])
    .map((entry) => withPriority(entry, channel, targets))
    .filter((entry) => isPage(entry, channel))
    .map((entry) => pageOf(entry, channel))
}

/** The messages and edits among a site's queued operations. */
function queuedEntries(queue: readonly PendingEffect[], directory: Directory): Entry[] {
  return queue.flatMap(({ name, channelNo, personNo, clientId, at, body, priority, data, views, target }) => {
    const channel = directory.channelsByNo.get(channelNo)
    const from = directory.peopleByNo.get(personNo)?.id
    if ((name !== 'send' && name !== 'edit') || channel === undefined || from === undefined) return []
    const entry: Entry = {
      ...{ channel: channel.id, seq: 0, id: clientId, from, at, writtenAt: at, body },
      ...(name === 'send' ? { kind: 'text' } : { kind: 'edit', target: target ?? 0 }),
      ...(priority !== 0 && { priority: priorities[priority] }),
      ...(data && { data }),
      ...(views && { files: views }),
    }
    return entry
  })
}

export function queuedPages(
  queue: readonly PendingEffect[],
  directory: Directory,
  targets: Targets & Pick<PageRules, 'withOutcome'>,
): Page[] {
  return queuedEntries(queue, directory).flatMap((entry) => {
    const channel = directory.channels.get(entry.channel) as ChannelRecord
    const rated = withPriority(targets.withOutcome(entry), channel, targets)
    return isPage(rated, channel) ? pageOf(rated, channel) : []
  })
}

/** Applies a user's access rights and notification preferences. */
export class PageRules {
  readonly #directory: Directory
  readonly #preference: Database.Statement<[string, string], { value: string }>
  readonly #priority: Database.Statement<[number], { priority: number }>
  readonly #liveAlarms: Pick<AlarmBoard, 'overlay'>

  constructor({
    directory,
    db,
    liveAlarms,
  }: { directory: Directory; db: Database.Database; liveAlarms: Pick<AlarmBoard, 'overlay'> }) {
    this.#liveAlarms = liveAlarms
    this.#directory = directory
    this.#preference = db.prepare(preferenceSql)
    this.#priority = db.prepare('SELECT priority FROM message WHERE key = ?')
  }

  /** The core has not yet said whether a queued all-clear ends a fault, so the site's own alarms decide. */
  withOutcome(entry: Entry): Entry {
    const outcome = entry.data?.allClear && this.#liveAlarms.overlay.allClearData(entry)
    return outcome ? { ...entry, data: { ...entry.data, ...outcome } } : entry
  }

  isUrgent(channelNo: number, seq: number): boolean {
    return priorities[this.#priority.get(messageKey(channelNo, seq))?.priority ?? 0] === 'urgent'
  }

  rings(
    { entry, isAlarm, isAllClear, isScanLimit }: Page,
    { personId, personNo, createdAt }: Pager,
  ): boolean {
    const channel = this.#directory.channels.get(entry.channel)
    if (channel === undefined || !mayRead(channel, personNo) || entry.from === personId) return false
    if (entry.seq > 0 && (entry.seq < firstReadable(channel, personNo) || entry.at < createdAt)) return false
    // A corrected alarm rings through its original, and escalates again.
    if (isRewrite(entry.id)) return false
    const { repeats, stillActive, silenced } = entry.data ?? {}
    if (entry.kind === 'text' && (repeats || stillActive || (silenced && !isAlarm))) return false
    if (entry.kind === 'edit' && entry.target && entry.target < firstReadable(channel, personNo)) return false
    // `notifies` says the same, but an alarm to thousands should not read their preferences.
    if (entry.priority === 'urgent' || isAlarm || isScanLimit) return true
    // It is silent, and its alarm rings in a muted channel too.
    if (isAllClear) return true
    const groups = entry.data?.mentions?.groups && this.#directory.groupIdsOf(personId)
    const isMentioned = addsMention(entry, { id: personId, groups })
    if (!isMentioned && !endsFault(entry) && channel.kind !== 'direct') return false
    const recipient = {
      personId,
      isMentioned,
      isDirect: channel.kind === 'direct' && channel.members.size <= 2,
      level: this.#read<ChannelPreferences>(personId, channel.id).notify,
      // Alarms ring a holder during quiet hours, so the holder must know. The other duty notices are silent.
      quietHours: dutyNoticeOf(this.#directory, entry)
        ? null
        : this.#read<AccountPreferences>(personId, accountScope).quietHours,
    }
    return notifies(entry, recipient, entry.at)
  }

  #read<T>(personId: string, scope: string): T {
    return JSON.parse(this.#preference.get(personId, scope)?.value ?? '{}') as T
  }
}
