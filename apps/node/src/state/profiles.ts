/** The tables `profile` and `picture`, whose rows have the id of their person. */
import type { Applying } from './applying.ts'
import type { RowReader } from './authors.ts'

export const mostMissingPictures = 1000

/** An edge node's report of its profiles when the link opens. */
export interface ProfilesPlace {
  /** It is new, or ran a version without profiles. */
  isEmpty: boolean
  /** Ids of the people whose current picture it has not received. */
  missingPictures: string[]
}

export const profilesPlace = (state: RowReader): ProfilesPlace => ({
  isEmpty: state.all('SELECT 1 FROM profile LIMIT 1').length === 0,
  missingPictures: state
    .all<{ id: string }>(
      `SELECT id FROM profile LEFT JOIN picture USING (id)
       WHERE profile.picture IS NOT NULL AND digest IS NOT profile.picture LIMIT ?`,
      mostMissingPictures,
    )
    .map(({ id }) => id),
})

export function dropRow(applying: Applying, table: 'profile' | 'picture', personId: string): void {
  if (applying.run(`DELETE FROM ${table} WHERE id = ?`, personId).changes > 0)
    applying.changed(table, personId)
}

export function dropProfile(applying: Applying, personId: string): void {
  dropRow(applying, 'profile', personId)
  dropRow(applying, 'picture', personId)
}
