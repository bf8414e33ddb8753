'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Spinner } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { api } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { NewCertificateNote } from './new-certificate-note.tsx'

const lookEveryMs = 1_000

/** Step 3 of restoring. The page leads on to the sign-in when the node is back. */
export function SetupRestoring({ code, onBack }: { code: string; onBack: () => void }) {
  const { data } = useQuery({
    queryKey: ['restore-progress'],
    queryFn: () => api.restore.progress.mutate({ code }),
    ...polling(lookEveryMs),
    retry: false,
    gcTime: 0,
  })
  const isIdle = data !== undefined && data.step === null && !data.isDone
  if (isIdle)
    return (
      <Alert
        variant={data.failure === null ? 'info' : 'danger'}
        isInline
        title={data.failure === null ? t`The restore was interrupted` : t`The backup was not restored`}
        actionLinks={
          <Button variant="link" isInline onClick={onBack}>
            <Trans>Choose the backup again</Trans>
          </Button>
        }
      >
        {data.failure ?? t`The node restarted during the restore. Nothing was changed.`}
      </Alert>
    )
  return (
    <div aria-live="polite">
      <p className="hf-gap-below">
        <Spinner size="md" aria-label={t`Restoring`} />{' '}
        {data?.isDone === true || data?.step == null
          ? t`The node is restarting.`
          : t`Current step: ${{ step: data.step }}.`}{' '}
        <Trans>You can sign in here when the restore is complete.</Trans>
      </p>
      <NewCertificateNote />
    </div>
  )
}
