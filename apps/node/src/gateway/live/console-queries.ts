/** The dependencies of the queries that few clients hold at a time. Broad topics cost little here, and cannot miss a record. */
import type { Declarations } from './declaration.ts'

export const consoleQueries = {
  'groups.list': { on: () => ['group', 'person'] },
} satisfies Declarations
