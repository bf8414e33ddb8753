/** A pager's password is stored as a session that is bound to the pager's device. See services/alarms/pagers/DESIGN.md. */
import type { SessionRecord } from './directory.ts'
import type { Operation } from './operations/codec.ts'

export const pagerSessionId = (deviceId: string): string => `s_${deviceId}`

export const isPagerSession = ({ id, deviceId }: Pick<SessionRecord, 'id' | 'deviceId'>): boolean =>
  deviceId !== null && id === pagerSessionId(deviceId)

/** A pager has no field for a duration, so it shelves a fault for this long. */
export const pagerShelveMs = 3_600_000

/** The operations of a pager's buttons. The core accepts no others from an edge node that has only that pager's session. */
export const isPagerOperation = ({ name, data }: Pick<Operation, 'name' | 'data'>): boolean =>
  ['acknowledge', 'clearAlarm', 'handBackAlarm', 'escalateAlarm'].includes(name) ||
  (name === 'silence' && data?.key !== undefined && data.source !== undefined && data.forMs === pagerShelveMs)
