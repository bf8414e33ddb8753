'use client'

import type { PersonDetail } from '@holdfast/api/contract/people'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { api } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'

/** Somebody else has set the password: older messages wait until it is known who has the account. */
export function ClosedHistory({ person }: { person: PersonDetail }) {
  const toasts = useToasts()
  // The question is about the account as it is when it is put: the page may be older, and may change meanwhile.
  const account = useMutation({
    mutationFn: () => api.people.get.query({ id: person.id }),
    onError: (error) => toasts.failure(failureOf(error)),
  })
  const asked = account.data
  return (
    <>
      <Trans>
        Hidden since the password was reset <RelativeTime at={person.pastClosedAt} />
      </Trans>{' '}
      {person.mayConfirm && (
        <Button variant="link" isInline onClick={() => account.mutate()}>
          <Trans>Restore access…</Trans>
        </Button>
      )}
      {asked !== undefined && (
        <ConfirmDialog
          title={t`Did ${{ name: asked.displayName }} choose the current password?`}
          confirm={t`Restore access`}
          isReady={!asked.mustChange}
          run={async () => {
            await api.people.confirm.mutate({ id: asked.id, updatedAt: asked.updatedAt })
            await refreshPeople()
          }}
          onClose={account.reset}
        >
          {asked.mustChange
            ? t`Not yet. ${{ name: asked.displayName }} must first sign in and choose a password.`
            : t`The account was last changed on ${{ time: formatDateTime(asked.updatedAt) }}. Ask ${{ name: asked.displayName }} now. If they were given the password, or their own password is rejected, someone else controls the account and could read all of their older messages.`}
        </ConfirmDialog>
      )}
    </>
  )
}
