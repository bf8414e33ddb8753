'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Card, CardBody, CardTitle, Skeleton, Stack, StackItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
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

/** This node's backups, the target, the schedule and the key. The backups come first, unless the key is still missing. */
export function BackupsTab() {
  const may = useAllowed()
  const status = useQuery(
    trpc.backups.status.queryOptions(
      undefined,
      polling<{ running: unknown }>((data) => data?.running != null && progressMs),
    ),
  )
  const view = status.data
  if (view === undefined)
    return status.error ? (
      <FailureAlert error={status.error} onRetry={() => void status.refetch()} />
    ) : (
      <Skeleton height="20rem" screenreaderText={t`Loading the backup status`} />
    )
  const hasKey = view.settings.recipient !== null
  const files = (
    <StackItem>
      <Card>
        <CardTitle component="h2">
          <Trans>Backups on this node</Trans>
          <p className="hf-subtle hf-lead">{t`Stored in ${{ folder: view.folder }}.`}</p>
        </CardTitle>
        <CardBody>
          <OutsideNote status={view} />
          <TestStatus status={view} />
          <BackupFiles status={view} mayCreate={hasKey && may('backups.create')} />
        </CardBody>
      </Card>
    </StackItem>
  )
  return (
    <Stack hasGutter>
      {view.isDrill && (
        <StackItem>
          <DrillAlert />
        </StackItem>
      )}
      {!hasKey && (
        <StackItem>
          <Alert variant="warning" isInline title={t`Backups are not set up`}>
            <Trans>Backups are encrypted with a backup key, and the facility does not have one yet.</Trans>
          </Alert>
        </StackItem>
      )}
      {hasKey && files}
      {hasKey && may('backupTarget.status') && (
        <StackItem>
          <TargetCard isPaused={view.isDrill} />
        </StackItem>
      )}
      {hasKey && (
        <StackItem>
          <Card className="hf-form-card">
            <CardTitle component="h2">
              <Trans>Schedule</Trans>
            </CardTitle>
            <CardBody>
              <ScheduleForm
                settings={view.settings}
                nextAt={view.nextAt}
                stickLabel={view.stickLabel}
                isReadOnly={!may('backups.configure')}
              />
            </CardBody>
          </Card>
        </StackItem>
      )}
      <StackItem>
        <Card className="hf-form-card">
          <CardTitle component="h2">
            <Trans>Backup key</Trans>
          </CardTitle>
          <CardBody>
            <RecoveryKeyCard settings={view.settings} mayChange={may('backups.setKey')} />
          </CardBody>
        </Card>
      </StackItem>
      {!hasKey && files}
    </Stack>
  )
}
