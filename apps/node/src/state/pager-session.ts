/** A pager's password is stored as a session that is bound to the pager's device. See services/alarms/pagers/DESIGN.md. */
import type { SessionRecord } from './directory.ts'

export const pagerSessionId = (deviceId: string): string => `s_${deviceId}`

export const isPagerSession = ({ id, deviceId }: Pick<SessionRecord, 'id' | 'deviceId'>): boolean =>
  deviceId !== null && id === pagerSessionId(deviceId)
