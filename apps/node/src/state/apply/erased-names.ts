/**
 * Removes the names of erased people from text that Holdfast wrote: notices, file names and "approved by" fields. Text that people
 * wrote stays, and so does the audit log, which supplies the former names.
 */

import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'
import { builtInPrograms } from '../built-in-programs.ts'
import type { PersonRecord } from '../directory.ts'
import { erasedFileName, erasedPersonName } from '../erased.ts'
import { replaceItems, withoutPlainFiles, withoutPlainNames } from '../references/plain-texts.ts'
import { storeSetting } from '../store-setting.ts'
import { addedNoticeSql } from './access-notices.ts'
import { scrubExpiredFiles } from './erased-files.ts'
import { parseAddedNotice } from './members.ts'
import { followErasure, rewriteText } from './references.ts'
import { withoutErasedPeople } from './undelivered.ts'

/** A display name, and the audit events between which the person had it. */
interface HeldName {
  name: string
  fromSeq: number
  untilSeq: number
}

interface FormerNames {
  id: string
  erasedAt: number
  no: number
  logins: string[]
  displayNames: HeldName[]
}

/**
 * @param people as they were before they were erased, if that is known
 * @param fileNames of their files that were just deleted
 */
export function scrubNames(
  applying: Applying,
  people: readonly PersonRecord[],
  fileNames: readonly string[] = [],
): void {
  const erased = people.map((person) => formerNames(applying, person))
  const nos = people.map(({ no }) => no)
  for (const { id } of people) followErasure(applying, id)
  scrubChannelNotices(applying, erased)
  scrubPlainTexts(applying, erased)
  scrubUndelivered(applying, erased, [...fileNames, ...scrubExpiredFiles(applying, nos)])
  for (const login of erased.flatMap(({ logins }) => logins)) scrubLogin(applying, login)
  const key = 'scrubbed-copies'
  storeSetting(applying, key, [...applying.directory.settings.get(key), ...nos])
}

function formerNames(applying: Applying, person: PersonRecord): FormerNames {
  const events = applying.all<{
    seq: number
    name: string | null
    before: string | null
    after: string | null
  }>(
    `SELECT seq, event ->> '$.detail.name' AS name, event ->> '$.detail.before' AS before,
       coalesce(event ->> '$.detail.after', event ->> '$.detail.displayName') AS after
     FROM audit_event WHERE target = ? AND +action IN ('person.added', 'person.updated') AND json_valid(event) ORDER BY seq`,
    person.id,
  )
  // No event adds the first owner, so that name comes from the first change, or from the account.
  const names = [
    { seq: 0, after: events[0] === undefined ? person.displayName : events[0].before },
    ...events,
  ]
  const displayNames = names.flatMap(({ seq, after }, i) =>
    after === null ? [] : [{ name: after, fromSeq: seq, untilSeq: names[i + 1]?.seq ?? Infinity }],
  )
  const asActor = applying.get<{ name: string | null }>(
    "SELECT event ->> 'actorName' AS name FROM audit_event WHERE actor = ? AND json_valid(event) ORDER BY seq LIMIT 1",
    person.id,
  )
  // A login name that a current account has is left alone.
  const logins = [...new Set([person.name, events[0]?.name, asActor?.name])].filter(
    (name): name is string => typeof name === 'string' && !applying.directory.peopleByName.has(name),
  )
  const erasedAt = applying.directory.people.get(person.id)?.updatedAt ?? applying.at
  return { id: person.id, erasedAt, no: person.no, logins, displayNames }
}

function scrubChannelNotices(applying: Applying, erased: readonly FormerNames[]): void {
  // The condition on the sender lets SQLite use the index on sender and client id.
  for (const { key, ...row } of applying.all<{ key: number; clientId: string; body: string }>(
    `SELECT key, clientId, body FROM message WHERE sender IN (SELECT no FROM person) AND ${addedNoticeSql}
     AND data ->> 'nodeText' IS NULL ORDER BY key`,
  )) {
    const body = scrubbedNotice(applying, row, erased)
    if (body !== row.body) rewriteText(applying, key, body)
  }
}

function scrubbedNotice(
  { directory }: Applying,
  row: { clientId: string; body: string },
  erased: readonly FormerNames[],
): string {
  const notice = parseAddedNotice(row)
  if (notice === null) return row.body
  const { auditSeq, personNos, before, names, after } = notice
  if (personNos.length > 0) {
    if (!erased.some(({ no }) => personNos.includes(no))) return row.body
    const current = personNos.map((no) => directory.peopleByNo.get(no)?.displayName ?? erasedPersonName)
    return before + current.join(', ') + after
  }
  // The notice has only the names.
  const held = erased
    .flatMap(({ displayNames }) => displayNames)
    .filter(({ fromSeq, untilSeq }) => fromSeq <= auditSeq && auditSeq < untilSeq)
    .map(({ name }) => name)
  return before + replaceItems(names, held, erasedPersonName) + after
}

/** These texts do not identify the people whom they name, so a namesake loses the name there too. */
function scrubPlainTexts(applying: Applying, erased: readonly FormerNames[]): void {
  const { directory } = applying
  const senders = JSON.stringify(builtInPrograms(directory).map(({ no }) => no))
  for (const { id, erasedAt, displayNames } of erased) {
    const names = displayNames.map(({ name }) => name)
    for (const { key, body, source } of applying.all<{ key: number; body: string; source: string | null }>(
      `SELECT key, body, data ->> '$.escalates.from' AS source FROM message
       WHERE sender IN (SELECT value FROM json_each(?)) AND +at <= ? AND data ->> 'nodeText' IS NULL
       AND EXISTS (SELECT 1 FROM json_each(?) WHERE instr(body, value) > 0) ORDER BY +key`,
      ...[senders, erasedAt, JSON.stringify(names)],
    )) {
      const scrubbed = withoutPlainNames(source === id ? withoutPlainFiles(body) : body, names)
      if (scrubbed !== body) rewriteText(applying, key, scrubbed)
    }
  }
}

/** Other people's undelivered messages: a node's text that a recovery rolled back, or a forwarded file. */
function scrubUndelivered(
  applying: Applying,
  erased: readonly FormerNames[],
  files: readonly string[],
): void {
  const { directory } = applying
  const programs = builtInPrograms(directory).map(({ id }) => id)
  const names = erased.flatMap(({ displayNames }) => displayNames.map(({ name }) => name))
  const withoutFiles = (list: string) => replaceItems(list, files, erasedFileName)
  for (const row of applying.all<Row<'set_aside', 'personId' | 'clientId' | 'body' | 'reason' | 'operation'>>(
    `SELECT personId, clientId, body, reason, operation FROM set_aside
     WHERE ${addedNoticeSql} OR instr(reason, 'send its files again') > 0 OR operation -> 'files' IS NOT NULL
       OR operation -> 'nodeText' IS NOT NULL OR personId IN (SELECT value FROM json_each(?))
     ORDER BY personId, clientId`,
    JSON.stringify(programs),
  )) {
    const { personId, clientId } = row
    const stored = { body: row.body, operation: JSON.parse(row.operation ?? '{}') }
    const current = withoutErasedPeople(directory, stored)
    const body =
      stored.operation.nodeText !== undefined
        ? current.body
        : programs.includes(personId)
          ? withoutPlainNames(row.body, names)
          : parseAddedNotice(row) === null
            ? withoutFiles(row.body)
            : scrubbedNotice(applying, row, erased)
    const reason = row.reason?.replace(/(?<=send its files again: ).*/s, withoutFiles) ?? null
    if (body === row.body && reason === row.reason) continue
    const operation = current === stored ? row.operation : JSON.stringify(current.operation)
    const sql = 'UPDATE set_aside SET body = ?, reason = ?, operation = ? WHERE personId = ? AND clientId = ?'
    applying.run(sql, body, reason, operation, personId, clientId)
    applying.changed('set_aside', `${personId} ${clientId}`)
  }
}

/** Fields that store the login name of the person who acted. */
function scrubLogin(applying: Applying, login: string): void {
  const names = [erasedPersonName, login]
  const notified = applying.all<{ personId: string }>(
    "UPDATE notice SET detail = json_set(detail, '$.by', ?) WHERE detail ->> 'by' = ? RETURNING personId",
    ...names,
  )
  for (const { personId } of notified) applying.changed('notice', personId)
  applying.run('UPDATE invitation SET createdBy = ? WHERE createdBy = ?', ...names)
  for (const [kind, column] of [
    ['device', 'decidedBy'],
    ['edge', 'createdBy'],
  ] as const) {
    const sql = `UPDATE ${kind} SET ${column} = ? WHERE ${column} = ? RETURNING id`
    for (const { id } of applying.all<{ id: string }>(sql, ...names)) applying.changed(kind, id)
  }
  for (const key of ['backup-outside', 'rollout'] as const) {
    const value = applying.directory.settings.get(key)
    if (value?.by === login) storeSetting(applying, key, { ...value, by: erasedPersonName })
  }
}
