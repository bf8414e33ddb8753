'use client'

import { contentText } from '@holdfast/api/contract/backups'
import type { StickBackupView } from '@holdfast/api/contract/restore'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, FormGroup, List, ListItem } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api } from '../../../lib/api.ts'
import { formatBytes, formatDateTime } from '../../../lib/format.ts'
import { translateText } from '../../../lib/text/translate-text.ts'

const pollMs = 1_000

interface StickBackupsProps {
  code: string
  isDisabled: boolean
  /** The backup is on the node. */
  onTaken: () => void
}

/** Waits until the machine has copied the backup. @throws with the reason when it could not */
async function take(code: string, { device, file }: StickBackupView): Promise<void> {
  await api.restore.take.mutate({ code, device, file })
  for (;;) {
    const { step, failure } = await api.restore.progress.mutate({ code })
    if (failure !== null) throw new Error(failure)
    if (step === null) return
    await new Promise((resolve) => setTimeout(resolve, pollMs))
  }
}

/** Backups on the sticks that are plugged into the appliance; nothing on other machines. */
export function StickBackups({ code, isDisabled, onTaken }: StickBackupsProps) {
  const sticks = useQuery({
    queryKey: ['restore-sticks'],
    queryFn: () => api.restore.sticks.mutate({ code }),
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
  })
  const taking = useMutation({
    mutationFn: (backup: StickBackupView) => take(code, backup),
    onSuccess: onTaken,
  })
  if (sticks.data === null || (sticks.data === undefined && sticks.error === null)) return null
  return (
    <FormGroup label={t`Or choose a backup on a USB stick in the appliance`}>
      <FailureAlert error={sticks.error ?? taking.error} />
      {sticks.data?.length === 0 && (
        <p className="hf-subtle">
          <Trans>No backups were found on USB sticks.</Trans>
        </p>
      )}
      <List isPlain>
        {sticks.data?.map((backup) => (
          <ListItem key={`${backup.device} ${backup.file}`}>
            {backup.facility}, {formatDateTime(backup.createdAt)}, {formatBytes(backup.bytes)},{' '}
            {translateText(contentText(backup.files, formatBytes))}{' '}
            <BusyButton
              variant="link"
              isInline
              isDisabled={isDisabled || taking.isPending}
              isBusy={taking.isPending && taking.variables === backup}
              onClick={() => taking.mutate(backup)}
            >
              <Trans>Use this backup</Trans>
            </BusyButton>
          </ListItem>
        ))}
      </List>
      <Button
        variant="link"
        isInline
        isDisabled={sticks.isFetching || taking.isPending}
        onClick={() => void sticks.refetch()}
      >
        <Trans>Scan again</Trans>
      </Button>
    </FormGroup>
  )
}
