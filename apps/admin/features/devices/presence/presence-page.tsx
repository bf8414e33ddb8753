'use client'

import { plural, t } from '@lingui/core/macro'
import { PageSection, ToggleGroup, ToggleGroupItem } from '@patternfly/react-core'
import { UserCheckIcon } from '@patternfly/react-icons/dist/esm/icons/user-check-icon'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useMemo, useState } from 'react'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { useFreshness } from '../../../components/hooks/use-freshness.ts'
import { Link } from '../../../components/link.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { type CsvColumns, csvTime, ExportButton } from '../../../components/tables/export-button.tsx'
import { usePaging } from '../../../components/tables/table-pagination.tsx'
import { TableToolbar } from '../../../components/tables/table-toolbar.tsx'
import { trpc } from '../../../lib/api.ts'
import { pollingUnlessFollowed } from '../../../lib/connection/polling.ts'
import { formatNumber } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { useDirectory } from '../../../live/people/use-directory.ts'
import {
  countPresence,
  type PresenceFilter,
  type PresentPerson,
  selectPresence,
  sitesOf,
} from '../../../live/presence/summary.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { PresenceDevices } from './presence-devices.tsx'

const filters: { filter: PresenceFilter; word: string }[] = [
  { filter: 'all', word: t`All` },
  { filter: 'online', word: t`Online` },
  { filter: 'away', word: t`Away` },
  { filter: 'offline', word: t`Offline` },
]

function LiveMark({ updatedAt }: { updatedAt: number }) {
  const { isStale, isResuming } = useFreshness(updatedAt)
  const isLoaded = updatedAt > 0
  if (!isStale && !isResuming) return <StatusLabel status="live" />
  return <StatusLabel status="stale">{isLoaded ? t`Not live, reconnecting` : t`Connecting`}</StatusLabel>
}

const csv: CsvColumns<PresentPerson> = {
  name: (row) => row.name,
  displayName: (row) => row.displayName,
  state: (row) => row.state,
  lastSeen: (row) => csvTime(row.lastSeenAt),
  site: sitesOf,
  devices: (row) => row.devices.map((device) => device.name).join(', '),
}

function columnsFor(mayWrite: boolean, maySeePeople: boolean, isPrograms: boolean): Column<PresentPerson>[] {
  return [
    {
      key: 'person',
      title: isPrograms ? t`Program` : t`Person`,
      cell: (row) =>
        maySeePeople ? (
          <Link href={paths.people(row.person)}>
            <Ellipsis text={row.displayName} />
          </Link>
        ) : (
          <Ellipsis text={row.displayName} />
        ),
      modifier: 'truncate',
      width: 25,
    },
    { key: 'state', title: t`State`, cell: (row) => <StatusLabel status={row.state} />, modifier: 'nowrap' },
    { key: 'devices', title: t`Devices`, cell: (row) => <PresenceDevices person={row} /> },
    {
      key: 'site',
      title: t`Site`,
      cell: (row) => <Ellipsis text={sitesOf(row)} />,
      modifier: 'truncate',
      width: 20,
    },
    {
      key: 'seen',
      title: t`Last seen`,
      cell: (row) => (row.state === 'offline' ? <RelativeTime at={row.lastSeenAt} /> : t`now`),
      modifier: 'nowrap',
    },
    ...(mayWrite && !isPrograms
      ? [
          {
            key: 'write',
            title: t`Message`,
            isTitleHidden: true,
            modifier: 'nowrap' as const,
            cell: (row: PresentPerson) => <Link href={paths.direct(row.person)}>{t`Message`}</Link>,
          },
        ]
      : []),
  ]
}

/** Who is here right now, from which device and site, and how long ago everybody else was. */
export function PresencePage({ duty }: { duty: ReactNode }) {
  const may = useAllowed()
  const directory = useDirectory()
  const { error } = directory
  const names = directory.isLoaded ? directory.people : undefined
  const live = useQuery(trpc.presence.list.queryOptions(undefined, pollingUnlessFollowed('presence.list')))
  const [filter, setFilter] = useState<PresenceFilter>('all')
  const [text, setText] = useState('')
  const paging = usePaging()
  const [showsPrograms, setShowsPrograms] = useState(false)

  const accounts = useMemo(() => {
    if (live.data === undefined || names === undefined) return undefined
    const states = new Map(live.data.map((state) => [state.person, state]))
    const people: PresentPerson[] = []
    const programs: PresentPerson[] = []
    for (const person of names) {
      const state = states.get(person.id)
      if (state === undefined) continue
      const list = person.kind === 'person' ? people : programs
      list.push({ ...state, name: person.name, displayName: person.displayName })
    }
    return { people, programs }
  }, [live.data, names])
  const listed = showsPrograms ? accounts?.programs : accounts?.people
  const counts = countPresence(listed ?? [])
  const peopleCounts = countPresence(accounts?.people ?? [])
  const { online } = peopleCounts
  const away = formatNumber(peopleCounts.away)
  const offline = formatNumber(peopleCounts.offline)
  const selected = useMemo(() => listed && selectPresence(listed, filter, text), [listed, filter, text])
  const showPrograms = (isOn: boolean) => {
    setShowsPrograms(isOn)
    paging.reset()
  }
  const offset = selected !== undefined && paging.offset >= selected.length ? 0 : paging.offset
  const isFiltered = filter !== 'all' || text.trim() !== ''
  const clear = () => {
    setFilter('all')
    setText('')
    paging.reset()
  }

  return (
    <>
      <PageHeader
        title={t`Presence`}
        description={
          accounts === undefined
            ? t`People who are online now, and when the others were last seen.`
            : t`${plural(online, { one: '# person', other: '# people' })} online, ${away} away, ${offline} offline.`
        }
        status={<LiveMark updatedAt={live.dataUpdatedAt} />}
      />
      <PageSection hasBodyWrapper={false}>
        {may('duty.list') && duty}
        <DataTable
          label={t`Presence`}
          columns={columnsFor(may('channels.direct'), may('people.get'), showsPrograms)}
          rows={selected?.slice(offset, offset + paging.limit)}
          rowKey={(row) => row.person}
          error={accounts === undefined ? (error ?? live.error) : null}
          onRetry={() => void live.refetch()}
          paging={{ ...paging, offset, total: selected?.length ?? 0 }}
          onClearFilters={isFiltered ? clear : undefined}
          empty={{
            title: t`No people yet`,
            icon: UserCheckIcon,
            body: t`People appear here once they are added under People & groups.`,
          }}
          toolbar={
            <TableToolbar
              label={t`Search presence`}
              placeholder={t`Name, device, site`}
              text={text}
              onText={(value) => {
                setText(value)
                paging.reset()
              }}
            >
              <ToggleGroup aria-label={t`State`}>
                {filters.map((each) => (
                  <ToggleGroupItem
                    key={each.filter}
                    text={`${each.word} ${formatNumber(counts[each.filter])}`}
                    isSelected={filter === each.filter}
                    onChange={() => {
                      setFilter(each.filter)
                      paging.reset()
                    }}
                  />
                ))}
              </ToggleGroup>
              {(showsPrograms || (accounts?.programs.length ?? 0) > 0) && (
                <ToggleGroup aria-label={t`Account type`}>
                  <ToggleGroupItem
                    text={t`People`}
                    isSelected={!showsPrograms}
                    onChange={() => showPrograms(false)}
                  />
                  <ToggleGroupItem
                    text={t`Programs`}
                    isSelected={showsPrograms}
                    onChange={() => showPrograms(true)}
                  />
                </ToggleGroup>
              )}
              {selected && (
                <ExportButton
                  name="presence"
                  columns={csv}
                  loadPage={async () => ({ rows: selected, total: selected.length })}
                  rowKey={(row) => row.person}
                />
              )}
            </TableToolbar>
          }
        />
      </PageSection>
    </>
  )
}
