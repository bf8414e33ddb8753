import type { AlarmRecipient } from '@holdfast/api/contract/alarm-state'

export type RecipientFilter = 'all' | 'waiting' | 'acknowledged' | 'unreachable'

export const filters: Record<RecipientFilter, (recipient: AlarmRecipient) => boolean> = {
  all: () => true,
  waiting: ({ acknowledged }) => !acknowledged,
  acknowledged: ({ acknowledged }) => acknowledged,
  unreachable: ({ acknowledged, reachable }) => !acknowledged && reachable === null,
}

export interface SiteRecipients {
  site: string | null
  /** The counts include the recipients that the filter hides. */
  total: number
  acknowledged: number
  shown: AlarmRecipient[]
}

const { compare } = new Intl.Collator(undefined, { numeric: true })

/** Sites by name, the unknown site last. Within a site, recipients who have not acknowledged come first. */
export function bySite(
  recipients: readonly AlarmRecipient[],
  { filter, search }: { filter: RecipientFilter; search: string },
): SiteRecipients[] {
  const wanted = search.trim().toLowerCase()
  const matches = (each: AlarmRecipient) =>
    filters[filter](each) && `${each.displayName} ${each.person}`.toLowerCase().includes(wanted)
  return [...Map.groupBy(recipients, ({ site }) => site)]
    .map(([site, people]) => ({
      site,
      total: people.length,
      acknowledged: people.filter(filters.acknowledged).length,
      shown: people
        .filter(matches)
        .sort(
          (a, b) => Number(a.acknowledged) - Number(b.acknowledged) || compare(a.displayName, b.displayName),
        ),
    }))
    .filter(({ shown }) => shown.length > 0)
    .sort((a, b) => Number(a.site === null) - Number(b.site === null) || compare(a.site ?? '', b.site ?? ''))
}
