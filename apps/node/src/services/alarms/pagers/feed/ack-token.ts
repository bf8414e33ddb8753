/** The token of an Acknowledge button: `DEVICE.ALARM.MAC`. The app sends no login with an action, so the token is the credential. */
import { createHmac, timingSafeEqual } from 'node:crypto'
import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import type { Pager, PagerRegistry } from '../pager-registry.ts'

/** The part of a token that is the same for all pagers. */
export const encodeAlarm = ({ channel, from, id }: AlarmRef): string =>
  Buffer.from(JSON.stringify([channel, from, id])).toString('base64url')

/** @param alarm from `encodeAlarm` */
export function ackToken({ deviceId, tokenKey }: Pager, alarm: string): string {
  const claim = `${deviceId}.${alarm}`
  return `${claim}.${createHmac('sha256', tokenKey).update(`acknowledge ${claim}`).digest('base64url')}`
}

/** @returns null if the token is invalid or its pager is no longer approved */
export function verifyAckToken(
  token: string,
  registry: Pick<PagerRegistry, 'find'>,
): { pager: Pager; alarm: AlarmRef } | null {
  const [deviceId = '', alarm = ''] = token.split('.')
  const pager = registry.find(deviceId)
  if (pager === null) return null
  const [given, expected] = [Buffer.from(token), Buffer.from(ackToken(pager, alarm))]
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return null
  const [channel, from, id] = JSON.parse(Buffer.from(alarm, 'base64url').toString()) as [
    string,
    string,
    string,
  ]
  return { pager, alarm: { channel, from, id } }
}
