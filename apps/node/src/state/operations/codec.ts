/** Converts operations between client frames, typed objects and log commands. No other code reads such a command by position. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { priorities } from '@holdfast/api/contract/names'
import {
  messageDataFields,
  type OperationFrame,
  type OperationName,
  operations,
  type QueuedTarget,
} from '@holdfast/api/contract/operations'
import { type Command, commandTypes, type OperationCommand } from '../commands.ts'

/** An operation of any kind, with the numbers by which the log identifies its channel and author. */
export interface Operation {
  name: OperationName
  channelNo: number
  personNo: number
  clientId: string
  /** Sequence of the entry that it answers or acts on. */
  target: number | null
  /** Replaces `target` for a message that was still queued; the state machine resolves it. */
  queued?: QueuedTarget | undefined
  /** Empty if it has no text. */
  body: string
  priority: number
  files?: readonly string[] | undefined
  /** The fields that only its kind has; of a message or an edit, its `MessageData`. */
  data?: Record<string, unknown> | undefined
  /** When it was queued at an edge node, ms since 1970. */
  writtenAt?: number | undefined
  /** Number of the edge node that forwarded it. */
  edge?: number | undefined
  /** Of a revision that has waited, or a queued acknowledgement: its author knew the target's revisions up to this sequence. */
  seen?: number | undefined
}

const urgentKinds: ReadonlySet<string> = new Set([
  'acknowledgement',
  'cancellation',
  'clearance',
  'reopening',
  'handback',
  'escalation',
  'sighting',
  'duty',
  'silence',
])

/** Includes alarms of any priority, and the operations that end or redirect an alarm, because a delay would let the core escalate it. */
export const isUrgent = ({ name, priority, data }: Operation): boolean =>
  priorities[priority] === 'urgent' ||
  data?.ack !== undefined ||
  urgentKinds.has(operations[name].kind) ||
  data?.allClear === true

export const isOperationCommand = (command: Command): command is OperationCommand =>
  command[0] <= commandTypes.delete || command[0] === commandTypes.operation

/** Sends, edits and deletions without `data` have compact commands, which are smaller and faster to parse. */
export function encodeOperation(operation: Operation): OperationCommand {
  const { name, channelNo, personNo, clientId, target, body, priority, files, writtenAt, edge } = operation
  const { queued, data, seen } = operation
  const isCompact = queued === undefined && data === undefined
  if (isCompact && name === 'send')
    return withOptional([0, channelNo, personNo, clientId, body, priority, target], files, writtenAt, edge)
  // The compact form has `seen` only after `edge`.
  if (isCompact && name === 'edit' && (seen === undefined || edge !== undefined))
    return withOptional([1, channelNo, personNo, clientId, target ?? 0, body], edge, seen)
  if (isCompact && name === 'delete')
    return withOptional([2, channelNo, personNo, clientId, target ?? 0], edge)
  const fields = { target, body, priority, queued, files, data, writtenAt, edge, seen }
  return [commandTypes.operation, channelNo, personNo, clientId, name, fields]
}

export function decodeOperation(command: OperationCommand): Operation {
  const [, channelNo, personNo, clientId] = command
  switch (command[0]) {
    case commandTypes.message: {
      const { 4: body, 5: priority, 6: target, 9: edge } = command
      const [files, writtenAt] = [command[7] ?? undefined, command[8] ?? undefined]
      return { name: 'send', channelNo, personNo, clientId, target, body, priority, files, writtenAt, edge }
    }
    case commandTypes.edit: {
      const { 4: target, 5: body, 6: edge, 7: seen } = command
      return { name: 'edit', channelNo, personNo, clientId, target, body, priority: 0, edge, seen }
    }
    case commandTypes.delete: {
      const { 4: target, 5: edge } = command
      return { name: 'delete', channelNo, personNo, clientId, target, body: '', priority: 0, edge }
    }
    case commandTypes.operation:
      return { ...command[5], name: command[4], channelNo, personNo, clientId }
  }
}

export const operationText = (operation: Operation): string => JSON.stringify(encodeOperation(operation))

/** @param text from `operationText` */
export const parseOperation = (text: string): Operation => decodeOperation(JSON.parse(text))

/** The fields of a `send` frame that travel as `data`. Faster than the rest pattern of `operationOf`, as every message passes here. */
export function messageDataOf(frame: object): Operation['data'] {
  let data: Operation['data']
  for (const field of messageDataFields) {
    const value = (frame as Record<string, unknown>)[field]
    if (value === undefined) continue
    data ??= {}
    data[field] = value
  }
  return data
}

export function operationOf(frame: OperationFrame, channelNo: number, personNo: number): Operation {
  const { t, channel: _, id, queued, seq, reply, body, priority, files, seen, ...data } = frame as AnyFrame
  return {
    name: t,
    channelNo,
    personNo,
    clientId: id,
    target: seq ?? reply ?? null,
    queued,
    body: body ?? '',
    priority: priority === undefined ? 0 : priorities.indexOf(priority),
    files,
    data: Object.keys(data).length === 0 ? undefined : data,
    ...(seen !== undefined && { seen }),
  }
}

/** Every field of an operation's frame except `channel`, `id`, `body` and the condition `seen`, which a resend must not repeat. It omits the data that nodes add, such as mentions. */
export function frameFieldsOf({
  name,
  target,
  queued,
  priority,
  files,
  data,
}: Operation): Record<string, unknown> {
  const fields: Record<string, unknown> = {
    ...data,
    ...{ t: name, queued, priority: priorities[priority], files, seq: target, reply: target },
    ...{ channel: null, id: null, body: null },
  }
  const names = Object.keys(operations[name].schema.shape).filter((field) => fields[field] != null)
  return Object.fromEntries(names.map((field) => [field, fields[field]]))
}

/**
 * The frame that a client would send for an operation, validated against its schema.
 * @throws HoldfastError `bad-request`
 */
export function frameOf(operation: Operation, channel: string): OperationFrame {
  const { name, clientId: id, body, seen } = operation
  const parsed = operations[name].schema.safeParse({
    ...frameFieldsOf(operation),
    channel,
    id,
    body,
    ...(seen !== undefined && { seen }),
  })
  if (parsed.success) return parsed.data
  throw new HoldfastError('bad-request', `This message cannot be sent: ${parsed.error.issues[0]?.message}`)
}

type AnyFrame = Omit<Extract<OperationFrame, { t: 'send' }>, 't' | 'body'> & {
  t: OperationName
  body?: string
  seq?: number
  seen?: number
}

/** Appends optional fields, without the absent ones at the end. */
function withOptional(command: OperationCommand, ...fields: unknown[]): OperationCommand {
  const end = fields.findLastIndex((field) => field !== undefined)
  for (let i = 0; i <= end; i++) (command as unknown[]).push(fields[i] ?? null)
  return command
}
