/**
 * What the processes of one node say to each other, over a Unix socket in the data folder. A process that can open it can read the
 * node's keys as well, so none has to prove anything.
 *
 * 1. A process says `hello`, until the one that owns the log does not close the connection but says `welcome`.
 * 2. It opens the data folder and says `begin`. The answer `begun` names the newest commit; all later ones follow.
 * 3. It starts its parts, and says `ready`.
 * 4. It proposes commands, and hears what became of each after the commit that it is in.
 */
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import type { ErrorCode } from '@holdfast/api/contract/errors'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { Alert } from '@holdfast/api/contract/overview'
import type { Commit } from '../log.ts'

export type FromWorker =
  | { t: 'hello'; version: string; services: readonly string[] }
  | { t: 'begin' }
  /** It takes requests for its services. */
  | { t: 'ready' }
  | { t: 'propose'; commands: [n: number, command: string, who: string | undefined][] }
  /** Answered when this node knows what every node had acknowledged. */
  | { t: 'newest'; n: number }
  | { t: 'tell'; kind: string; payload: unknown }
  /** Somebody there may be a copy of this node. */
  | { t: 'copy'; address: string; port: number }
  /** What is wrong there; null: it is over. */
  | { t: 'alert'; code: string; alert: Pick<Alert, 'level' | 'message' | 'text'> | null }

export interface Outcome {
  n: number
  refused: {
    code: ErrorCode
    message: string
    text?: NodeText | undefined
    retryAfterMs: number | null
  } | null
  value: unknown
  at: number
}

export type ToWorker =
  | { t: 'welcome' }
  | { t: 'begun'; index: number; chain: string; at: number }
  | { t: 'commit'; commit: Commit; chain: string }
  | { t: 'outcomes'; outcomes: Outcome[] }
  | { t: 'tell'; kind: string; payload: unknown }

export const encode = (message: FromWorker | ToWorker): Buffer => serialize(message)
export const decode = <Message extends FromWorker | ToWorker>(bytes: Buffer): Message => deserialize(bytes)

export const socketFolder = (dataDir: string): string => join(dataDir, 'processes')
/** Where the process listens that owns the log. */
export const logSocket = (dataDir: string): string => join(socketFolder(dataDir), 'log.sock')
/** Where a process takes the requests for its services. */
export const requestSocket = (dataDir: string, [first = '']: readonly string[]): string =>
  join(socketFolder(dataDir), `${first}.sock`)
