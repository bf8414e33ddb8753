'use client'

import type { OfflineObstacle, OfflineUser, SiteSignIn } from '@holdfast/api/contract/offline-sign-in'
import { plural, t } from '@lingui/core/macro'
import { Alert, Content, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useNow } from '../../../components/hooks/use-now.ts'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'

const remedies: Record<OfflineObstacle, string> = {
  'turned-off': t`Offline sign-in is turned off.`,
  'no-password': t`No cached password: sign in at this site with a password.`,
  'no-device': t`No approved device: enrol and approve one, then sign in at this site.`,
  'factor-overdue': t`A required second factor is overdue: add it.`,
}

const columns: Column<OfflineUser>[] = [
  {
    key: 'name',
    title: t`Name`,
    cell: ({ name, displayName }) => (name === displayName ? name : `${displayName} (${name})`),
    sort: (row) => row.displayName,
    modifier: 'breakWord',
  },
  { key: 'role', title: t`Role`, cell: (row) => roleTitles[row.role], sort: (row) => row.role },
  {
    key: 'ready',
    title: t`Can sign in`,
    cell: ({ canSignIn }) => (
      <StatusLabel status={canSignIn ? 'online' : 'unreachable'}>{canSignIn ? t`Yes` : t`No`}</StatusLabel>
    ),
    sort: (row) => Number(row.canSignIn),
    modifier: 'nowrap',
  },
  { key: 'devices', title: t`Approved devices`, cell: (row) => row.approvedDevices, modifier: 'nowrap' },
  {
    key: 'reason',
    title: t`Reason`,
    cell: (row) => row.obstacles.map((each) => remedies[each]).join(' ') || '–',
  },
]

/** Who could sign in at an edge node if its link failed now. */
export function OfflineSignInTab({ node }: { node: string }) {
  const sites = useQuery(trpc.offlineSignIn.sites.queryOptions({ edge: node }))
  const site = sites.data?.[0]
  if (site?.leaseHours === null)
    return (
      <Alert variant="info" isInline component="h2" title={t`No list is available`}>
        {t`This edge node has not reported its users yet. Check its link.`}
      </Alert>
    )
  return (
    <Stack hasGutter>
      {site?.status === 'last-known' && <LastKnown site={site} />}
      {site && <Content component="p">{summary(site)}</Content>}
      <DataTable
        label={t`Offline sign-in`}
        columns={columns}
        rows={site?.users}
        rowKey={(row) => row.id}
        error={sites.error}
        onRetry={() => void sites.refetch()}
        empty={{
          title: t`Nobody has signed in at this site`,
          body: t`To prepare for an outage, have each person sign in at this edge node with a password, on an approved device.`,
        }}
      />
    </Stack>
  )
}

function summary({ leaseHours, users }: SiteSignIn): string {
  if (!leaseHours) return t`Offline sign-in is turned off in the facility settings.`
  const people = plural(users.filter(({ canSignIn }) => canSignIn).length, {
    one: '# person',
    other: '# people',
  })
  const lease = plural(leaseHours, { one: '# hour', other: '# hours' })
  return t`${people} can sign in at this site for up to ${lease} after its link fails. Staff get only a member’s rights. People who are not listed cannot sign in.`
}

function LastKnown({ site: { leaseEndsAt } }: { site: SiteSignIn }) {
  const now = useNow()
  return (
    <Alert
      variant="warning"
      isInline
      component="h2"
      title={t`The site does not answer; this is the last known list`}
    >
      {leaseEndsAt !== null &&
        (leaseEndsAt > now
          ? t`The lease ends at ${{ time: formatDateTime(leaseEndsAt) }}, unless a courier has renewed it.`
          : t`The lease ended at ${{ time: formatDateTime(leaseEndsAt) }}. Nobody can sign in, unless a courier has renewed it.`)}
    </Alert>
  )
}
