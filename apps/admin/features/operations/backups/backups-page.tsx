'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, PageSection, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { BackupFiles } from './backup-files.tsx'
import { DrillAlert } from './drill-alert.tsx'
import { OutsideNote } from './outside-note.tsx'
import { RecoveryKeyCard } from './recovery-key-card.tsx'
import { ScheduleForm } from './schedule-form.tsx'
import { TargetCard } from './target-card.tsx'
import { TestStatus } from './test-status.tsx'

const progressMs = 500

export function BackupsPage() {
  return (
    <>
      <PageHeader
        title={t`Backups`}
        description={t`Encrypted backups of the facility, their schedule and their copies.`}
      />
      <PageSection hasBodyWrapper={false}>
        <Backups />
      </PageSection>
    </>
  )
}

/** This node's backups, the target, the schedule and the key. The backups come first, unless the key is still missing. */
function Backups() {
  const may = useAllowed()
  const status = useQuery(
    trpc.backups.status.queryOptions(
      undefined,
      polling<{ running: unknown }>((data) => data?.running != null && progressMs),
    ),
  )
  const view = status.data
  if (view === undefined)
    return <QueryState query={status} loading={t`Loading the backup status`} height="20rem" />
  const hasKey = view.settings.recipient !== null
  const files = (
    <TitledCard title={t`Backups on this node`} description={t`Stored in ${{ folder: view.folder }}.`}>
      <OutsideNote status={view} />
      <TestStatus status={view} />
      <BackupFiles status={view} mayCreate={hasKey && may('backups.create')} />
    </TitledCard>
  )
  return (
    <Stack hasGutter>
      {view.isDrill && <DrillAlert />}
      {!hasKey && (
        <Alert variant="warning" isInline title={t`Backups are not set up`}>
          <Trans>Backups are encrypted with a backup key, and the facility does not have one yet.</Trans>
        </Alert>
      )}
      {hasKey && files}
      {hasKey && may('backupTarget.status') && <TargetCard isPaused={view.isDrill} />}
      {hasKey && (
        <TitledCard title={t`Schedule`} className="hf-form-card">
          <ScheduleForm
            settings={view.settings}
            nextAt={view.nextAt}
            stickLabel={view.stickLabel}
            isReadOnly={!may('backups.configure')}
          />
        </TitledCard>
      )}
      <TitledCard title={t`Backup key`} className="hf-form-card">
        <RecoveryKeyCard settings={view.settings} mayChange={may('backups.setKey')} />
      </TitledCard>
      {!hasKey && files}
    </Stack>
  )
}
