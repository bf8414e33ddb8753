/**
 * Tells a private or announcement channel that staff have used their role to enter it or to open it to others. The entries have the kind
 * `notice`, which nobody can edit or delete.
 */
import { entryKinds } from '@holdfast/api/contract/names'
import { joinTexts, msg, type NodeText, personValue } from '@holdfast/api/contract/node-text'
import { isAppointedManager } from '@holdfast/api/contract/permissions/facts'
import type { Role } from '@holdfast/api/contract/policy'
import type { Row } from '@holdfast/db'
import { certainTime } from '../agreed-time.ts'
import type { Applying } from '../applying.ts'
import { factsOf, type Participant } from '../conversation.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import { isProtectedNotice } from '../operations/target.ts'
import { append, writtenByNode } from './entries.ts'

/** A notice names at most this many people, and counts the others. */
const maxNames = 5

/** A channel shows a notice for at least this long, whatever its retention. */
export const noticeKeptMs = 30 * 86_400_000

/** SQL condition for the client IDs of these notices. */
export const addedNoticeSql = "clientId > 'added-' AND clientId < 'added.'"

const roleTexts: Record<Role, NodeText> = {
  owner: msg`Owner`,
  security: msg`Security officer`,
  operator: msg`Operator`,
  installer: msg`Installer`,
  auditor: msg`Auditor`,
  helpdesk: msg`Helpdesk`,
  member: msg`Member`,
}

/** Whether a change of the channel by this person needs a notice. Anybody can read an open channel. */
export const actsByRole = ({ channel, person }: Participant): boolean =>
  channel.kind !== 'open' && !isAppointedManager(factsOf(channel, person))

/** @param suffix of the client ID: the numbers of the people in the text, so that an erasure can tell namesakes apart */
function post(
  applying: Applying,
  by: Participant,
  text: NodeText,
  suffix: readonly (number | string)[] = [],
): void {
  const clientId = ['added', applying.auditSeq, by.channel.no, ...suffix].join('-')
  append(applying, { ...by, clientId, kind: 'notice', ...writtenByNode(text) })
}

export function announceMembers(applying: Applying, by: Participant, added: readonly PersonRecord[]): void {
  const others = added.filter(({ no }) => no !== by.person.no)
  const named = others.slice(0, maxNames)
  const counts = { more: others.length - named.length, hasJoined: others.length < added.length }
  const personNos = named.map(({ no }) => no)
  post(applying, by, membersText(roleTexts[by.person.role], named, counts), personNos)
}

function membersText(
  role: NodeText,
  named: readonly PersonRecord[],
  { more, hasJoined }: { more: number; hasJoined: boolean },
): NodeText {
  if (named.length === 0) return msg`Joined by the role ${role}; reads from here on.`
  const names = joinTexts(named.map(personValue), ', ')
  if (hasJoined)
    return more > 0
      ? msg`By the role ${role}: joined, and added ${names} and ${more} more. Who is new reads from here on.`
      : msg`By the role ${role}: joined, and added ${names}. Who is new reads from here on.`
  return more > 0
    ? msg`By the role ${role}: added ${names} and ${more} more. Who is new reads from here on.`
    : msg`By the role ${role}: added ${names}. Who is new reads from here on.`
}

export function announceManager(applying: Applying, by: Participant, manager: PersonRecord): void {
  const role = roleTexts[by.person.role]
  if (manager.no === by.person.no)
    post(applying, by, msg`By the role ${role}: became a manager of this channel.`)
  else
    post(applying, by, msg`By the role ${role}: made ${personValue(manager)} a manager of this channel.`, [
      manager.no,
    ])
}

/** For groups that add nobody now. A directory sync adds their later members without a notice. */
export function announceGroups(applying: Applying, by: Participant, names: readonly string[]): void {
  const groups = names.map((name) => `@${name}`).join(', ')
  post(
    applying,
    by,
    msg`By the role ${roleTexts[by.person.role]}: opened this channel to the future members of ${groups}.`,
  )
}

export function announceDefault(applying: Applying, by: Participant): void {
  const role = roleTexts[by.person.role]
  // The same command may also add members, whose notice needs another client ID.
  post(applying, by, msg`By the role ${role}: made this a default channel, which new people join.`, [
    'default',
  ])
}

type NoticeRow = Row<'message', 'key' | 'sender' | 'clientId' | 'kind' | 'body' | 'data'> & { since: number }

/**
 * Posts the recent notices among the entries that are about to expire again, with their original time. Otherwise staff could hide
 * their access by shortening the retention. Leaving a notice in place would keep all later messages too, because sequences have no gaps.
 * @param range the keys of the first expiring entry and of the first one that stays
 */
export function carryNoticesOver(
  applying: Applying,
  channel: ChannelRecord,
  range: readonly [number, number],
): void {
  const { directory } = applying
  if (!coreSupports(directory, 'keptAccessNotices')) return
  const rows = applying.all<NoticeRow>(
    `SELECT key, sender, clientId, kind, body, data, coalesce(writtenAt, at) AS since FROM message
     WHERE key >= ? AND key < ? AND ${addedNoticeSql} AND since > ? ORDER BY key`,
    ...range,
    (certainTime(directory) ?? applying.at) - noticeKeptMs,
  )
  for (const row of rows) {
    const { key, body, data, since: writtenAt } = row
    const person = directory.peopleByNo.get(row.sender)
    if (person === undefined || !(entryKinds[row.kind] === 'notice' || isProtectedNotice(row))) continue
    // The previous key makes the ID unique. It replaces the channel's number, which an erasure does not read.
    const clientId = row.clientId.split('-').with(2, String(key)).join('-')
    const text = { stored: body, body, data, files: null, priority: 0, target: null }
    append(applying, { channel, person, clientId, kind: 'notice', writtenAt, ...text })
  }
}
