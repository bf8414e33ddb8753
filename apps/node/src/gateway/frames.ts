import { HoldfastError } from '@holdfast/api/contract/errors'
import { type ClientFrame, type ClientFrameType, clientFrames } from '@holdfast/api/contract/frames'
import { isTooDeep, tooDeep } from '@holdfast/api/contract/json-depth'
import { limits } from '@holdfast/api/contract/limits'
import { allowed, type Role } from '@holdfast/api/contract/policy'
import type { RawData } from 'ws'
import { compile } from 'zod'
import { type PersonRecord, readsNothing } from '../state/directory.ts'
import type { Connection } from './connection.ts'

/** Why a frame was not taken. `counts`: a well-made client never causes it. */
export interface Fault {
  error: HoldfastError
  id: number | string | undefined
  counts: boolean
}

export type FrameOf<Type extends ClientFrameType> = Extract<ClientFrame, { t: Type }>

/**
 * What is done with each type of frame; a HoldfastError that is thrown becomes the client's answer. An asynchronous handler returns its
 * promise, so that the gateway's error boundary sees a rejection.
 */
export type Frames = {
  readonly [Type in ClientFrameType]?: (connection: Connection, frame: FrameOf<Type>) => unknown
}

/** The frames of one WebSocket message, or why it is none: text, JSON, an object or a bounded array. */
export function parseFrames(data: RawData, isBinary: boolean): unknown[] | HoldfastError {
  if (isBinary) return new HoldfastError('bad-request', 'Frames must be JSON text, not binary.')
  let value: unknown
  try {
    value = JSON.parse(data.toString())
  } catch {
    return new HoldfastError('bad-request', 'This message is not JSON.')
  }
  if (!Array.isArray(value)) return [value]
  if (value.length > limits.framesPerArray)
    return new HoldfastError('bad-request', `An array can contain at most ${limits.framesPerArray} frames.`)
  return value
}

/** Nearly all frames of a busy node are sends, so their schema is compiled. */
const schemas = { ...clientFrames, send: compile(clientFrames.send) }

/** A frame of the protocol, or what is wrong with it. */
export function checkFrame(value: unknown): ClientFrame | Fault {
  const type = (value as { t?: unknown } | null)?.t
  if (typeof type !== 'string' || !Object.hasOwn(clientFrames, type)) {
    return {
      error: new HoldfastError('bad-request', 'A frame must be an object whose "t" is a known frame type.'),
      id: undefined,
      counts: true,
    }
  }
  if (isTooDeep(value)) return { error: tooDeep(), id: frameId(value), counts: true }
  const parsed = schemas[type as ClientFrameType].safeParse(value)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  const where = issue && issue.path.length > 0 ? `${issue.path.join('.')}: ` : ''
  return {
    error: new HoldfastError(
      'bad-request',
      `Frame ${type}: ${where}${issue?.message ?? 'not valid'}`.slice(0, 300),
    ),
    id: frameId(value),
    counts: true,
  }
}

/** Whether the role takes part in talk; the policy's row for resuming stands for all of it. */
export const takesPart = (role: Role): boolean => allowed('frame.sync', role)

/** Whether what is written in the person's channels is sent to them. */
export const listens = (person: Pick<PersonRecord, 'role' | 'can' | 'isPaused'>): boolean =>
  takesPart(person.role) && !readsNothing(person)

/** The id by which the client knows its frame, if it has a sane one. */
export function frameId(value: unknown): number | string | undefined {
  const id = (value as { id?: unknown } | null | undefined)?.id
  if (typeof id === 'number' && Number.isSafeInteger(id)) return id
  return typeof id === 'string' && id.length <= limits.clientIdLength ? id : undefined
}
