/** The device registry as the state machine changes it. */

import { msg } from '@holdfast/api/contract/node-text'
import {
  deviceApprovalRefusal,
  deviceChangeRefusal,
  isSoleApprover,
} from '@holdfast/api/contract/permissions/accounts'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { type DeviceRecord, keysOf } from '../directory.ts'
import { tell } from '../notices.ts'
import { countDevicesFromNow } from './closed-history.ts'
import { recordConnections } from './device-connections.ts'
import { personOf } from './people.ts'
import { demandSession, noteShown, revokeDevice } from './session-locations.ts'

/** Devices that one person may have enrolled and not revoked. */
const maxDevicesPerPerson = 50
/** A browser has a key for each origin. The oldest is dropped, and its page adds it again when it is next opened. */
const maxExtraKeys = 16

export interface IssuedCertificate {
  pem: string
  serial: string
  expiresAt: number
}

const deviceOf = (applying: Applying, id: string): DeviceRecord =>
  applying.directory.devices.get(id) ?? refuse('not-found', msg`There is no such device.`)

interface EnrolPayload {
  id: string
  personId: string
  name: string
  platform: string
  thumbprint: string
  publicKey: string
  /** Present when policy approves devices by itself. */
  certificate: IssuedCertificate | null
  /** The session in which it is enrolled, and which ends with it. */
  session?: string
}

const enrol: Handler<EnrolPayload> = (applying, p, actor) => {
  personOf(applying, p.personId)
  demandSession(applying, p.session)
  insertDevice(applying, p, { actor, isApproved: p.certificate !== null })
}

export function insertDevice(
  applying: Applying,
  p: EnrolPayload,
  { actor, isApproved: decided }: { actor: Actor; isApproved: boolean },
): void {
  const person = personOf(applying, p.personId)
  if (applying.directory.devicesByThumbprint.has(p.thumbprint))
    refuse('conflict', msg`A device with this key is already enrolled.`)
  const mine = applying.directory.devicesOf(p.personId).filter((d) => d.status !== 'revoked')
  if (mine.length >= maxDevicesPerPerson)
    refuse('too-many', msg`${person.name} has ${maxDevicesPerPerson} devices; revoke one first.`)
  countDevicesFromNow(applying, person)
  applying.run(
    'INSERT INTO device (id, personId, name, platform, thumbprint, publicKey, status, certificate, serial, expiresAt, enrolledAt, decidedAt, decidedBy) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    p.id,
    p.personId,
    p.name,
    p.platform,
    p.thumbprint,
    p.publicKey,
    decided ? 'approved' : 'pending',
    p.certificate?.pem ?? null,
    p.certificate?.serial ?? null,
    p.certificate?.expiresAt ?? null,
    applying.at,
    decided ? applying.at : null,
    decided ? 'policy' : null,
  )
  applying.changed('device', p.id)
  applying.audit(actor, {
    action: 'device.enrolled',
    target: p.id,
    detail: {
      name: p.name,
      platform: p.platform,
      person: person.name,
      thumbprint: p.thumbprint,
      status: decided ? 'approved' : 'pending',
    },
  })
  tellOfDevice(applying, p, actor)
}

/** The session ends with the device, and its person learns of the device. */
function tellOfDevice(
  applying: Applying,
  { id, personId, name, platform, session }: EnrolPayload,
  actor: Actor,
) {
  if (session !== undefined) noteShown(applying, session, id)
  tell(applying, personId, 'device', { name, platform, remote: actor.remote })
}

function demandApprover(applying: Applying, device: DeviceRecord, actor: Actor): void {
  const { people } = applying.directory
  const [by, holder] = [people.get(actor.id), people.get(device.personId)]
  if (by === undefined || holder === undefined) refuse('forbidden', msg`Only a person can approve devices.`)
  const isSole = by.id === holder.id && isSoleApprover(holder, applying.directory.staff())
  demand(deviceApprovalRefusal(by, { ...holder, isSoleApprover: isSole }))
}

/** A pager has no key, so it gets no certificate. */
const approve: Handler<{ id: string; certificate: IssuedCertificate | null }> = (applying, p, actor) => {
  const device = deviceOf(applying, p.id)
  demandApprover(applying, device, actor)
  if (device.status !== 'pending')
    refuse(
      'conflict',
      device.status === 'revoked'
        ? msg`The device ${device.name} is revoked; only a pending one can be approved.`
        : msg`The device ${device.name} is approved; only a pending one can be approved.`,
    )
  applying.run(
    "UPDATE device SET status = 'approved', certificate = ?, serial = ?, expiresAt = ?, decidedAt = ?, decidedBy = ? WHERE id = ?",
    p.certificate?.pem ?? null,
    p.certificate?.serial ?? null,
    p.certificate?.expiresAt ?? null,
    applying.at,
    actor.name,
    p.id,
  )
  applying.changed('device', p.id)
  applying.audit(actor, {
    action: 'device.approved',
    target: p.id,
    detail: { name: device.name, person: device.personId, serial: p.certificate?.serial ?? null },
  })
}

const addKey: Handler<{ id: string; thumbprint: string; origin: string; session: string }> = (
  applying,
  p,
  actor,
) => {
  const device = deviceOf(applying, p.id)
  demandSession(applying, p.session)
  if (device.personId !== actor.id || device.status !== 'approved')
    refuse('not-found', msg`There is no such device.`)
  if (applying.directory.devicesByThumbprint.has(p.thumbprint))
    refuse('conflict', msg`A device with this key is already enrolled.`)
  const extraKeys = [...keysOf(device).slice(1), p.thumbprint].slice(-maxExtraKeys)
  applying.run('UPDATE device SET extraKeys = ? WHERE id = ?', extraKeys.join(' '), p.id)
  applying.changed('device', p.id)
  noteShown(applying, p.session, p.id)
  applying.audit(actor, {
    action: 'device.key-added',
    target: p.id,
    detail: { name: device.name, person: device.personId, thumbprint: p.thumbprint, origin: p.origin },
  })
}

function demandRank({ directory: { people } }: Applying, { personId }: DeviceRecord, actor: Actor): void {
  const [by, holder] = [people.get(actor.id), people.get(personId)]
  if (by && holder) demand(deviceChangeRefusal(by, holder))
}

const revoke: Handler<{ id: string; reason: string }> = (applying, p, actor) => {
  const device = deviceOf(applying, p.id)
  demandRank(applying, device, actor)
  if (device.status === 'revoked') refuse('conflict', msg`The device ${device.name} is already revoked.`)
  revokeDevice(applying, device, { actor, reason: p.reason })
}

const update: Handler<{ id: string; name?: string; site?: string; tags?: string[] }> = (
  applying,
  p,
  actor,
) => {
  const device = deviceOf(applying, p.id)
  // Who approves a device knows it by its name.
  demandRank(applying, device, actor)
  applying.run(
    'UPDATE device SET name = coalesce(?, name), site = coalesce(?, site), tags = coalesce(?, tags) WHERE id = ?',
    p.name ?? null,
    p.site ?? null,
    p.tags ? JSON.stringify(p.tags) : null,
    p.id,
  )
  applying.changed('device', p.id)
  applying.audit(actor, {
    action: 'device.updated',
    target: p.id,
    detail: { name: device.name, after: { name: p.name, site: p.site, tags: p.tags } },
  })
}

const setOfflineAlert: Handler<{ id: string; minutes: number | null; previous?: number | null }> = (
  applying,
  { id, minutes, previous },
  actor,
) => {
  const device = deviceOf(applying, id)
  demandRank(applying, device, actor)
  if (minutes !== null && device.status !== 'approved')
    refuse(
      'conflict',
      device.status === 'revoked'
        ? msg`The device ${device.name} is revoked; only an approved one can have an offline alert.`
        : msg`The device ${device.name} is pending; only an approved one can have an offline alert.`,
    )
  const before =
    applying.get<{ minutes: number }>('SELECT minutes FROM offline_alert WHERE deviceId = ?', id)?.minutes ??
    null
  if (previous !== undefined && previous !== before)
    refuse(
      'conflict',
      msg`Someone else has changed the offline alert of ${device.name}. Check it and try again.`,
    )
  if (minutes === null) applying.run('DELETE FROM offline_alert WHERE deviceId = ?', id)
  else applying.run('INSERT OR REPLACE INTO offline_alert (deviceId, minutes) VALUES (?, ?)', id, minutes)
  applying.changed('device_detail', device.personId)
  applying.audit(actor, {
    action: 'device.offline-alert-set',
    target: id,
    detail: { name: device.name, before: { minutes: before }, after: { minutes } },
  })
}

export const deviceHandlers = {
  'device.enrol': { apply: enrol, by: 'person' },
  'device.approve': { apply: approve, by: 'person' },
  'device.addKey': { apply: addKey, by: 'person' },
  'device.revoke': { apply: revoke, by: 'person' },
  'device.update': { apply: update, by: 'person' },
  'device.setOfflineAlert': { apply: setOfflineAlert, by: 'person' },
  'device.recordConnections': { apply: recordConnections, by: 'node' },
} satisfies Handlers
