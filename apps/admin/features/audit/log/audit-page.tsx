'use client'

import type { AuditView } from '@holdfast/api/contract/audit'
import { shownTargetName } from '@holdfast/api/contract/audit-target'
import { auditWords } from '@holdfast/api/contract/audit-words'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Content, ExpandableSection, Flex, PageSection, Stack } from '@patternfly/react-core'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { HistoryIcon } from '@patternfly/react-icons/dist/esm/icons/history-icon'
import { ShieldAltIcon } from '@patternfly/react-icons/dist/esm/icons/shield-alt-icon'
import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { actionsTitled, actionText } from '../../../components/audit/action-text.ts'
import { BusyButton } from '../../../components/busy-button.tsx'
import { DetailDrawer } from '../../../components/details/detail-drawer.tsx'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { useNow } from '../../../components/hooks/use-now.ts'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { formatDateTime, formatNumber } from '../../../lib/format.ts'
import { useSelectedId } from '../../../lib/navigation/use-selected-id.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { AuditDetail } from './audit-detail.tsx'
import { ExportDialog } from './audit-export.tsx'
import { AuditFilterBar, type AuditFilters, noFilters } from './audit-filters.tsx'
import { CheckpointDisputes, CheckpointPanel } from './checkpoint-panel.tsx'
import { ForwardingSection } from './forwarding-panel.tsx'
import { rangeBounds, rangeFault } from './time-range.ts'
import { type AuditSearch, useKeptSearch, useStoredSearch } from './use-kept-search.ts'
import { VerifyPanel } from './verify-panel.tsx'

/** Presets move on in steps of this, so that a search stays the same while it is looked at. */
const rangeStepMs = 60_000

/** The log stores "done" for every event that was not refused, including one that records a failure. */
const outcomeOf = ({ action, outcome }: AuditView) =>
  outcome === 'done' && /[.-](failed|incomplete)$/.test(action) ? 'failed' : outcome

const columns: Column<AuditView>[] = [
  {
    key: 'at',
    title: t`Time`,
    cell: (row) => <span className="hf-nowrap">{formatDateTime(row.at)}</span>,
    modifier: 'nowrap',
  },
  { key: 'action', title: t`Action`, cell: (row) => actionText(row.action) },
  { key: 'actor', title: t`Actor`, cell: (row) => <Ellipsis text={row.actorName || row.actor} isShort /> },
  { key: 'target', title: t`Target`, cell: (row) => <Ellipsis text={shownTargetName(row)} isShort /> },
  {
    key: 'outcome',
    title: t`Outcome`,
    cell: (row) => <StatusLabel status={outcomeOf(row)} />,
    modifier: 'nowrap',
  },
  { key: 'remote', title: t`Source`, cell: (row) => <Ellipsis text={row.remote} isShort /> },
  { key: 'seq', title: t`Number`, cell: (row) => formatNumber(row.seq), modifier: 'nowrap' },
]

function useAuditSearch(filters: AuditFilters, paging: { offset: number; limit: number }) {
  const minute = Math.floor(useNow() / rangeStepMs) * rangeStepMs
  const text = useSettled(filters.text.trim())
  const target = useSettled(filters.target.trim())
  const actorName = useSettled(filters.actorName.trim())
  const actor = filters.actor[0]?.id ?? actorName
  const set = {
    ...(text === '' ? {} : { text, textActions: auditWords(text).map(actionsTitled) }),
    ...(filters.area === '' ? {} : { action: filters.area }),
    ...(actor === '' ? {} : { actor }),
    ...(target === '' ? {} : { targetText: target }),
    ...(filters.isPeopleOnly ? { peopleOnly: true } : {}),
    ...rangeBounds(filters.range, minute),
  }
  const fault = rangeFault(filters.range)
  const query = useQuery(
    trpc.audit.search.queryOptions(
      { ...set, ...paging },
      { placeholderData: keepPreviousData, enabled: minute > 0 && fault === null },
    ),
  )
  return { query, fault, filter: set, isFiltered: fault !== null || Object.keys(set).length > 0 }
}

export function AuditPage() {
  const stored = useStoredSearch()
  return stored && <AuditLog initial={stored} />
}

function AuditLog({ initial }: { initial: AuditSearch }) {
  const may = useAllowed()
  const [selected, select] = useSelectedId()
  const [search, setSearch] = useState(initial)
  useKeptSearch(search)
  const { filters, ...paging } = search
  const [isExporting, setIsExporting] = useState(false)
  const { query, fault, filter, isFiltered } = useAuditSearch(filters, paging)
  const selectedSeq = selected === null ? null : Number(selected)
  const detail = useQuery(
    trpc.audit.get.queryOptions(
      { seq: selectedSeq ?? 0 },
      { enabled: Number.isSafeInteger(selectedSeq), staleTime: Number.POSITIVE_INFINITY },
    ),
  )
  const verify = useMutation({
    mutationFn: async (saved: File | null) =>
      saved === null
        ? api.audit.verify.mutate()
        : api.audit.verifyAgainst.mutate({ checkpoint: await saved.slice(0, limits.checkpointBytes).text() }),
  })
  const change = (part: Partial<AuditFilters>) =>
    setSearch((now) => ({ ...now, filters: { ...now.filters, ...part }, offset: 0 }))

  return (
    <DetailDrawer
      isOpen={selected !== null}
      title={detail.data ? actionText(detail.data.action) : t`Event`}
      status={detail.data && <StatusLabel status={outcomeOf(detail.data)} />}
      onClose={() => select(null)}
      detail={
        <>
          <QueryState query={detail} loading={t`Loading`} />
          {detail.data && <AuditDetail event={detail.data} />}
        </>
      }
    >
      <PageHeader
        title={t`Audit`}
        description={t`A tamper-evident log of all changes and security events.`}
        actions={
          <Flex gap={{ default: 'gapMd' }}>
            {may('audit.verify') && (
              <BusyButton
                icon={<ShieldAltIcon />}
                isBusy={verify.isPending}
                onClick={() => verify.mutate(null)}
              >
                {verify.isPending ? t`Verifying…` : t`Verify log`}
              </BusyButton>
            )}
            {may('audit.export') && (
              <Button variant="secondary" icon={<DownloadIcon />} onClick={() => setIsExporting(true)}>
                <Trans>Export…</Trans>
              </Button>
            )}
          </Flex>
        }
      />
      <PageSection hasBodyWrapper={false}>
        <Stack hasGutter>
          {may('audit.checkpoint') && <CheckpointDisputes />}
          <TamperDetection onCompare={verify.mutate} />
          {may('auditForwarding.status') && <ForwardingSection />}
          <FailureAlert error={verify.error} onRetry={() => verify.mutate(verify.variables ?? null)} />
          {verify.data && <VerifyPanel verdict={verify.data} onClose={() => verify.reset()} />}
          {fault !== null && <Alert variant="warning" isInline isPlain title={fault} />}
          <DataTable
            label={t`Audit events`}
            columns={columns}
            rows={fault === null ? query.data?.rows : []}
            rowKey={(row) => String(row.seq)}
            error={query.error}
            onRetry={() => void query.refetch()}
            paging={{
              ...paging,
              total: fault === null ? (query.data?.total ?? 0) : 0,
              onChange: (offset, limit) => setSearch((now) => ({ ...now, offset, limit })),
            }}
            onOpen={(row) => select(String(row.seq))}
            openKey={selected}
            onClearFilters={isFiltered ? () => change(noFilters) : undefined}
            empty={{
              title: t`No events yet`,
              icon: HistoryIcon,
              body: t`Changes and sign-ins are recorded here.`,
            }}
            toolbar={<AuditFilterBar filters={filters} onChange={change} />}
          />
        </Stack>
      </PageSection>
      {isExporting && (
        <ExportDialog filter={filter} total={query.data?.total ?? 0} onClose={() => setIsExporting(false)} />
      )}
    </DetailDrawer>
  )
}

function TamperDetection({ onCompare }: { onCompare: (saved: File) => void }) {
  const may = useAllowed()
  const [isOpen, setIsOpen] = useState(false)
  return (
    <ExpandableSection
      toggleText={t`Checkpoint and tamper detection`}
      isExpanded={isOpen}
      onToggle={(_event, open) => setIsOpen(open)}
    >
      {isOpen && may('audit.checkpoint') && (
        <div className="hf-gap-below">
          <CheckpointPanel onCompare={onCompare} />
        </div>
      )}
      <Content component="p">
        <Trans>
          Each event has a hash of its content and of the previous event, and is written to an append-only
          file. Changing, removing or reordering any data invalidates every later hash.
        </Trans>
      </Content>
      <Content component="p">
        <Trans>
          Verification reads all audit files, recomputes the hash chain and compares it with the node’s
          database. It changes no data, can run at any time and is recorded in the log.
        </Trans>
      </Content>
      <Content component="p">
        <Trans>
          A checkpoint is a signed summary of all events so far. Each node computes it from its own copy of
          the log and co-signs it, so if one node rewrites its log, the others detect it.
        </Trans>
      </Content>
    </ExpandableSection>
  )
}
