import { limits } from '@holdfast/api/contract/limits'
import { priorities } from '@holdfast/api/contract/names'
import { kindNumber, operationRules } from '@holdfast/api/contract/operations'
import type Database from 'better-sqlite3'
import { annotationsOf } from '../state/apply/annotations.ts'
import { type EntryFields, entryText, lostNodeOf } from '../state/entry-text.ts'
import { messageKey, seqOf } from '../state/keys.ts'
import { withoutHiddenEdits } from '../state/operations/hidden-edits.ts'
import type { PageAnswer, PageQuestion, ThreadAnswer, ThreadQuestion } from './protocol.ts'
import { summaryOf, Threads } from './threads.ts'

export interface EntryRow extends EntryFields {
  /** Current text and files of the entry that an edit changes. */
  targetBody: string | null
  targetFiles: string | null
}

/**
 * An edit entry stores no text: it shows what its target says now, so that deleted words are gone everywhere. Who wrote a message is
 * uncertain when it, or its newest change, came through an edge node that was lost.
 */
export const entryColumns = `m.key, m.clientId, m.at, m.kind, m.priority, m.target, m.revision, m.body, m.files, m.writtenAt, p.id AS fromId,
  CASE WHEN m.kind = 1 THEN (SELECT t.data FROM message t WHERE t.key = m.key - m.key % 4294967296 + m.target) ELSE m.data END AS data,
  CASE WHEN m.kind = 1 THEN (SELECT t.body FROM message t WHERE t.key = m.key - m.key % 4294967296 + m.target) END AS targetBody,
  CASE WHEN m.kind = 1 THEN (SELECT t.files FROM message t WHERE t.key = m.key - m.key % 4294967296 + m.target) END AS targetFiles,
  coalesce(${lostNodeOf('m')}, CASE WHEN m.revision IS NOT NULL
    THEN (SELECT ${lostNodeOf('r')} FROM message r WHERE r.key = m.key - m.key % 4294967296 + m.revision) END) AS lostNode`

/** JSON text of one entry. */
export const storedEntryText = (row: EntryRow, channelId: string): string =>
  `{${entryText(row.targetBody === null ? row : { ...row, body: row.targetBody, files: row.targetFiles }, channelId)}`

/** Reads pages of a channel's entries, each one range scan of the message table, and pages of threads. */
export class Pages {
  private readonly forward: Database.Statement
  private readonly backward: Database.Statement
  private readonly annotations: Database.Statement<number[], { kind: number; from: string; data: string }>
  private readonly one: Database.Statement<[number], EntryRow>
  private readonly threads: Threads

  constructor(db: Database.Database) {
    this.one = db.prepare(
      `SELECT ${entryColumns} FROM message m JOIN person p ON p.no = m.sender WHERE m.key = ?`,
    )
    this.threads = new Threads(db)
    const from = `SELECT ${entryColumns} FROM message m JOIN person p ON p.no = m.sender WHERE m.key > ? AND m.key < ?
      AND (@urgentFor IS NULL OR (m.priority = ${priorities.indexOf('urgent')} AND m.kind = 0 AND m.sender <> @urgentFor AND m.body <> ''))
      ORDER BY m.key`
    // With a bare parameter as its limit, SQLite would compile the statement again for every call.
    this.forward = db.prepare(`${from} LIMIT +?`)
    this.backward = db.prepare(`${from} DESC LIMIT +?`)
    this.annotations = db.prepare(
      `SELECT a.kind, p.id AS "from", a.data FROM ${annotationsOf.from} CROSS JOIN person p ON p.no = a.sender WHERE ${annotationsOf.where} ORDER BY a.key`,
    )
  }

  /** Adds the summaries of a message's annotations to its JSON text, so that a client need not read the later entries. */
  private withSummaries(text: string, { key, kind, body }: EntryRow, channelNo: number): string {
    if (kind !== 0 || body === '') return text
    const rows = this.annotations.all(seqOf(key), key, messageKey(channelNo + 1, 0))
    if (rows.length === 0) return text
    const summaries = operationRules.map((rule) => {
      const own = rows.filter((row) => row.kind === kindNumber(rule.kind))
      return rule.summarize?.(own.map(({ from, data }) => ({ from, data: JSON.parse(data) })))
    })
    return JSON.stringify(Object.assign(JSON.parse(text), ...summaries))
  }

  /** Adds the summary of its replies to the JSON text of a root message. */
  private withThread(text: string, { key, kind, target }: EntryRow, from: number): string {
    const summary = kind === 0 && target === null ? summaryOf(this.threads.replies(key, from)) : undefined
    return summary === undefined ? text : `${text.slice(0, -1)},"thread":${JSON.stringify(summary)}}`
  }

  thread({ channelNo, channelId, from, seq, before, after, limit }: ThreadQuestion): ThreadAnswer {
    const textAt = (key: number) => {
      const row = this.one.get(key)
      return row && this.withSummaries(storedEntryText(row, channelId), row, channelNo)
    }
    const rootSeq = this.threads.rootOf(channelNo, seq, from)
    const rootKey = messageKey(channelNo, rootSeq)
    const replies = this.threads.replies(rootKey, from)
    const wanted = replies.filter(
      ({ key }) => seqOf(key) > (after ?? 0) && (before === undefined || seqOf(key) < before),
    )
    if (after === undefined) wanted.reverse()
    const texts: string[] = []
    let bytes = 0
    let more = false
    for (const { key } of wanted) {
      more = texts.length === limit || bytes > limits.pageBytes
      if (more) break
      // Retention may have removed the row since the walk.
      const text = textAt(key)
      if (text === undefined) continue
      bytes += Buffer.byteLength(text)
      texts.push(text)
    }
    if (after === undefined) texts.reverse()
    return {
      rootSeq,
      rootText: (rootSeq < from ? undefined : textAt(rootKey)) ?? null,
      summary: summaryOf(replies) ?? null,
      text: texts.join(','),
      more,
    }
  }

  page({ channelNo, channelId, from, before, after, limit, urgentFor }: PageQuestion): PageAnswer {
    const low = messageKey(channelNo, Math.max(after ?? 0, from - 1))
    const high = before === undefined ? messageKey(channelNo + 1, 0) : messageKey(channelNo, before)
    const ascending = after !== undefined
    const filter = { urgentFor: urgentFor ?? null }
    const rows = (ascending ? this.forward : this.backward).all(low, high, limit + 1, filter) as EntryRow[]
    const texts: string[] = []
    let bytes = 0
    for (const row of rows) {
      if (texts.length === limit || bytes > limits.pageBytes) break
      const text = this.withThread(
        this.withSummaries(withoutHiddenEdits(storedEntryText(row, channelId), from), row, channelNo),
        row,
        from,
      )
      bytes += Buffer.byteLength(text)
      texts.push(text)
    }
    if (!ascending) texts.reverse()
    const last = ascending ? rows[texts.length - 1] : rows[0]
    return {
      text: texts.join(','),
      count: texts.length,
      newest: last ? seqOf(last.key) : 0,
      more: rows.length > texts.length,
    }
  }
}
