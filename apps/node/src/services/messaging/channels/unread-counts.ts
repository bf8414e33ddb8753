/** Finds what a user has not read in a channel. Clients keep the result current with `@holdfast/api/client/unread`. */
import {
  lastRead,
  type MentionMap,
  mentionDetailsOf,
  mentionFields,
  unreadFields,
  unreadMentions,
} from '@holdfast/api/client/unread'
import type { ChannelState, SequenceRange } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { addsMention, type MentionedUser } from '@holdfast/api/contract/mentions'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { kindNumber, kindsWith } from '@holdfast/api/contract/operations'
import type Database from 'better-sqlite3'
import { notImportedSql } from '../../../state/imports/imported.ts'
import { messageKey, seqOf } from '../../../state/keys.ts'
import { addingEdit, editKeySql, MentionRows } from '../../../state/mention-rows.ts'
import { inChannelSql } from '../../../state/operations/thread-only-sql.ts'

const scanLimits = {
  /** Unread messages that are located in one channel: twice what is shown, so that deletions leave the count exact. */
  channelMessages: 2 * limits.unreadMessages,
  /** Entries that are examined for them. Most of them may be reactions. */
  channelEntries: 1000,
  /** Messages with a mention of anybody that are examined in one channel. */
  channelMentions: 500,
  /** For all channels of one user, and as many again for mentions. */
  personEntries: 5000,
  /** A query that finds few costs as much as this number of entries. */
  queryEntries: 25,
} as const

/** What the channels of one user may still examine. */
export interface Scan {
  entriesLeft: number
  mentionsLeft: number
  /** Called only if a channel has something unread. */
  user: () => MentionedUser
  personNo: number
}

export function scanFor({ id, no }: { id: string; no: number }, groupIds: () => readonly string[]): Scan {
  let user: MentionedUser | undefined
  return {
    entriesLeft: scanLimits.personEntries,
    mentionsLeft: scanLimits.personEntries,
    user: () => {
      user ??= { id, groups: groupIds() }
      return user
    },
    personNo: no,
  }
}

type Position = Pick<ChannelState, 'head' | 'floor' | 'read' | 'preferences'>
type Counts = Pick<ChannelState, 'unread' | 'unreadRanges' | 'mentions' | 'mentionDetails'>

interface EditRow {
  key: number
  id: string
  from: string
  target: number
  /** Of its message. */
  data: string
}

export class UnreadCounts {
  readonly #messages: Database.Statement<number[], number>
  readonly #edits: Database.Statement<number[], EditRow>
  readonly #editKey: Database.Statement<[number, string], number>
  readonly #mentions: MentionRows

  constructor(db: Database.Database) {
    this.#messages = db
      .prepare<number[], number>(
        `SELECT key FROM message WHERE key > ? AND key <= ? AND kind IN (${[...kindsWith('isUnread'), kindNumber('notice')]})
         AND sender <> ? AND (revision IS NULL OR body <> '') AND ${notImportedSql} AND ${inChannelSql}
         ORDER BY key DESC LIMIT ${scanLimits.channelMessages}`,
      )
      .pluck()
    this.#edits = db.prepare(
      `SELECT e.key, e.clientId AS id, p.id AS "from", e.target, m.data
       FROM message e CROSS JOIN message m ON m.key = ? + e.target CROSS JOIN person p ON p.no = e.sender
       WHERE e.key > ? AND e.key <= ? AND e.kind = ${kindNumber('edit')} AND instr(m.data, '"added":') > 0 ORDER BY e.key`,
    )
    this.#editKey = db.prepare<[number, string], number>(editKeySql).pluck()
    this.#mentions = new MentionRows(db)
  }

  /** Empty lists are left out. */
  of(channelNo: number, position: Position, scan: Scan): Counts {
    const after = lastRead(position)
    if (after >= position.head && !position.preferences?.unreadThreads) return { unread: 0 }
    const { ranges, scannedAfter } = this.#ranges(channelNo, after, position.head, scan)
    const { unread, unreadRanges } = unreadFields(ranges, after)
    const found = this.#mentioning(channelNo, position, scan)
    // An edit of a message that was read mostly comes soon after that message, so the oldest unread entries are examined too.
    const oldest = Math.min(scannedAfter, after + scanLimits.channelMessages)
    const spans: SequenceRange[] = [
      [after + 1, oldest],
      [scannedAfter + 1, position.head],
    ]
    for (const span of spans) this.#addEdits(found, channelNo, span, scan)
    const candidates = { mentions: [...found.keys()], mentionDetails: Object.fromEntries(found) }
    const isUnread = new Set(unreadMentions({ ...position, ...candidates }))
    const { mentions, mentionDetails } = mentionFields(
      new Map([...found].filter(([seq]) => isUnread.has(seq))),
    )
    return {
      unread,
      ...(unread > 0 && { unreadRanges }),
      ...(mentions.length > 0 && { mentions }),
      ...(Object.keys(mentionDetails).length > 0 && { mentionDetails }),
    }
  }

  /** The entries up to `scannedAfter`, which the scan has not reached, count as messages, so that nothing unread is hidden. */
  #ranges(
    channelNo: number,
    after: number,
    head: number,
    scan: Scan,
  ): { ranges: SequenceRange[]; scannedAfter: number } {
    const start = Math.max(after, head - Math.min(scanLimits.channelEntries, Math.max(0, scan.entriesLeft)))
    const keys =
      start < head
        ? this.#messages.all(messageKey(channelNo, start), messageKey(channelNo, head), scan.personNo)
        : []
    const seqs = keys.map(seqOf).reverse()
    const scannedAfter = seqs.length < scanLimits.channelMessages ? start : (seqs[0] ?? 0) - 1
    scan.entriesLeft -= Math.max(head - scannedAfter, scanLimits.queryEntries)
    const ranges: SequenceRange[] = scannedAfter > after ? [[after + 1, scannedAfter]] : []
    for (const seq of seqs) {
      const last = ranges.at(-1)
      if (last?.[1] === seq - 1) last[1] = seq
      else ranges.push([seq, seq])
    }
    return { ranges, scannedAfter }
  }

  /** The user's mentions after the read receipt, and in the spans of unread threads that the receipt has passed. */
  #mentioning(channelNo: number, position: Position, scan: Scan): MentionMap {
    const read = lastRead(position)
    const inThreads = (position.preferences?.unreadThreads ?? []).map(({ first, last }) => ({
      after: Math.max(first, position.floor) - 1,
      upTo: Math.min(last, read),
    }))
    const mentions: MentionMap = new Map()
    let left = Math.min(scanLimits.channelMentions, Math.max(scan.mentionsLeft, scanLimits.queryEntries))
    for (const span of [{ after: read, upTo: position.head }, ...inThreads.toReversed()]) {
      if (span.after >= span.upTo || left === 0) continue
      const range = { channelNo, ...span, scan: left }
      const { found, scanned } = this.#mentions.find(scan.user(), range, limits.unreadMessages)
      for (const { key, data } of found) {
        const edit = addingEdit(data, scan.user(), (id) => this.#editKey.get(key, id))
        mentions.set(seqOf(key), mentionDetailsOf(data, edit))
      }
      left -= scanned
      scan.mentionsLeft -= scanned
    }
    return mentions
  }

  /** Adds the mentions that the edits in a span have put into messages, which may have been read. */
  #addEdits(mentions: MentionMap, channelNo: number, [from, to]: SequenceRange, scan: Scan): void {
    if (from > to) return
    const keys = [0, from - 1, to].map((seq) => messageKey(channelNo, seq))
    for (const edit of this.#edits.all(...keys)) {
      const data: MessageData = JSON.parse(edit.data)
      if (addsMention({ ...edit, kind: 'edit', data }, scan.user()))
        mentions.set(edit.target, mentionDetailsOf(data, seqOf(edit.key)))
    }
  }
}
