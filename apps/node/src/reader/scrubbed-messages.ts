import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { erasedFileName, erasedPersonName } from '../state/erased.ts'

/** Rows of `change` that one step reads. */
const stepChanges = 500

/** A row of `change`, as a position in the order of the changes. */
export type ChangeCursor = [index: number, kind: string, id: string]

export type ScrubbedMessage = Row<'message', 'key' | 'sender' | 'body' | 'files'>

/** Finds the messages that an erasure rewrote. No new entry announces them, but the table `change` lists them. */
export class ScrubbedMessages {
  readonly #cluster: Database.Database

  constructor(cluster: Database.Database) {
    this.#cluster = cluster
  }

  /** The position after all current changes. */
  end(): ChangeCursor {
    const newest = this.#cluster.prepare<[], number>('SELECT coalesce(max("index"), 0) FROM change').pluck()
    return [(newest.get() ?? 0) + 1, '', '']
  }

  /** The next messages after `cursor`; null: there are no more changes. */
  after(cursor: ChangeCursor): { messages: ScrubbedMessage[]; next: ChangeCursor } | null {
    const changes = this.#cluster
      .prepare<unknown[], ChangeCursor>(
        'SELECT "index", kind, id FROM change WHERE ("index", kind, id) > (?, ?, ?) ORDER BY "index", kind, id LIMIT ?',
      )
      .raw()
      .all(...cursor, stepChanges)
    const next = changes.at(-1)
    if (next === undefined) return null
    // The other changes of messages, such as file expiry and corrected times, leave the indexed text as it is.
    const read = this.#cluster.prepare<unknown[], ScrubbedMessage>(
      'SELECT key, sender, body, files FROM message WHERE key BETWEEN ? AND ? AND kind = 0 AND (instr(body, ?) > 0 OR instr(files, ?) > 0)',
    )
    const messages = changes.flatMap(([, kind, range]) =>
      kind === 'messages' ? read.all(...range.split('-').map(Number), erasedPersonName, erasedFileName) : [],
    )
    return { messages, next }
  }
}
