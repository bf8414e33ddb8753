'use client'
import type { AlarmRecipient } from '@holdfast/api/contract/alarm-state'
import { type Status, statusOf } from '@holdfast/api/contract/recipient-status'
import { t } from '@lingui/core/macro'
import { memo, useState } from 'react'
import { formatNumber } from '../../../../lib/format.ts'
import { isolated, shownName } from '../../../../lib/text/shown-name.ts'
import { shortTime } from '../../card/alarm-state.tsx'
import lists from '../../card/lists.module.css'
import css from './board.module.css'
import { HelpMessages } from './help-messages.tsx'
import { byStatus, filters, type RecipientFilter, type Selection, siteCounts } from './recipients.ts'
import { SeenSafeButton } from './seen-safe-button.tsx'

const pagePeople = 200

const labels: Record<Status, string> = {
  help: t`Need help`,
  missing: t`Not acknowledged`,
  answered: t`Acknowledged`,
  escalation: t`Acknowledged an escalation`,
  left: t`Left the channel or suspended`,
}
const rollCallLabels = {
  ...labels,
  missing: t({ message: 'Missing', context: 'roll call' }),
  answered: t`Safe`,
}

const filterLabels: Record<RecipientFilter, string> = {
  all: t`All`,
  waiting: t`Not acknowledged`,
  acknowledged: t`Acknowledged`,
  unreachable: t`Cannot be rung`,
}

interface BoardProps {
  recipients: readonly AlarmRecipient[]
  isRollCall: boolean
  /** The alarm waits for everyone. */
  hasCounts: boolean
}

/** The counts, which ignore the filters, and the recipients by status. */
export const Board = memo(function Board({ recipients, isRollCall, hasCounts }: BoardProps) {
  const [selection, setSelection] = useState<Selection>({ filter: 'all', search: '' })
  const titles = isRollCall ? rollCallLabels : labels
  const sites = siteCounts(recipients)
  // The last person of the selected site may have moved to another.
  const siteIndex = sites.length > 1 ? sites.findIndex(({ site }) => site === selection.site) : -1
  const groups = byStatus(recipients, { ...selection, site: sites[siteIndex]?.site })
  if (recipients.length === 0) return <p className={lists.hint}>{t`This alarm has no recipients.`}</p>
  return (
    <>
      {hasCounts && (
        <dl className={css.counts}>
          {(['help', 'missing', 'answered'] as const).map((status) => {
            const count = recipients.filter((each) => statusOf(each) === status).length
            return (
              <div key={status} data-status={count > 0 ? status : undefined}>
                <dt>{titles[status]}</dt>
                <dd>{formatNumber(count)}</dd>
              </div>
            )
          })}
        </dl>
      )}
      <div className={css.filters}>
        <input
          type="search"
          value={selection.search}
          maxLength={100}
          aria-label={t`Find a recipient`}
          placeholder={t`Find a recipient`}
          onChange={({ target }) => setSelection({ ...selection, search: target.value })}
        />
        <select
          aria-label={t`Status`}
          value={selection.filter}
          onChange={({ target }) => setSelection({ ...selection, filter: target.value as RecipientFilter })}
        >
          {(Object.keys(filters) as RecipientFilter[]).map((each) => (
            <option key={each} value={each}>
              {filterLabels[each]} ({formatNumber(recipients.filter(filters[each]).length)})
            </option>
          ))}
        </select>
        {sites.length > 1 && (
          <select
            aria-label={t`Site`}
            value={siteIndex}
            onChange={({ target }) => setSelection({ ...selection, site: sites[Number(target.value)]?.site })}
          >
            <option value={-1}>{t`All sites`}</option>
            {sites.map(({ site, answered, total }, index) => (
              <option key={site} value={index}>
                {site ?? t`Unknown site`}:{' '}
                {t`${{ count: formatNumber(answered) }} of ${{ total: formatNumber(total) }} answered`}
              </option>
            ))}
          </select>
        )}
      </div>
      {groups.map((group) => (
        <Group key={group.status} {...group} title={titles[group.status]} />
      ))}
      {groups.length === 0 && <p className={lists.hint}>{t`No recipient matches.`}</p>}
    </>
  )
})

function Group({ status, title, people }: { status: Status; title: string; people: AlarmRecipient[] }) {
  const [count, setCount] = useState(pagePeople)
  return (
    <details open className={css.group} data-status={status}>
      <summary>
        {title} ({formatNumber(people.length)})
      </summary>
      <ul aria-label={title}>
        {people.slice(0, count).map((person, position) => (
          <Person key={person.personId} {...person} position={position} />
        ))}
      </ul>
      {people.length > count && (
        <button type="button" className={lists.more} onClick={() => setCount(count * 4)}>
          {t`Show more`}
        </button>
      )}
    </details>
  )
}

function reachText({ standby, reachable, unreachableReason }: AlarmRecipient): string {
  if (unreachableReason === 'sound-blocked') return t`Cannot be rung: sound is blocked`
  if (unreachableReason === 'not-responding') return t`Cannot be rung: tab is not responding`
  if (reachable === null) return t`Cannot be rung`
  if (standby) return t`On standby`
  return reachable === 'pager' ? t`Phone connected` : t`Chat open`
}

const Person = memo(function Person({ position, ...person }: AlarmRecipient & { position: number }) {
  const { displayName, site, received, read, acknowledged, acknowledgedAt, reachable, seenSafeBy } = person
  const status = statusOf(person)
  const answeredAt = Math.max(acknowledgedAt ?? 0, person.helpEndedAt ?? 0)
  const time = acknowledgedAt === null ? null : shortTime(answeredAt)
  return (
    <li>
      <div>
        <bdi>{shownName(displayName)}</bdi> {site && <small dir="auto">{site}</small>}
      </div>
      <div>
        {!acknowledged && <small>{read ? t`Read` : received ? t`Received` : t`Not received`}</small>}
        {seenSafeBy !== undefined && (
          <small>{t`Seen safe by ${{ name: isolated(shownName(seenSafeBy)) }}`}</small>
        )}
        {time !== null && (
          <small>{status === 'help' || seenSafeBy !== undefined ? time : t`Acknowledged at ${time}`}</small>
        )}{' '}
        {(status === 'help' || status === 'missing') && (
          <small data-unreachable={reachable === null}>{reachText(person)}</small>
        )}
      </div>
      <SeenSafeButton person={person} position={position} />
      {status === 'help' && <HelpMessages person={person.personId} />}
    </li>
  )
})
