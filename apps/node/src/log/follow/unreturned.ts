/**
 * Messages of this site that a restored home has lost and cannot set aside for their senders: it does not know the person, or they are too
 * many. They are kept in a file for the operator, one JSON object a line.
 */
import { appendFileSync, closeSync, fsyncSync, openSync } from 'node:fs'
import { join } from 'node:path'
import type { RowReader } from '../../state/authors.ts'
import { commandTypes } from '../../state/commands.ts'
import type { NewEntry } from './outbox.ts'
import { unreturnedFile } from './protocol.ts'

export type Unreturned = Pick<NewEntry, 'personNo' | 'channelNo' | 'clientId' | 'command' | 'at'>

export const unreturnedText = (messages: number): string =>
  `home was restored and cannot take back ${messages} messages; they are in ${unreturnedFile}`

/**
 * Ends when they are on the disk. After a crash a message may stand there twice, with the same id.
 * @param state still has the names of their senders and channels
 * @throws the system's error
 */
export function keepUnreturned(dataFolder: string, state: RowReader, entries: readonly Unreturned[]): void {
  if (entries.length === 0) return
  const nameOf = (table: string, no: number) =>
    state.all<{ name: string | null }>(`SELECT name FROM ${table} WHERE no = ?`, no)[0]?.name ?? null
  flushed(join(dataFolder, unreturnedFile), 'a', (file) => {
    for (const { personNo, channelNo, clientId: id, command, at } of entries) {
      const [type, , , , body, editedBody] = JSON.parse(command) as unknown[]
      if (type === commandTypes.delete) continue
      const [from, channel] = [nameOf('person', personNo), nameOf('channel', channelNo)]
      const text = type === commandTypes.edit ? editedBody : body
      appendFileSync(file, `${JSON.stringify({ at: new Date(at), from, channel, id, text })}\n`)
    }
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
