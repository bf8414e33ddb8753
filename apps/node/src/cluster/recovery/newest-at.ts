import type { Authority } from '../../data/authority.ts'

/** Time of the newest entry that this node has applied, ms since 1970. */
export function newestAt({ db }: Pick<Authority, 'db'>): number | null {
  return (db.prepare('SELECT at FROM applied WHERE id = 1').pluck().get() as number | undefined) ?? null
}
