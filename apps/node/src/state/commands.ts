/**
 * Commands as they stand in the log. Everything that is not deterministic (ids, times, random, hashes) is chosen
 * before a command is proposed. The frequent ones are arrays, to keep the log small and parsing cheap.
 */

import type { Caller } from '@holdfast/api/contract/calls'
import type { OperationName, QueuedTarget } from '@holdfast/api/contract/operations'
import type { ReceiptRow } from './receipt-row.ts'

/** Who asks, as the audit log shows it. */
export interface Actor {
  id: string
  name: string
  remote: string
  /** Id of the grant by which a script does it in the person's name. */
  grant?: string
}

/** A node acting on its own (timers, first set-up). */
export const systemActor: Actor = { id: 'system', name: 'system', remote: '' }

export const commandTypes = {
  message: 0,
  edit: 1,
  delete: 2,
  marks: 3,
  control: 4,
  seen: 5,
  operation: 6,
} as const

/** Whether an encoded command is one of those by which people sign in and show who they are. */
export const isSignIn = (command: string): boolean =>
  /^\[4,"(session\.|login\.|auth\.|audit\.used|factor\.use)/.test(command)

export type MessageCommand = [
  type: 0,
  channelNo: number,
  personNo: number,
  clientId: string,
  body: string,
  priority: number,
  reply: number | null,
  /** Ids; absent: it carries none. */
  files?: string[] | null,
  /** When it was written, ms since 1970, if that was at a site whose line was cut. */
  writtenAt?: number | null,
  /** Number of the edge node that it came through. */
  edge?: number,
]
export type EditCommand = [
  type: 1,
  channelNo: number,
  personNo: number,
  clientId: string,
  target: number,
  body: string,
  edge?: number,
  /** Of an edit that was queued at that edge node: its author knew the target's edits up to this sequence. */
  seen?: number,
]
export type DeleteCommand = [
  type: 2,
  channelNo: number,
  personNo: number,
  clientId: string,
  target: number,
  edge?: number,
]
/** Any operation of contract/operations.ts; `Operation` in operations/codec.ts describes the fields. */
export type GenericCommand = [
  type: 6,
  channelNo: number,
  personNo: number,
  clientId: string,
  name: OperationName,
  fields: {
    target: number | null
    body: string
    priority: number
    queued?: QueuedTarget | undefined
    files?: readonly string[] | undefined
    data?: Record<string, unknown> | undefined
    writtenAt?: number | undefined
    edge?: number | undefined
    seen?: number | undefined
  },
]
export type OperationCommand = MessageCommand | EditCommand | DeleteCommand | GenericCommand
export type ReceiptsCommand = [type: 3, receipts: ReceiptRow[]]
/** `name` is the key of a handler in state/handlers.ts. */
export type ControlCommand = [type: 4, name: string, actor: Actor, payload: unknown]
/** Last signs of life: [person id or device id, ms since 1970]. */
export type SeenCommand = [type: 5, people: [string, number][], devices: [string, number][]]
export type Command = OperationCommand | ReceiptsCommand | ControlCommand | SeenCommand

/** One unit of the log; `c` is applied in one transaction. */
export interface Batch {
  /** Node that proposed it. */
  o: string
  /** Number of the batch at its origin, from 1 up in each epoch. */
  n: number
  /** In a cluster: which start of the origin numbered it; grows. */
  e?: number
  /** Milliseconds since 1970 at the origin. */
  at: number
  c: Command[]
}

/** The actor of a command, from the API's caller. */
export function callerActor({
  personId: id,
  name,
  remote,
  grant,
}: Pick<Caller, 'personId' | 'name' | 'remote' | 'grant'>): Actor {
  return { id, name, remote, ...(grant !== undefined && { grant }) }
}

export function encodeBatch(
  origin: string,
  number: number,
  at: number,
  commands: readonly string[],
  epoch?: number,
): string {
  const e = epoch === undefined ? '' : `"e":${epoch},`
  return `{"o":${JSON.stringify(origin)},"n":${number},${e}"at":${at},"c":[${commands.join(',')}]}`
}
