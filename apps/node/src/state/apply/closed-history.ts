/**
 * Who sets a password for somebody else could sign in with it first, choose another, and hand that one on. Therefore what was said
 * before is closed to that account until it is known who has it, and that nobody else has:
 * 1. meanwhile each new password ends every other way in that was made since, so who chose the last one is alone in the account;
 * 2. that is the person, if they chose it on a device or behind a factor that they had before, or if somebody else who may appoint
 *    them confirms it. A recovery code shows nothing: those of before end with the password;
 * 3. when the account may have changed hands, as a new one does, the devices that it had until then show nothing any more.
 * The same holds for who gives a service a password or a token, but for
 * owners: what is here is theirs to give, and a service cannot miss what it does not get.
 */

import type { PersonConfirm } from '@holdfast/api/contract/people'
import { confirmersOf, confirmRefusal } from '@holdfast/api/contract/permissions/accounts'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { ChannelRecord, DeviceRecord, PersonRecord } from '../directory.ts'
import { notImportedSql } from '../imports/imported.ts'
import { messageKey } from '../keys.ts'
import { tell } from '../notices.ts'
import { dropGivenPowers } from './given-powers.ts'
import { revokeDevice, wasShownOn } from './session-locations.ts'

const importedSql = `SELECT 1 FROM message WHERE key > ? AND key <= ? AND NOT ${notImportedSql} LIMIT 1`

const hasImportedHistory = (applying: Applying, person: PersonRecord): boolean =>
  [...applying.directory.channelsOf(person.no)].some(
    ({ kind, no, head }) =>
      kind !== 'open' && applying.get(importedSql, messageKey(no, 0), messageKey(no, head)) !== undefined,
  )

/** Closes the conversations that the person is in, up to now, unless nobody else could open them again. */
export function closeHistory(applying: Applying, person: PersonRecord, actor: Actor): void {
  // Without a password nobody has read anything yet; a program never has one, and who has only a passkey has recovery codes.
  const unused =
    'SELECT 1 FROM person WHERE id = ? AND passwordHash IS NULL AND can IS NULL AND lastSeenAt IS NULL AND NOT EXISTS (SELECT 1 FROM recovery_code WHERE personId = person.id)'
  const isByOwner = applying.directory.people.get(actor.id)?.role === 'owner'
  // An imported account has a history before its first use. Only owners, who also have the export, hand that over unconfirmed.
  if (applying.get(unused, person.id) !== undefined && (isByOwner || !hasImportedHistory(applying, person)))
    return
  if (person.kind === 'service' && isByOwner) return
  if (person.pastClosedAt !== null) {
    // Somebody has chosen a password since it was closed, and what they got is closed now, too.
    if (!person.mustChange) changeHands(applying, person, person.pastClosedAt)
    // A passkey needs no password: an officer who added one would choose the next password, and confirm it.
    if (isByOwner) endWaysIn(applying, person, { since: person.pastClosedAt, devices: [], actor })
  }
  if (confirmersOf(person, applying.directory.staff()).every(({ id }) => id === actor.id)) return
  const channels = [...applying.directory.channelsOf(person.no)].filter(({ kind }) => kind !== 'open')
  for (const channel of channels)
    applying.run(
      'INSERT INTO closed_past (channelId, personId, seq) VALUES (?, ?, ?) ON CONFLICT (channelId, personId) DO UPDATE SET seq = excluded.seq',
      channel.id,
      person.id,
      historyOf(applying, channel, person) + 1,
    )
  applying.run(
    'UPDATE person SET pastClosedAt = coalesce(pastClosedAt, ?), pastClosedBy = ? WHERE id = ?',
    applying.at,
    actor.id,
    person.id,
  )
  applying.changed('person', person.id)
  for (const { id } of channels) applying.changed('channel', id, [person.id])
}

/** The last entry that is closed. What another server has yet to be sent is not: nobody would send it later. */
function historyOf(applying: Applying, { no, head }: ChannelRecord, person: PersonRecord): number {
  if (person.pushTo === null) return head
  const sql = 'SELECT delivered FROM mark WHERE channelNo = ? AND personNo = ?'
  return Math.min(head, applying.get<{ delivered: number }>(sql, no, person.no)?.delivered ?? head)
}

function openHistory(applying: Applying, person: PersonRecord): void {
  applying.run('DELETE FROM closed_past WHERE personId = ?', person.id)
  applying.run('UPDATE person SET pastClosedAt = NULL, pastClosedBy = NULL WHERE id = ?', person.id)
  applying.changed('person', person.id)
  for (const { id } of [...applying.directory.channelsOf(person.no)])
    applying.changed('channel', id, [person.id])
}

function changeHands(applying: Applying, { id }: PersonRecord, since: number): void {
  applying.run('UPDATE person SET heldSince = ? WHERE id = ?', since, id)
}

/** A device is being enrolled. While `heldSince` is unknown, earlier devices do not count: whoever set a password could have left one behind. */
export function countDevicesFromNow(applying: Applying, { id }: PersonRecord): void {
  const sql = 'UPDATE person SET heldSince = ? WHERE id = ? AND heldSince IS NULL'
  if (applying.run(sql, applying.at - 1, id).changes > 0) applying.changed('person', id)
}

/** Equal times show no order: a clock that is set back makes all later ones the same. */
function isFormerDevice(applying: Applying, { id }: PersonRecord, device: string): boolean {
  const sql = `SELECT 1 FROM device d JOIN person p ON p.id = d.personId WHERE d.id = ? AND p.id = ?
    AND d.status = 'approved' AND d.decidedAt < p.pastClosedAt AND d.enrolledAt > p.heldSince`
  return applying.get(sql, device, id) !== undefined
}

/** The person has a session on a device. On one of before they choose a password, since nobody knows who chose the present one. */
export function askForPassword(
  applying: Applying,
  person: PersonRecord,
  device: string | null | undefined,
): void {
  if (person.pastClosedAt === null || person.kind !== 'person' || device == null) return
  if (person.identities.length > 0 || !isFormerDevice(applying, person, device)) return
  applying.run('UPDATE person SET mustChange = 1 WHERE id = ?', person.id)
  applying.changed('person', person.id)
}

/** The account has chosen a password, in the only session that it has now; null: it has none. `person` is as it was before. */
export function passwordChosen(
  applying: Applying,
  person: PersonRecord,
  { sessionId, actor }: { sessionId: string | null; actor: Actor },
): void {
  const { directory } = applying
  const session = directory.sessions.get(sessionId ?? '')
  const devices = directory.devicesOf(person.id)
  const isHere = ({ id }: DeviceRecord) =>
    session !== undefined && (session.deviceId === id || wasShownOn(session, id))
  const others = devices.filter((each) => !isHere(each))
  if (person.pastClosedAt !== null) {
    endWaysIn(applying, person, { since: person.pastClosedAt, devices: others, actor })
    // With a factor of before, no session has been opened without it.
    const isKnown =
      applying.get('SELECT 1 FROM factor WHERE personId = ?', person.id) !== undefined ||
      devices.some((each) => isHere(each) && isFormerDevice(applying, person, each.id))
    if (isKnown) openHistory(applying, person)
  } else if (person.mustChange) {
    const since = session?.createdAt ?? applying.at
    endWaysIn(applying, person, { since, devices: others, actor })
    changeHands(applying, person, since)
  }
}

/** Ends the factors, the recovery codes and those of these devices that were added since a time. */
function endWaysIn(
  applying: Applying,
  person: PersonRecord,
  { since, devices, actor }: { since: number; devices: DeviceRecord[]; actor: Actor },
): void {
  const { id, name } = person
  const isNew = "SELECT 1 FROM device WHERE id = ? AND status <> 'revoked' AND enrolledAt >= ?"
  const added = devices.filter((each) => applying.get(isNew, each.id, since))
  for (const device of added)
    revokeDevice(applying, device, { actor, reason: 'enrolled since somebody else set the password' })
  const drop = (table: 'factor' | 'recovery_code') =>
    applying.run(`DELETE FROM ${table} WHERE personId = ? AND createdAt >= ?`, id, since).changes
  const ended = { devices: added.length, factors: drop('factor'), recoveryCodes: drop('recovery_code') }
  dropGivenPowers(applying, person)
  if (Object.values(ended).every((count) => count === 0)) return
  applying.audit(actor, { action: 'person.ways-in-ended', target: id, detail: { name, ...ended } })
  tell(applying, id, 'ways-in-ended', ended)
}

/** Somebody else says that it was the person who chose the password. */
const confirm: Handler<PersonConfirm> = (applying, { id, updatedAt }, actor) => {
  const person = applying.directory.people.get(id)
  if (person === undefined || person.pastClosedAt === null)
    return refuse('conflict', 'This account does not need confirmation after a password reset.')
  const by = applying.directory.people.get(actor.id) ?? { id: actor.id, role: 'member' }
  demand(confirmRefusal(by, person, applying.directory.staff()))
  if (person.mustChange)
    refuse(
      'conflict',
      `${person.name} must choose a new password first, because someone else may know the current one.`,
    )
  if (person.updatedAt !== updatedAt)
    refuse(
      'conflict',
      `The account has changed; ask ${person.name} again whether they chose the current password.`,
    )
  changeHands(applying, person, person.pastClosedAt)
  openHistory(applying, person)
  applying.audit(actor, { action: 'person.confirmed', target: id, detail: { name: person.name } })
}

export const historyHandlers = {
  'person.confirm': { apply: confirm, by: 'person' },
} satisfies Handlers
