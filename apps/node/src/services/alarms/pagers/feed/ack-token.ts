/** The token of a button: `DEVICE.CLAIM.MAC`. The app sends no login with an action, so the token is the credential. */
import { timingSafeEqual } from 'node:crypto'
import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import { hmacSha256 } from '../../../../trust/hmac.ts'
import type { Pager, PagerAnswer, PagerRegistry } from '../pager-registry.ts'

/** Without `shown`, a token covers the text of the message `id`. Further alarms follow in the same list. */
type Fields = [
  channel: string,
  from: string,
  id: string,
  shown?: string,
  answer?: PagerAnswer['answer'] | null,
]
const fieldCount = 5

/** The part of a token that is the same for all pagers. */
export function encodeClaim(
  alarms: readonly (AlarmRef & { shown: string })[],
  answer?: PagerAnswer['answer'],
): string {
  const fields = alarms.flatMap(
    ({ channel, from, id, shown }): Fields => [channel, from, id, shown, answer ?? null],
  )
  return Buffer.from(JSON.stringify(fields)).toString('base64url')
}

/** The claim of a Silence button has no channel. */
export const silenceRequestFor = (alarm: AlarmRef): PagerAnswer => ({ ...alarm, channel: '', shown: '' })
export const isSilenceRequest = ({ channel }: PagerAnswer): boolean => channel === ''

/** @param claim from `encodeClaim` */
export function ackToken({ deviceId, tokenKey }: Pager, claim: string): string {
  const signed = `${deviceId}.${claim}`
  return `${signed}.${hmacSha256(tokenKey, `acknowledge ${signed}`)}`
}

/** @returns null if the token is invalid or its pager is no longer approved */
export function verifyAckToken(
  token: string,
  registry: Pick<PagerRegistry, 'find'>,
): { pager: Pager; answers: PagerAnswer[] } | null {
  const [deviceId = '', claim = ''] = token.split('.')
  const pager = registry.find(deviceId)
  if (pager === null) return null
  const [given, expected] = [Buffer.from(token), Buffer.from(ackToken(pager, claim))]
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return null
  const fields: unknown[] = JSON.parse(Buffer.from(claim, 'base64url').toString())
  const answers: PagerAnswer[] = []
  while (fields.length > 0) {
    const [channel, from, id, shown = id, answer] = fields.splice(0, fieldCount) as Fields
    answers.push({ channel, from, id, shown, ...(answer && { answer }) })
  }
  return { pager, answers }
}
