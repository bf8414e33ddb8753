/** The check for names that differ only in their Unicode form. */
import type Database from 'better-sqlite3'
import { collidingNames } from '../../upgrade/name-collisions.ts'
import { type Finding, warning } from './doctor-finding.ts'

const tables = {
  person: { plural: 'people', fix: 'To tell them apart, give them different display names.' },
  group: { plural: 'groups', fix: 'To tell them apart, rename one.' },
  channel: { plural: 'channels', fix: 'To tell them apart, rename one.' },
}

/** One warning for each set of names with the same normalised form. @param db cluster.db */
export function nameCollisions(db: Database.Database): Finding[] {
  return Object.entries(tables).flatMap(([table, { plural, fix }]) =>
    collidingNames(db, table).map((same) =>
      warning(
        'names',
        `${same.length} ${plural} have names that differ only in their Unicode form: ${same.map(({ id, name }) => `${name} (${id})`).join(', ')}.`,
        `Refer to each by its exact spelling or its id. ${fix}`,
      ),
    ),
  )
}
