/** Converts the rows that earlier releases stored in cluster.db. DESIGN.md has the rules for a step. */
import { explain, OpenError } from '@holdfast/db'
import Database from 'better-sqlite3'
import { readSetting } from '../state/settings/settings.ts'
import { rekeyAlertMutes } from './alert-mutes.ts'
import { dropConversationNames } from './conversation-names.ts'
import { dropRetiredSettings } from './retired-settings.ts'
import { startIdleTimes } from './session-use.ts'
import { moveSourceSettings } from './source-settings.ts'

export interface UpgradeStep {
  run: (db: Database.Database) => void
  /** `core`: the step needs the whole state. `all`: it also runs on an edge node's partial replica. */
  on: 'core' | 'all'
}

/** In the order in which they run. */
const steps: readonly UpgradeStep[] = [
  { run: rekeyAlertMutes, on: 'core' },
  { run: startIdleTimes, on: 'core' },
  { run: dropConversationNames, on: 'all' },
  { run: dropRetiredSettings, on: 'all' },
  { run: moveSourceSettings, on: 'all' },
]

/**
 * Call it after `migrate`, and before anything reads the state. If a step throws, nothing is changed.
 * @throws OpenError if the database is damaged or cannot be written
 */
export function upgradeState(db: Database.Database, list: readonly UpgradeStep[] = steps): void {
  try {
    // An edge node stores this setting with the first rows that it receives.
    const isPartial = typeof readSetting(db, 'followed') === 'string'
    db.transaction(() => {
      for (const { run, on } of list) if (on === 'all' || !isPartial) run(db)
    }).immediate()
  } catch (error) {
    if (!(error instanceof Database.SqliteError)) throw error
    throw new OpenError(db.name, explain(db.name, error), { cause: error })
  }
}
