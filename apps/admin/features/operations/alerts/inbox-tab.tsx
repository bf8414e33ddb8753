'use client'

import { alertKey, type NodeAlert, type ResolvedAlert } from '@holdfast/api/contract/alerts'
import { t } from '@lingui/core/macro'
import { Flex, List, ListItem, Title } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { Facts } from '../../../components/details/facts.tsx'
import { Link } from '../../../components/link.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatDateTime, formatDuration } from '../../../lib/format.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { approvalLink, manualSectionOf, remedyOf } from './remedy.ts'
import { refreshAlerts, useAlerts } from './use-alerts.ts'

const muteChoices = [
  { title: t`Snooze for 1 hour`, minutes: 60 },
  { title: t`Snooze for 1 day`, minutes: 24 * 60 },
  { title: t`Snooze for 7 days`, minutes: 7 * 24 * 60 },
  { title: t`Snooze for 30 days`, minutes: 30 * 24 * 60 },
]

const openColumns: Column<NodeAlert>[] = [
  { key: 'level', title: t`Level`, modifier: 'nowrap', cell: (row) => <Level alert={row} /> },
  {
    key: 'message',
    title: t`Alert`,
    width: 50,
    modifier: 'breakWord',
    cell: (row) => <RenderedText text={row.text ?? row.message} />,
  },
  { key: 'node', title: t`Node`, modifier: 'nowrap', cell: (row) => row.node, sort: (row) => row.node },
  {
    key: 'since',
    title: t`Since`,
    modifier: 'nowrap',
    cell: (row) => <RelativeTime at={row.since} />,
    sort: (row) => row.since,
  },
  { key: 'remedy', title: t`Remedy`, modifier: 'nowrap', cell: (row) => <Remedy alert={row} /> },
]

const resolvedColumns: Column<ResolvedAlert>[] = [
  {
    key: 'message',
    title: t`Alert`,
    width: 60,
    modifier: 'breakWord',
    cell: (row) => <RenderedText text={row.text ?? row.message} />,
  },
  { key: 'node', title: t`Node`, modifier: 'nowrap', cell: (row) => row.node },
  {
    key: 'resolved',
    title: t`Resolved`,
    modifier: 'nowrap',
    cell: (row) => <RelativeTime at={row.resolvedAt} />,
  },
  {
    key: 'duration',
    title: t`Duration`,
    modifier: 'nowrap',
    cell: (row) => formatDuration(Math.max(0, row.resolvedAt - row.since)),
  },
]

/** Support, the manual and monitoring systems name an alert by its code. */
const alertDetails = ({ code }: { code: string }) => (
  <Facts label={t`Details`} facts={[{ term: t`Alert code`, value: <code dir="ltr">{code}</code> }]} />
)

export function InboxTab() {
  const may = useAllowed()
  const toasts = useToasts()
  const list = useAlerts()
  const resolved = useQuery(trpc.alerts.resolved.queryOptions())
  const mute = useMutation({
    mutationFn: ({ node, code, minutes }: NodeAlert & { minutes: number }) =>
      api.alerts.mute.mutate({ node, code, minutes }),
    onSuccess: refreshAlerts,
    onError: (error) => toasts.failure(failureOf(error)),
  })
  const muteActions = (alert: NodeAlert) =>
    (alert.mutedUntil === null ? muteChoices : [{ title: t`End snooze`, minutes: 0 }]).map(
      ({ title, minutes }) => ({
        title,
        onClick: () => mute.mutate({ ...alert, minutes }),
      }),
    )
  const approvals = list.data?.approvals.map(approvalLink) ?? []
  const unknownNodes = list.data?.unknownNodes.join(', ') ?? ''
  return (
    <>
      {approvals.length > 0 && (
        <>
          <Title headingLevel="h2">{t`Pending approvals`}</Title>
          <List aria-label={t`Pending approvals`}>
            {approvals.map(({ label, path }) => (
              <ListItem key={`${path} ${label}`}>
                <Link href={path}>{label}</Link>
              </ListItem>
            ))}
          </List>
        </>
      )}
      <Title headingLevel="h2">{t`Open alerts`}</Title>
      {unknownNodes !== '' && (
        <p className="hf-subtle">{t`These nodes did not report their alerts, or need an update: ${unknownNodes}.`}</p>
      )}
      <DataTable
        label={t`Open alerts`}
        columns={openColumns}
        rows={list.data?.alerts}
        rowKey={alertKey}
        expanded={alertDetails}
        error={list.error}
        onRetry={() => void list.refetch()}
        empty={{ title: t`No open alerts`, body: t`Problems on any node appear here.` }}
        {...(may('alerts.mute') && { actions: muteActions })}
      />
      {resolved.data !== undefined && resolved.data.length > 0 && (
        <>
          <Title headingLevel="h2">{t`Recently resolved`}</Title>
          <DataTable
            label={t`Recently resolved`}
            columns={resolvedColumns}
            rows={resolved.data}
            expanded={alertDetails}
            rowKey={(row) => `${alertKey(row)} ${row.resolvedAt}`}
            empty={{ title: t`No resolved alerts`, body: null }}
          />
        </>
      )}
    </>
  )
}

function Level({ alert }: { alert: NodeAlert }) {
  if (alert.mutedUntil === null) return <StatusLabel status={alert.level} />
  const time = formatDateTime(alert.mutedUntil)
  return <span className="hf-subtle">{t`Snoozed until ${time}`}</span>
}

function Remedy({ alert }: { alert: NodeAlert }) {
  const page = remedyOf(alert, useSession().role)
  return (
    <Flex columnGap={{ default: 'columnGapMd' }} rowGap={{ default: 'rowGapSm' }}>
      {page !== null && <Link href={page.path}>{page.label}</Link>}
      <HelpLink section={manualSectionOf(alert)}>{t`Manual`}</HelpLink>
    </Flex>
  )
}
