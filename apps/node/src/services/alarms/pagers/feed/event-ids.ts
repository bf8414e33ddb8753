/**
 * Event IDs double as resume cursors. A message's ID is 12 characters of base 62: 7 for its time in ms, and 5 for a hash of its
 * sender and client ID. Every node therefore derives the same ID. Any other event appends a suffix to the ID of the last message
 * that was delivered, so that it never moves the cursor past an undelivered one.
 */
import { hash, randomBytes } from 'node:crypto'

const digits = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'
const timeLength = 7
const positionLength = 12

/** `outage` replaces `unique` while the phone has the outage notice, so that no node repeats the notice after a reconnection. */
const suffixes = { group: 'g', unique: 'u', outage: 'o' } as const

function encode(value: number, length: number): string {
  let text = ''
  for (let rest = value; text.length < length; rest = Math.floor(rest / 62)) text = digits[rest % 62] + text
  return text
}

/** @param name identifies the event among those of the same millisecond */
export function eventId(at: number, name: string): string {
  const time = Math.min(Math.max(0, Math.floor(at)), 62 ** timeLength - 1)
  return (
    encode(time, timeLength) +
    encode(hash('sha256', name, 'buffer').readUInt32BE(), positionLength - timeLength)
  )
}

/** Distinguishes this process's events from those of other nodes and of earlier runs. */
const run = randomBytes(4).toString('hex')
let counter = 0

/** An ID that was never used before, because the app drops an ID that it already has. */
export const uniqueId = (position: string, now: number, hasOutageNotice = false): string =>
  `${position}${hasOutageNotice ? suffixes.outage : suffixes.unique}${encode(Math.floor(now), timeLength)}${run}${(counter++).toString(36)}`

/** The same group gets the same ID again, so that a poll after a stream does not ring twice. */
export const groupId = (newest: string, count: number): string => `${newest}${suffixes.group}${count}`

export const isEventId = (text: string): boolean => /^[0-9A-Za-z]{12,40}$/.test(text)

export const followsOutageNotice = (id: string): boolean => id[positionLength] === suffixes.outage

/** The time at which an event was sent, or an earlier one. */
export const sentAt = (id: string): number =>
  timeOf(
    id[positionLength] === suffixes.unique || followsOutageNotice(id) ? id.slice(positionLength + 1) : id,
  )

export const positionOf = (id: string): string => id.slice(0, positionLength)

export const timeOf = (id: string): number =>
  [...id.slice(0, timeLength)].reduce((value, digit) => value * 62 + digits.indexOf(digit), 0)
