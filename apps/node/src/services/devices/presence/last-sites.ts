import type { Database } from 'better-sqlite3'

/** Site of the core nodes, and of a device that was assigned none. */
export const defaultSite = 'main'

/** Reads a person's stored last site. Without a row, it is the site of their most recently seen device. */
export function lastSiteReader(db: Database): (personId: string) => string {
  const select = db
    .prepare<{ personId: string }, string | null>(
      `SELECT coalesce((SELECT site FROM last_site WHERE personId = @personId),
        (SELECT site FROM device WHERE personId = @personId AND lastSeenAt IS NOT NULL ORDER BY lastSeenAt DESC LIMIT 1))`,
    )
    .pluck()
  return (personId) => select.get({ personId }) || defaultSite
}
