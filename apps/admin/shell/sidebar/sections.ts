/** Sorts the user's channels into the sidebar's sections. */

export const sectionNames = ['unread', 'favourites', 'channels', 'direct', 'archived'] as const
export type SectionName = (typeof sectionNames)[number]

export interface Row {
  id: string
  title: string
  isDirect: boolean
  isArchived: boolean
  isUnread: boolean
  isFavourite: boolean
  /** Time of the last message; 0 if there is none. */
  lastAt: number
}

/** The open channel, and whether it was unread when it was opened. Reading it does not move it. */
export interface OpenRow {
  id: string
  wasUnread: boolean
}

function sectionOf(row: Row, open: OpenRow | null): SectionName {
  if (row.isArchived && !row.isDirect) return 'archived'
  if (open?.id === row.id ? open.wasUnread : row.isUnread) return 'unread'
  if (row.isFavourite) return 'favourites'
  return row.isDirect ? 'direct' : 'channels'
}

const collator = new Intl.Collator(undefined, { numeric: true })

/** The sections that have rows. Direct messages are sorted by their last message, all others by name. */
export function sections<R extends Row>(rows: readonly R[], open: OpenRow | null) {
  return sectionNames
    .map((name) => ({
      name,
      rows: rows
        .filter((row) => sectionOf(row, open) === name)
        .sort((a, b) => (name === 'direct' ? b.lastAt - a.lastAt : 0) || collator.compare(a.title, b.title)),
    }))
    .filter((section) => section.rows.length > 0)
}
