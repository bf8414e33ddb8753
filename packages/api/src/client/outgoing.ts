/**
 * The checks of what a client sends, written out: the validator that the node uses for them (contract/frames.ts) would be
 * most of what a browser loads of the SDK. A test holds both to the same verdicts.
 */
import { clientLimits } from '../contract/client-limits.ts'
import type { SendOptions } from './client-options.ts'
import { timeOfId } from './message-id.ts'
import type { Submission } from './outbox.ts'

const encoder = new TextEncoder()
/** UTF-8 needs at most three bytes for one UTF-16 code unit. */
const maxBytesPerUnit = 3
const visibleAscii = /^[\x21-\x7e]+$/

/** The frame of a message; what the options do not say is not in it. */
export function messageFrame(
  channel: string,
  id: string,
  body: string,
  { priority, reply, threadOnly, files, format, forward, ack, alarmKey, occurrence, allClear }: SendOptions,
): Submission {
  return {
    t: 'send',
    channel,
    id,
    body,
    ...(priority === undefined ? {} : { priority }),
    ...(typeof reply === 'number' && { reply }),
    ...(typeof reply === 'object' && { queued: { from: reply.from, id: reply.id } }),
    ...(files === undefined ? {} : { files: [...files] }),
    ...(format && { format }),
    ...(threadOnly && { threadOnly }),
    ...(forward && { forward }),
    ...(ack && {
      ack: {
        withinMs: ack.withinMs,
        from: ack.from,
        ...(ack.rollCall && { rollCall: true }),
        ...(ack.eachRole && { eachRole: true }),
        ...(ack.onShift && { onShift: true }),
      },
    }),
    ...(alarmKey === undefined ? {} : { alarmKey }),
    ...(occurrence === undefined ? {} : { occurrence }),
    ...(allClear && { allClear }),
  }
}

/** Tells the node how long a change of preferences has waited since its ID was made, so that it cannot replace a later change. */
export function withAge(frame: Submission, now: number): Submission {
  if (frame.t !== 'prefer') return frame
  const madeAt = timeOfId(frame.id)
  return madeAt === null ? frame : { ageMs: Math.max(0, now - madeAt), ...frame }
}

/** Why the protocol cannot carry this frame; null when it can. */
export function faultOf(frame: Submission): string | null {
  if (!isClientId(frame.id))
    return `"${frame.id}" is not a valid message ID: use 1 to ${clientLimits.clientIdLength} visible ASCII characters.`
  const why = 'body' in frame ? bodyFault(frame.body) : null
  return why === null ? null : `This text cannot be sent: ${why}.`
}

export function isClientId(id: string): boolean {
  return id.length <= clientLimits.clientIdLength && visibleAscii.test(id)
}

/** Why a text cannot be sent; null when it can. */
export function bodyFault(body: string): string | null {
  if (body === '') return 'it is empty'
  if (/\p{Surrogate}/u.test(body) || body.includes('\u0000'))
    return 'it must be well-formed Unicode without NUL'
  if (body.length * maxBytesPerUnit <= clientLimits.bodyBytes) return null
  const bytes = encoder.encode(body).length
  return bytes <= clientLimits.bodyBytes
    ? null
    : `it has ${bytes} bytes; the maximum is ${clientLimits.bodyBytes}`
}
