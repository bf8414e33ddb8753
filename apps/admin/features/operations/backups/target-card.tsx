'use client'

import { type BackupTargetStatus, targetLocation } from '@holdfast/api/contract/backup-target'
import { joinTexts } from '@holdfast/api/contract/node-text'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, AlertActionLink, Button, Flex, Stack } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { Facts } from '../../../components/details/facts.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { Owner, ownedBy } from '../../identity/ownership/owner.tsx'
import { SshKey } from './ssh-key.tsx'
import { TargetDialog } from './target-dialog.tsx'

const refresh = () => queryClient.invalidateQueries(trpc.backupTarget.status.pathFilter())

/** The server or node that receives a copy of each backup. */
export function TargetCard({ isPaused }: { isPaused: boolean }) {
  const status = useQuery(trpc.backupTarget.status.queryOptions())
  return (
    <TitledCard title={t`Backup target`} className="hf-form-card">
      <FailureAlert error={status.error} onRetry={() => void status.refetch()} />
      {status.data !== undefined && <TargetDetails status={status.data} isPaused={isPaused} />}
    </TitledCard>
  )
}

function TargetDetails({ status, isPaused }: { status: BackupTargetStatus; isPaused: boolean }) {
  const { target, copying, failure, warnings, sshPublicKey } = status
  const mayChange = useAllowed()('backupTarget.set')
  const retry = useMutation(trpc.backupTarget.retry.mutationOptions({ onSettled: refresh }))
  // A dialog keeps the version that it was opened with, so that the node detects a concurrent edit.
  const [editing, setEditing] = useState<BackupTargetStatus | null>(null)
  const [removing, setRemoving] = useState<number | null>(null)
  return (
    <Stack hasGutter style={{ overflowWrap: 'anywhere' }}>
      <p>
        {target === null
          ? t`Copy each backup automatically to an SMB share, an SFTP server or another node.`
          : isPaused || status.isPaused
            ? t`Copies to ${{ location: targetLocation(target) }} are paused.`
            : t`Each backup is copied to ${{ location: targetLocation(target) }}.`}
      </p>
      {status.owner && <Facts label={ownedBy} facts={[{ term: ownedBy, value: <Owner of={status} /> }]} />}
      {target?.kind === 'sftp' && (
        <p className="hf-subtle">{t`Pinned host key: ${{ fingerprint: target.hostKey ?? '' }}`}</p>
      )}
      {sshPublicKey !== null && <SshKey publicKey={sshPublicKey} />}
      {warnings.length > 0 && (
        <Alert variant="warning" isInline title={t`The backup target needs attention`}>
          <RenderedText text={joinTexts(textOf(status, 'warnings'))} />
        </Alert>
      )}
      {copying !== null && <p role="status">{t`Copying ${{ file: copying }}…`}</p>}
      <FailureAlert error={retry.error} />
      {failure !== null && copying === null && (
        <Alert
          variant="danger"
          isInline
          title={t`The latest backup was not copied`}
          actionLinks={
            mayChange && <AlertActionLink onClick={() => retry.mutate()}>{t`Retry now`}</AlertActionLink>
          }
        >
          <RenderedText text={failure.text ?? failure.message} />{' '}
          {t`Next attempt: ${{ time: formatDateTime(failure.retryAt) }}.`}
        </Alert>
      )}
      {mayChange && (
        <Flex gap={{ default: 'gapSm' }}>
          <Button variant="secondary" onClick={() => setEditing(status)}>
            {target === null ? t`Set up target` : t`Change target`}
          </Button>
          {target !== null && (
            <Button variant="link" onClick={() => setRemoving(status.version)}>
              <Trans>Remove target…</Trans>
            </Button>
          )}
        </Flex>
      )}
      {editing !== null && (
        <TargetDialog status={editing} onSaved={refresh} onClose={() => setEditing(null)} />
      )}
      {removing !== null && (
        <ConfirmDialog
          title={t`Remove the backup target?`}
          confirm={t`Remove`}
          isDanger
          run={async () => {
            await api.backupTarget.set.mutate({ version: removing, target: null })
            await refresh()
          }}
          onClose={() => setRemoving(null)}
        >
          {t`New backups will not be copied. Existing copies stay on the target.`}
        </ConfirmDialog>
      )}
    </Stack>
  )
}
