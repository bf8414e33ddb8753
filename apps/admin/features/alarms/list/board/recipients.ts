import type { AlarmRecipient } from '@holdfast/api/contract/alarm-state'
import { containing } from '@holdfast/api/contract/fold-text'
import { statuses, statusOf } from '@holdfast/api/contract/recipient-status'

export type RecipientFilter = 'all' | 'waiting' | 'acknowledged' | 'unreachable'

export const filters: Record<RecipientFilter, (recipient: AlarmRecipient) => boolean> = {
  all: () => true,
  waiting: (each) => statusOf(each) === 'missing',
  acknowledged: ({ acknowledged }) => acknowledged,
  unreachable: (each) => statusOf(each) === 'missing' && each.reachable === null,
}

export interface Selection {
  filter: RecipientFilter
  search: string
  /** Null: the unknown site. Undefined: all sites. */
  site?: string | null | undefined
}

const { compare } = new Intl.Collator(undefined, { numeric: true })

const compareSites = (a: { site: string | null }, b: { site: string | null }) =>
  Number(a.site === null) - Number(b.site === null) || compare(a.site ?? '', b.site ?? '')

/** The selected recipients of each status, by site and name. */
export function byStatus(recipients: readonly AlarmRecipient[], { filter, search, site }: Selection) {
  const isWanted = containing(search)
  const selected = recipients
    .filter((each) => filters[filter](each) && (site === undefined || each.site === site))
    .filter((each) => isWanted(`${each.displayName} ${each.person}`))
    .sort((a, b) => compareSites(a, b) || compare(a.displayName, b.displayName))
  const groups = Map.groupBy(selected, statusOf)
  return statuses
    .map((status) => ({ status, people: groups.get(status) ?? [] }))
    .filter(({ people }) => people.length > 0)
}

/** The answers and expected answers of each site, the unknown site last. */
export function siteCounts(recipients: readonly AlarmRecipient[]) {
  return [...Map.groupBy(recipients, ({ site }) => site)]
    .map(([site, people]) => {
      const answered = people.filter((each) => each.acknowledged && !each.viaEscalation).length
      return { site, answered, total: answered + people.filter(filters.waiting).length }
    })
    .sort(compareSites)
}
