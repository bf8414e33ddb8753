/** What an edge node's replica knows of files: the messages that carry them. */
import type { FileView } from '@holdfast/api/contract/files'
import type Database from 'better-sqlite3'
import type { StateView } from '../../../data/state-view.ts'
import { isReadable, usesSql } from '../../../state/apply/files.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import { sentFiles } from '../sent-files.ts'

/** Prefetching considers the newest messages with files of each channel. */
const recentMessages = 100

export class ReplicaFiles {
  readonly #state: Pick<StateView, 'db' | 'directory'>
  readonly #uses: Database.Statement<[string], number>
  readonly #views: Database.Statement<[string], string>

  constructor(state: Pick<StateView, 'db' | 'directory'>) {
    this.#state = state
    this.#uses = state.db.prepare<[string], number>(usesSql).pluck()
    this.#views = state.db
      .prepare<[string], string>(`SELECT files FROM message WHERE key = (${usesSql} LIMIT 1)`)
      .pluck()
  }

  has(id: string): boolean {
    return this.#uses.get(id) !== undefined
  }

  /** The file with this ID, or the file of which it is the preview. */
  view(id: string): FileView | undefined {
    const views = JSON.parse(this.#views.get(id) ?? '[]') as FileView[]
    return views.find((view) => view.id === id) ?? views.find((view) => view.preview === id)
  }

  isReadable(id: string, person: PersonRecord): boolean {
    const uses = this.#uses.all(id)
    return uses.length > 0 && isReadable(this.#state.directory, person, { personNo: 0, uses })
  }

  /** Files that can be opened, of messages since this time; the newest first. */
  recent(since: number): (FileView & { at: number })[] {
    const { db, directory } = this.#state
    const inChannel = (no: number) =>
      sentFiles(db, { from: messageKey(no, 0), to: messageKey(no + 1, 0), limit: recentMessages }).files
    return [...directory.channels.values()]
      .filter(({ lastAt, members }) => lastAt >= since && members.size > 0)
      .flatMap(({ no }) => inChannel(no))
      .filter(({ at, held, expired }) => at >= since && !held && !expired)
      .sort((a, b) => b.at - a.at)
  }
}
