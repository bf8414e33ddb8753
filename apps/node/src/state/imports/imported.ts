/** How the state marks imported content. */
import type { ChannelRecord } from '../directory.ts'

/**
 * `archivedAt` of a channel whose history is still being imported. It has no members and nobody can join it, so no client,
 * pager, webhook or edge node receives the history as new messages, and no live message comes between the imported ones.
 */
export const unfinishedArchivedAt = 0

export const isUnfinishedImport = ({ archivedAt }: Pick<ChannelRecord, 'archivedAt'>): boolean =>
  archivedAt === unfinishedArchivedAt

/** SQL condition for a row of `message` that was not imported. Quotes within a value are escaped, so only the field matches. */
export const notImportedSql = `(data IS NULL OR instr(data, '"imported":true') = 0)`
