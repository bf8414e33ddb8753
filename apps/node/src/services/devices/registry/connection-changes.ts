import type { DeviceConnection } from '@holdfast/api/contract/devices'
import { sinceSlackMs } from '../presence/remote-presence.ts'

export interface Observation {
  /** The device's newest stored row. */
  stored: DeviceConnection | undefined
  /** Connections that ended since the last batch, in that order. */
  ended: readonly DeviceConnection[]
  /** The device's oldest open connection. */
  open: DeviceConnection | undefined
  /** Stands in for an end that nobody observed, as after a crash. */
  lastSeenAt: number | null
  now: number
}

/** The rows to write so that a device's stored history matches presence. Rows never overlap. */
export function connectionChanges({ stored, ended, open, lastSeenAt, now }: Observation): DeviceConnection[] {
  const rows: DeviceConnection[] = []
  const observed = open === undefined ? ended : [...ended, open]
  let last = stored
  if (stored?.endedAt === null) {
    const isStored = ({ startedAt }: DeviceConnection) => startedAt <= stored.startedAt + sinceSlackMs
    // Within the slack, only an end in between tells a reconnection from the stored connection.
    const hasReconnected = ended.some(
      (each) => isStored(each) && (each.endedAt ?? now) <= (open?.startedAt ?? now),
    )
    if (open !== undefined && isStored(open) && !hasReconnected) return []
    const endedAt = ended.find(isStored)?.endedAt ?? Math.min(lastSeenAt ?? 0, observed[0]?.startedAt ?? now)
    last = { ...stored, endedAt: Math.max(endedAt, stored.startedAt) }
    rows.push(last)
  }
  for (const connection of observed) {
    const earliest = last === undefined ? 0 : Math.max(last.endedAt ?? 0, last.startedAt + 1)
    if (connection.endedAt !== null && connection.endedAt <= earliest) continue
    // It outlasted an outage of its site's link, during which the device was unreachable.
    const isBack = last === stored && connection.startedAt < earliest - sinceSlackMs
    last = {
      ...connection,
      startedAt: Math.max(isBack ? (connection.endedAt ?? now) : connection.startedAt, earliest),
    }
    rows.push(last)
  }
  return rows
}
