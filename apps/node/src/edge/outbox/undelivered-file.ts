/**
 * Messages of this node that the facility has lost and cannot set aside for their senders: it does not know the person, or they are too
 * many. They are kept in a file for the operator, one JSON object a line.
 */
import { appendFileSync, closeSync, fsyncSync, openSync } from 'node:fs'
import { join } from 'node:path'
import type { RowReader } from '../../state/authors.ts'
import { frameFieldsOf, parseOperation } from '../../state/operations/codec.ts'
import { unreturnedFile } from '../link/protocol.ts'
import type { NewEntry } from './outbox.ts'

export type Unreturned = Pick<NewEntry, 'personNo' | 'channelNo' | 'clientId' | 'command' | 'at'>

export const unreturnedText = (messages: number): string =>
  `the core was restored and cannot return ${messages} undelivered messages; they are in ${unreturnedFile}`

/**
 * Ends when they are on the disk. After a crash a message may stand there twice, with the same id.
 * @param state still has the names of their senders and channels
 * @throws the system's error
 */
export function keepUnreturned(dataFolder: string, state: RowReader, entries: readonly Unreturned[]): void {
  if (entries.length === 0) return
  const nameOf = (table: string, no: number) =>
    state.all<{ name: string | null }>(`SELECT name FROM ${table} WHERE no = ?`, no)[0]?.name ?? null
  const lines = entries.flatMap(({ personNo, channelNo, clientId: id, command, at }) => {
    const operation = parseOperation(command)
    if (operation.body === '') return []
    const [from, channel] = [nameOf('person', personNo), nameOf('channel', channelNo)]
    return [{ at, from, channel, id, text: operation.body, operation: frameFieldsOf(operation) }]
  })
  appendUnreturned(dataFolder, lines)
}

/** With the names of its sender and its channel. */
export interface UnreturnedLine {
  /** Milliseconds since 1970. */
  at: number
  from: string | null
  channel: string | null
  id: string
  text: string
  /** The other fields of its frame. */
  operation: Record<string, unknown> | undefined
}

/** Ends when they are on the disk. @throws the system's error */
export function appendUnreturned(dataFolder: string, lines: readonly UnreturnedLine[]): void {
  if (lines.length === 0) return
  flushed(join(dataFolder, unreturnedFile), 'a', (file) => {
    for (const line of lines) appendFileSync(file, `${JSON.stringify({ ...line, at: new Date(line.at) })}\n`)
  })
  flushed(dataFolder, 'r', () => {})
}

function flushed(path: string, flags: string, write: (file: number) => void): void {
  const file = openSync(path, flags, 0o600)
  try {
    write(file)
    fsyncSync(file)
  } finally {
    closeSync(file)
  }
}
