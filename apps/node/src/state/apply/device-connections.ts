/** Connection history of devices, and the last site of people. Observations are not audited. */
import { connectionsKept, type DeviceConnection } from '@holdfast/api/contract/devices'
import type { Applying, Handler } from '../applying.ts'

export interface ConnectionsPayload {
  /** A row with a known device and start replaces that row's end. */
  connections: (DeviceConnection & { deviceId: string })[]
  sites: { personId: string; site: string }[]
}

export const recordConnections: Handler<ConnectionsPayload> = (applying, { connections, sites }) => {
  const { devices, people } = applying.directory
  for (const { deviceId, startedAt, endedAt, address, node, site, client } of connections) {
    // Its person may have been erased since the observation.
    const device = devices.get(deviceId)
    if (device === undefined) continue
    applying.changed('device_detail', device.personId)
    applying.run(
      `INSERT INTO device_connection (deviceId, startedAt, endedAt, address, node, site, client)
       VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET endedAt = excluded.endedAt`,
      ...[deviceId, startedAt, endedAt, address, node, site, client],
    )
    applying.run(
      `DELETE FROM device_connection WHERE deviceId = @deviceId AND startedAt <= (SELECT startedAt FROM device_connection
       WHERE deviceId = @deviceId ORDER BY startedAt DESC LIMIT 1 OFFSET ${connectionsKept})`,
      { deviceId },
    )
    applying.run(
      'UPDATE device SET lastSeenAt = max(coalesce(lastSeenAt, 0), ?) WHERE id = ?',
      endedAt ?? startedAt,
      deviceId,
    )
  }
  for (const { personId, site } of sites)
    if ((people.get(personId)?.status ?? 'erased') !== 'erased')
      applying.run('INSERT OR REPLACE INTO last_site (personId, site) VALUES (?, ?)', personId, site)
}

/** Call it before the person's devices are deleted. */
export function dropConnectionRecords(applying: Applying, personId: string): void {
  for (const table of ['device_connection', 'offline_alert'])
    applying.run(
      `DELETE FROM ${table} WHERE deviceId IN (SELECT id FROM device WHERE personId = ?)`,
      personId,
    )
  applying.run('DELETE FROM last_site WHERE personId = ?', personId)
}
