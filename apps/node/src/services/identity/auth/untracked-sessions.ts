/**
 * Sessions opened under 0.1.0, which did not record their use. Their idle time counts from the update:
 *
 * 1. Until such a session has a `usedAt`, no node treats it as idle or proposes to sweep it.
 * 2. Each node proposes `session.used` for it (`SessionUse`), and the log gives all nodes the same `usedAt`.
 *
 * The nodes of a cluster migrate at different times, so `apply` must not use this, and no migration can set `usedAt`.
 */
import type Database from 'better-sqlite3'
import type { Directory, SessionRecord } from '../../../state/directory.ts'
import { isToken, sessionLife } from '../../../state/session-life.ts'

export class UntrackedSessions {
  readonly #directory: Directory
  /** When this database got the column `usedAt`, ms since 1970. */
  readonly #trackedSince: number

  constructor({ directory, db }: { directory: Directory; db: Database.Database }) {
    this.#directory = directory
    const sql = `SELECT finished_at FROM "_prisma_migrations" WHERE migration_name = '0009_sign_in'`
    this.#trackedSince = Date.parse(db.prepare(sql).pluck().get() as string)
  }

  ids(): string[] {
    return [...this.#directory.sessions.values()].filter((each) => this.#has(each)).map(({ id }) => id)
  }

  /** `sessionLife`, without the idle timeout for an untracked session. */
  lifeOf(session: SessionRecord): { createdAt: number; expiresAt: number } {
    return sessionLife(this.#directory, session, { mayIdle: !this.#has(session) })
  }

  #has(session: SessionRecord): boolean {
    return (
      session.usedAt === 0 && session.createdAt < this.#trackedSince && !isToken(this.#directory, session)
    )
  }
}
