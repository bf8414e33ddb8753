/** Searches, exports and verifies the audit log in a low-priority thread: each may read all of it. */

import { existsSync } from 'node:fs'
import { workerData } from 'node:worker_threads'
import type { AuditFilter, AuditQuery, AuditVerdict } from '@holdfast/api/contract/audit'
import { auditWords } from '@holdfast/api/contract/audit-words'
import { searchText } from '@holdfast/api/contract/name-text'
import { openDatabase } from '@holdfast/db'
import type { AuditRow } from '../../data/audit-files/segment-format.ts'
import { lowerPriority } from '../../platform/background.ts'
import { answerCalls } from '../../platform/thread-calls.ts'
import type { LeafRange } from '../../state/audit/merkle.ts'
import { systemActor } from '../../state/commands.ts'
import { AuditTree } from './audit-tree.ts'
import { idsNamed, namesOf } from './current-names.ts'
import { eventMatcher, targetMatcher } from './text-match.ts'
import { type VerifyOptions, verifyAudit } from './verify.ts'

export type AuditCalls = {
  search: { question: AuditQuery; answer: { rows: AuditRow[]; total: number } }
  matching: { question: { filter: AuditFilter; fromSeq: number; limit: number }; answer: AuditRow[] }
  rows: { question: { fromSeq: number; limit: number }; answer: AuditRow[] }
  names: { question: string[]; answer: Map<string, string> }
  /** Leaf hashes of the Merkle tree (merkle.ts), one after the other in one buffer. */
  leaves: { question: { fromSeq: number; limit: number }; answer: Uint8Array }
  /** Roots of ranges of leaves, likewise. */
  roots: { question: LeafRange[]; answer: Uint8Array }
  verify: { question: VerifyOptions; answer: AuditVerdict }
}

const db = openDatabase((workerData as { databaseFile: string }).databaseFile, { role: 'reader' })
const tree = new AuditTree(db)
const rows = db.prepare('SELECT seq, event, hash FROM audit_event WHERE seq >= ? ORDER BY seq LIMIT ?')

/** The text filters of the current search, which `conditions` sets. */
const matchers = { words: [eventMatcher('')], target: targetMatcher('') }
db.function('matches_word', (event, index) => Number(matchers.words[Number(index)]?.(String(event))))
db.function('matches_target', (event) => Number(matchers.target(String(event))))

const inList = 'IN (SELECT value FROM json_each(?))'

/** Conditions of a search and what they are bound to. */
function conditions(query: AuditFilter, fromSeq?: number): { where: string; values: (string | number)[] } {
  const parts: { sql: string; values: (string | number)[] }[] = []
  const { action, actor, target, targetText, text = '', textActions = [], peopleOnly, from, to } = query
  if (action?.endsWith('.'))
    parts.push({ sql: 'action >= ? AND action < ?', values: [action, `${action.slice(0, -1)}/`] })
  else if (action) parts.push({ sql: 'action = ?', values: [action] })
  if (actor)
    parts.push({
      sql: "(actor = ? OR event ->> 'actorName' IN (?, ?))",
      values: [actor, actor, searchText(actor)],
    })
  if (peopleOnly) parts.push({ sql: 'actor <> ?', values: [systemActor.id] })
  if (target) parts.push({ sql: 'target = ?', values: [target] })
  if (from !== undefined) parts.push({ sql: 'at >= ?', values: [from] })
  if (to !== undefined) parts.push({ sql: 'at <= ?', values: [to] })
  if (fromSeq !== undefined) parts.push({ sql: 'seq >= ?', values: [fromSeq] })
  if (targetText) {
    matchers.target = targetMatcher(targetText)
    parts.push({
      sql: `(target ${inList} OR matches_target(event))`,
      values: [JSON.stringify(idsNamed(db, targetText))],
    })
  }
  const words = auditWords(text)
  matchers.words = words.map(eventMatcher)
  for (const [index, word] of words.entries()) {
    const ids = JSON.stringify(idsNamed(db, word))
    parts.push({
      sql: `(action ${inList} OR actor ${inList} OR target ${inList} OR matches_word(event, ?))`,
      values: [JSON.stringify(textActions[index] ?? []), ids, ids, index],
    })
  }
  const where = parts.length === 0 ? '' : `WHERE ${parts.map((part) => part.sql).join(' AND ')}`
  return { where, values: parts.flatMap((part) => part.values) }
}

lowerPriority()
answerCalls<AuditCalls>({
  answers: {
    search: (query) => {
      const { where, values } = conditions(query)
      const page = db.prepare(
        `SELECT seq, event, hash FROM audit_event ${where} ORDER BY seq DESC LIMIT ? OFFSET ?`,
      )
      const total = db.prepare(`SELECT count(*) FROM audit_event ${where}`).pluck()
      return {
        rows: page.all(...values, query.limit, query.offset) as AuditRow[],
        total: total.get(...values) as number,
      }
    },
    matching: ({ filter, fromSeq, limit }) => {
      const { where, values } = conditions(filter, fromSeq)
      // In sequence order, all pages together scan the table once. An index would sort the remaining matches for each page.
      const page = db.prepare(
        `SELECT seq, event, hash FROM audit_event NOT INDEXED ${where} ORDER BY seq LIMIT ?`,
      )
      return page.all(...values, limit) as AuditRow[]
    },
    rows: ({ fromSeq, limit }) => rows.all(fromSeq, limit) as AuditRow[],
    names: (ids) => namesOf(db, ids),
    leaves: ({ fromSeq, limit }) => Buffer.concat(tree.leaves(fromSeq, limit)),
    roots: async (ranges) => Buffer.concat(await tree.roots(ranges)),
    verify: async (question) => {
      if (!existsSync(question.folder)) throw new Error(`the folder ${question.folder} is missing`)
      return verifyAudit(question)
    },
  },
  close: () => db.close(),
})
