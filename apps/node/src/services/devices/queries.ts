import type { Page } from '@holdfast/api/contract/calls'
import type { DeviceDetail, DevicesQuery, DeviceView } from '@holdfast/api/contract/devices'
import type { Database, Statement } from 'better-sqlite3'
import type { Presence } from '../presence/presence.ts'

type Stored<View> = Omit<View, 'tags' | 'presence'> & { tags: string }
type Key = { publicKey: string }
type DevicePresence = Pick<Presence, 'deviceSeenAt' | 'ofDevice'>

const view = `device.id, device.personId, person.name AS personName, person.role AS personRole, device.name,
  device.platform, device.site, device.status, device.thumbprint, device.serial, device.tags, device.expiresAt,
  device.enrolledAt, device.decidedAt, device.decidedBy, device.lastSeenAt`
const from = 'FROM device JOIN person ON person.id = device.personId'
const newestFirst = 'ORDER BY device.enrolledAt DESC, device.id DESC'
const searched = ['device.name', 'device.platform', 'device.site', 'device.tags', 'person.name']
const matching = `WHERE (@status IS NULL OR device.status = @status)
  AND (@person IS NULL OR device.personId = @person)
  AND (@text IS NULL OR ${searched.map((column) => `instr(lower(${column}), lower(@text))`).join(' OR ')})`

/** Reads of the device registry. */
export class DeviceQueries {
  private readonly page: Statement<unknown[], Stored<DeviceView>>
  private readonly count: Statement<unknown[], number>
  private readonly held: Statement<[string], Stored<DeviceDetail>>
  private readonly one: Statement<[string], Stored<DeviceDetail> & Key>
  private readonly presence: DevicePresence

  constructor(db: Database, presence: DevicePresence) {
    this.page = db.prepare(`SELECT ${view} ${from} ${matching} ${newestFirst} LIMIT @limit OFFSET @offset`)
    this.count = db.prepare<unknown[], number>(`SELECT count(*) ${from} ${matching}`).pluck()
    this.held = db.prepare(`SELECT ${view}, certificate ${from} WHERE personId = ? ${newestFirst}`)
    this.one = db.prepare(`SELECT ${view}, certificate, publicKey ${from} WHERE device.id = ?`)
    this.presence = presence
  }

  list({ status, person, text, limit, offset }: DevicesQuery): Page<DeviceView> {
    const where = { status: status ?? null, person: person ?? null, text: text ?? null }
    return {
      rows: this.page.all({ ...where, limit, offset }).map((row) => this.view(row)),
      total: this.count.get(where) ?? 0,
    }
  }

  ofPerson(personId: string): DeviceDetail[] {
    return this.held.all(personId).map((row) => this.view(row))
  }

  get(id: string): (DeviceDetail & Key) | null {
    const row = this.one.get(id)
    return row ? this.view(row) : null
  }

  /** The row as people see it: with its tags as a list, and with what only memory knows. */
  private view<Row extends Stored<DeviceView>>(row: Row) {
    return {
      ...row,
      tags: JSON.parse(row.tags) as string[],
      lastSeenAt: this.presence.deviceSeenAt(row),
      presence: this.presence.ofDevice(row),
    }
  }
}
