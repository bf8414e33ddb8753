'use client'

import type { ChannelView } from '@holdfast/api/contract/channels'
import { importRefusal, makeDefaultRefusal } from '@holdfast/api/contract/permissions/channels'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, ExpandableSection, Stack, Switch } from '@patternfly/react-core'
import { HashtagIcon } from '@patternfly/react-icons/dist/esm/icons/hashtag-icon'
import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { TargetHistory } from '../../../components/audit/target-history.tsx'
import { DetailDrawer } from '../../../components/details/detail-drawer.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { Link } from '../../../components/link.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import type { LoadPage } from '../../../components/tables/all-rows.ts'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { ExportButton } from '../../../components/tables/export-button.tsx'
import { FilterSelect, TableToolbar } from '../../../components/tables/table-toolbar.tsx'
import { useTableFilters } from '../../../components/tables/use-table-filters.ts'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatNumber } from '../../../lib/format.ts'
import { useSelectedId } from '../../../lib/navigation/use-selected-id.ts'
import { paths } from '../../../lib/paths.ts'
import { kindTexts } from '../../../live/channels/channel-looks.tsx'
import { detailInput } from '../../../live/channels/member-pages.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { ChannelArchive } from './channel-archive.tsx'
import { ChannelDefault, DefaultLabel } from './channel-default.tsx'
import { ChannelCreate, ChannelEdit } from './channel-dialogs.tsx'
import { ChannelExport } from './channel-export.tsx'
import { ChannelMembers } from './channel-members.tsx'
import { channelActions, channelCsv } from './channels-bulk.tsx'
import { KindLabel } from './kind-label.tsx'
import { refreshChannels } from './refresh.ts'

const kinds = ['group', 'open', 'announcement'] as const

interface Filters {
  text: string
  kind: (typeof kinds)[number] | ''
}

const retentionText = (days: number | null) =>
  days === null ? t`Forever` : plural({ count: days }, { one: '# day', other: '# days' })

const columns: Column<ChannelView>[] = [
  {
    key: 'title',
    title: t`Channel`,
    cell: (row) => <Ellipsis text={row.title} />,
    sort: (row) => row.title,
    modifier: 'truncate',
    width: 25,
  },
  {
    key: 'kind',
    title: t`Kind`,
    cell: (row) => (
      <>
        <KindLabel kind={row.kind} /> <DefaultLabel channel={row} />{' '}
        {row.archived && <StatusLabel status="archived" />}
      </>
    ),
    sort: (row) => row.kind,
    modifier: 'nowrap',
  },
  {
    key: 'topic',
    title: t`Topic`,
    cell: (row) => <Ellipsis text={row.topic} />,
    modifier: 'truncate',
    width: 40,
  },
  {
    key: 'members',
    title: t`Members`,
    cell: (row) => formatNumber(row.memberCount),
    sort: (row) => row.memberCount,
  },
  {
    key: 'last',
    title: t`Last message`,
    cell: (row) => <RelativeTime at={row.lastAt} />,
    sort: (row) => row.lastAt,
    modifier: 'nowrap',
  },
]

export function ChannelsTab({ frame }: { frame: (content: ReactNode, actions: ReactNode) => ReactNode }) {
  const may = useAllowed()
  const toasts = useToasts()
  const [selectedId, select] = useSelectedId()
  const [withArchived, setWithArchived] = useState(false)
  const [isCreating, setIsCreating] = useState(false)
  const [editing, setEditing] = useState<ChannelView | null>(null)
  const [archiving, setArchiving] = useState<ChannelView | null>(null)
  const [defaulting, setDefaulting] = useState<ChannelView | null>(null)
  const [exporting, setExporting] = useState<ChannelView | null>(null)
  const { filters, change, query, table } = useTableFilters<Filters>({ text: '', kind: '' })
  const wanted = {
    text: query.text,
    kind: filters.kind || undefined,
    archived: withArchived ? undefined : false,
  }
  const loadPage: LoadPage<ChannelView> = (page) => api.channels.listAll.query({ ...wanted, ...page })
  const list = useQuery(
    trpc.channels.listAll.queryOptions({ ...query, ...wanted }, { placeholderData: keepPreviousData }),
  )
  const detail = useQuery(
    trpc.channels.get.queryOptions(detailInput(selectedId ?? ''), { enabled: selectedId !== null }),
  )
  const unarchive = useMutation(
    trpc.channels.unarchive.mutationOptions({
      onSuccess: async () => {
        toasts.success(t`Channel unarchived`)
        await refreshChannels()
      },
      onError: (error) => toasts.failure(failureOf(error)),
    }),
  )
  const channel = detail.data
  const act = (row: ChannelView) => [
    ...(may('channels.update') ? [{ title: t`Edit…`, onClick: () => setEditing(row) }] : []),
    ...(may('channels.setDefault') && (row.isDefault || makeDefaultRefusal(row) === null)
      ? [{ title: row.isDefault ? t`Remove default…` : t`Make default…`, onClick: () => setDefaulting(row) }]
      : []),
    ...(may('channels.archive') && !row.archived
      ? [{ title: t`Archive…`, onClick: () => setArchiving(row) }]
      : []),
    ...(may('messages.export') && row.joined
      ? [{ title: t`Export…`, onClick: () => setExporting(row) }]
      : []),
    ...(may('channels.unarchive') && row.archived && importRefusal(row) === null
      ? [{ title: t`Unarchive`, onClick: () => unarchive.mutate({ id: row.id }) }]
      : []),
  ]
  const create = may('channels.create') && (
    <Button onClick={() => setIsCreating(true)}>
      <Trans>Create channel</Trans>
    </Button>
  )

  return (
    <DetailDrawer
      isOpen={selectedId !== null}
      title={channel?.title ?? t`Channel`}
      status={
        channel && (
          <>
            <KindLabel kind={channel.kind} /> <DefaultLabel channel={channel} />{' '}
            {channel.archived && <StatusLabel status="archived" />}
          </>
        )
      }
      actions={
        channel &&
        channel.kind !== 'direct' &&
        act(channel).map((action) => (
          <Button key={action.title} size="sm" variant="secondary" onClick={action.onClick}>
            {action.title}
          </Button>
        ))
      }
      onClose={() => select(null)}
      detail={
        <Stack hasGutter>
          <QueryState query={detail} loading={t`Loading the channel`} />
          {channel && (
            <>
              <Facts
                label={t`Channel`}
                facts={[
                  { term: t`Kind`, value: kindTexts[channel.kind].text },
                  { term: t`Topic`, value: channel.topic && <span dir="auto">{channel.topic}</span> },
                  { term: t`Last message`, value: <RelativeTime at={channel.lastAt} /> },
                  { term: t`Message retention`, value: retentionText(channel.retentionDays) },
                  {
                    term: t`File retention`,
                    value:
                      channel.fileRetentionDays === null
                        ? t`As long as their messages`
                        : plural({ count: channel.fileRetentionDays }, { one: '# day', other: '# days' }),
                  },
                  { term: t`Created`, value: <RelativeTime at={channel.createdAt} /> },
                  {
                    term: t`Conversation`,
                    value: channel.joined && (
                      <Link href={paths.messages(channel.id)}>
                        <Trans>Open in Messages</Trans>
                      </Link>
                    ),
                  },
                ]}
              />
              <ExpandableSection toggleText={t`Technical details`}>
                <Facts
                  label={t`Technical details`}
                  facts={[{ term: t`Entries`, value: formatNumber(channel.head) }]}
                />
              </ExpandableSection>
              {channel.kind !== 'direct' && <ChannelMembers channel={channel} />}
              {may('audit.search') && <TargetHistory target={channel.id} />}
            </>
          )}
        </Stack>
      }
    >
      {frame(
        <DataTable
          label={t`Channels`}
          columns={columns}
          {...table(list)}
          rowKey={(row) => row.id}
          onOpen={(row) => select(row.id)}
          openKey={selectedId}
          actions={act}
          bulk={{
            actions: channelActions.filter(({ key }) => may(key)),
            nameOf: (row) => row.title,
            filters: wanted,
            loadPage,
            onDone: refreshChannels,
          }}
          initialSort={{ key: 'title', direction: 'asc' }}
          empty={{
            title: t`No channels yet`,
            icon: HashtagIcon,
            body: t`Create a channel and add people or groups to it.`,
            action: create,
          }}
          toolbar={
            <TableToolbar
              label={t`Search channels`}
              placeholder={t`Name or topic`}
              text={filters.text}
              onText={(text) => change({ text })}
              found={
                list.data && plural({ count: list.data.total }, { one: '# channel', other: '# channels' })
              }
            >
              <FilterSelect
                label={t`Kind`}
                any={t`All kinds`}
                options={kinds.map((kind) => [kind, kindTexts[kind].title])}
                value={filters.kind}
                onChange={(kind) => change({ kind })}
              />
              <Switch
                label={t`Show archived`}
                isChecked={withArchived}
                onChange={(_event, isOn) => {
                  setWithArchived(isOn)
                  change({})
                }}
              />
              <ExportButton
                name="channels"
                columns={channelCsv}
                loadPage={loadPage}
                rowKey={(row) => row.id}
              />
            </TableToolbar>
          }
        />,
        create,
      )}
      {isCreating && (
        <ChannelCreate
          onClose={() => setIsCreating(false)}
          onCreated={(id) => {
            setIsCreating(false)
            select(id)
          }}
        />
      )}
      {editing !== null && <ChannelEdit channel={editing} onClose={() => setEditing(null)} />}
      {defaulting !== null && <ChannelDefault channel={defaulting} onClose={() => setDefaulting(null)} />}
      {exporting !== null && <ChannelExport channel={exporting} onClose={() => setExporting(null)} />}
      {archiving !== null && <ChannelArchive channel={archiving} onClose={() => setArchiving(null)} />}
    </DetailDrawer>
  )
}
