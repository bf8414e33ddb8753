'use client'

import type { SecurityReport } from '@holdfast/api/contract/security'
import { plural, t } from '@lingui/core/macro'
import { Button, Flex, PageSection, Spinner, Title } from '@patternfly/react-core'
import { PrintIcon } from '@patternfly/react-icons/dist/esm/icons/print-icon'
import { useMutation, useQuery } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { printAlone } from '../../../components/print/print-alone.ts'
import { trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatZonedDateTime } from '../../../lib/format.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { DiskKeysDialog } from './disk-keys-dialog.tsx'
import { FacilityCard } from './facility-card.tsx'
import { NodeCard } from './node-card.tsx'
import css from './security.module.css'

export function SecurityPage() {
  const may = useAllowed()
  const toasts = useToasts()
  // Not polled, because each report uses the link of every site.
  const query = useQuery(trpc.security.report.queryOptions())
  const keys = useMutation(
    trpc.security.diskKeys.mutationOptions({
      gcTime: 0,
      onError: (error) => toasts.failure(failureOf(error)),
    }),
  )
  const report = query.data
  return (
    <>
      <PageHeader
        title={t`Security`}
        description={t`The security state of the facility and of every node.`}
        actions={
          <Flex gap={{ default: 'gapSm' }}>
            <BusyButton variant="secondary" isBusy={query.isFetching} onClick={() => void query.refetch()}>
              {t`Refresh`}
            </BusyButton>
            {may('security.diskKeys') && report?.nodes.some(({ facts }) => facts?.diskKey) && (
              <BusyButton variant="secondary" isBusy={keys.isPending} onClick={() => keys.mutate({})}>
                {t`Disk recovery keys`}
              </BusyButton>
            )}
            <Button icon={<PrintIcon />} isDisabled={!report} onClick={() => window.print()}>
              {t`Print report`}
            </Button>
          </Flex>
        }
      />
      <PageSection hasBodyWrapper={false}>
        <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
        {query.isPending && <Spinner aria-label={t`Loading`} />}
        {report && (
          // The report and the keys never share a printout.
          <div ref={keys.data ? undefined : printAlone} className={css.report}>
            <Title headingLevel="h1" className="hf-print-only">{t`Holdfast security report`}</Title>
            <Summary report={report} />
            <FacilityCard report={report} />
            {report.nodes.map((node) => (
              <NodeCard key={node.id} node={node} onShowKey={() => keys.mutate({ node: node.id })} />
            ))}
          </div>
        )}
      </PageSection>
      {report && keys.data && (
        <DiskKeysDialog facility={report.facility} diskKeys={keys.data} onClose={keys.reset} />
      )}
    </>
  )
}

function Summary({ report }: { report: SecurityReport }) {
  const findings = [...report.findings, ...report.nodes.flatMap((node) => node.findings)]
  const warnings = findings.filter(({ level }) => level === 'warning').length
  const unknown = findings.filter(({ level }) => level === 'unknown').length
  return (
    <p>
      {report.facility} · {formatZonedDateTime(report.createdAt)} ·{' '}
      <strong>
        {plural(warnings, { one: '# warning', other: '# warnings' })}
        {unknown > 0 && ` · ${plural(unknown, { one: '# unknown result', other: '# unknown results' })}`}
      </strong>
    </p>
  )
}
