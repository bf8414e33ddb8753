import { approvalCode } from '@holdfast/api/contract/approval-code'
import type { Page } from '@holdfast/api/contract/calls'
import {
  connectionsKept,
  type DeviceConnection,
  type DeviceDetail,
  type DevicesQuery,
  type DeviceView,
} from '@holdfast/api/contract/devices'
import type { Database, Statement } from 'better-sqlite3'
import type { Presence } from '../presence/presence.ts'

type Stored<View> = Omit<View, 'tags' | 'presence' | 'approvalCode' | 'lastConnection'> & { tags: string }
type Key = { publicKey: string }
type DevicePresence = Pick<Presence, 'deviceSeenAt' | 'ofDevice' | 'connectedDevices'>

const view = `device.id, device.personId, person.name AS personName, person.role AS personRole, device.name,
  device.platform, device.site, device.status, device.thumbprint, device.serial, device.tags, device.expiresAt,
  device.enrolledAt, device.decidedAt, device.decidedBy, device.lastSeenAt,
  person.displayName AS personDisplayName,
  (SELECT minutes FROM offline_alert WHERE deviceId = device.id) AS offlineAlertMinutes`
const from = 'FROM device JOIN person ON person.id = device.personId'
const newestFirst = 'ORDER BY device.enrolledAt DESC, device.id DESC'
const lastSeenFirst = 'ORDER BY device.lastSeenAt DESC, device.id DESC'
const lastConnectionText = `(SELECT address || ' ' || node || ' ' || site || ' ' || client FROM device_connection
  WHERE deviceId = device.id ORDER BY startedAt DESC LIMIT 1)`
const searched = [
  'device.name',
  'device.platform',
  'device.site',
  'device.tags',
  'person.name',
  'person.displayName',
  lastConnectionText,
]
/** A suspended person's device does not wait for approval until the account is resumed. */
const matching = `WHERE (@status IS NULL OR device.status = @status)
  AND (@status IS NOT 'pending' OR @person IS NOT NULL OR person.status = 'active')
  AND (@person IS NULL OR device.personId = @person)
  AND (@connected IS NULL OR (device.status = 'approved' AND device.id NOT IN (SELECT value FROM json_each(@connected))))
  AND (@text IS NULL OR ${searched.map((column) => `instr(lower(${column}), lower(@text))`).join(' OR ')})`

/** Takes a device id and a number of rows. */
export const newestConnections = `SELECT startedAt, endedAt, address, node, site, client FROM device_connection
  WHERE deviceId = ? ORDER BY startedAt DESC LIMIT ?`

/** Reads of the device registry. */
export class DeviceQueries {
  private readonly page: Statement<unknown[], string>
  private readonly offlinePage: Statement<unknown[], string>
  private readonly listed: Statement<[string], Stored<DeviceView>>
  private readonly newest: Statement<[string, number], DeviceConnection>
  private readonly held: Statement<[string], Stored<DeviceDetail>>
  private readonly one: Statement<[string], Stored<DeviceDetail> & Key>
  private readonly presence: DevicePresence

  constructor(db: Database, presence: DevicePresence) {
    // One pass over the ids gives both the page and the total.
    const ids = (order: string) =>
      db.prepare<unknown[], string>(`SELECT device.id ${from} ${matching} ${order}`).pluck()
    this.page = ids(newestFirst)
    this.offlinePage = ids(lastSeenFirst)
    this.listed = db.prepare(`SELECT ${view} ${from} WHERE device.id = ?`)
    this.newest = db.prepare(newestConnections)
    this.held = db.prepare(`SELECT ${view}, certificate ${from} WHERE personId = +? ${newestFirst}`)
    this.one = db.prepare(`SELECT ${view}, certificate, publicKey ${from} WHERE device.id = ?`)
    this.presence = presence
  }

  list({ status, person, text, offline, limit, offset }: DevicesQuery): Page<DeviceView> {
    const connected = offline ? JSON.stringify([...this.presence.connectedDevices()]) : null
    const where = { status: status ?? null, person: person ?? null, text: text ?? null, connected }
    const ids = (offline ? this.offlinePage : this.page).all(where)
    return {
      rows: ids
        .slice(offset, offset + limit)
        .flatMap((id) => this.listed.get(id) ?? [])
        .map((row) => this.view(row)),
      total: ids.length,
    }
  }

  ofPerson(personId: string): DeviceDetail[] {
    return this.held.all(personId).map((row) => this.view(row))
  }

  get(id: string): (DeviceDetail & Key) | null {
    const row = this.one.get(id)
    return row ? this.view(row) : null
  }

  connections(id: string): DeviceConnection[] {
    return this.newest.all(id, connectionsKept)
  }

  /** The row as people see it: with its tags as a list, and with what only memory knows. */
  private view<Row extends Stored<DeviceView>>(row: Row) {
    return {
      ...row,
      tags: JSON.parse(row.tags) as string[],
      lastSeenAt: this.presence.deviceSeenAt(row),
      presence: this.presence.ofDevice(row),
      approvalCode: approvalCode(row.thumbprint),
      lastConnection: this.newest.get(row.id, 1) ?? null,
    }
  }
}
