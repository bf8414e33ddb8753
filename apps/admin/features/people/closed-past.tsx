'use client'

import type { PersonDetail } from '@holdfast/api/contract/people'
import { mayConfirm } from '@holdfast/api/contract/policy'
import { Button } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { useToasts } from '../../components/toasts.tsx'
import { api } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { formatDateTime } from '../../lib/format.ts'
import { useSession } from '../session/use-session.ts'
import { refreshPeople } from './refresh.ts'

/** Somebody else has set the password: older messages wait until it is known who has the account. */
export function ClosedPast({ person }: { person: PersonDetail }) {
  const { personId, role } = useSession()
  const toasts = useToasts()
  // The question is about the account as it is when it is put: the page may be older, and may change meanwhile.
  const account = useMutation({
    mutationFn: () => api.people.get.query({ id: person.id }),
    onError: (error) => toasts.failure(failureOf(error)),
  })
  const asked = account.data
  return (
    <>
      Closed since a new password was set, <RelativeTime at={person.pastClosedAt} />{' '}
      {person.id !== personId && mayConfirm(role, person.role) && (
        <Button variant="link" isInline onClick={() => account.mutate()}>
          Open them…
        </Button>
      )}
      {asked !== undefined && (
        <ConfirmDialog
          title={`Did ${asked.displayName} choose the present password?`}
          confirm="Open older messages"
          isReady={!asked.mustChange}
          run={async () => {
            await api.people.confirm.mutate({ id: asked.id, updatedAt: asked.updatedAt })
            await refreshPeople()
          }}
          onClose={account.reset}
        >
          {asked.mustChange
            ? `Not yet: ${asked.displayName} has to sign in and choose one first.`
            : `The account was last changed on ${formatDateTime(asked.updatedAt)}. Ask the person now. If somebody told them the password, or theirs is refused, somebody else has the account and would read everything that was said to ${asked.displayName} before.`}
        </ConfirmDialog>
      )}
    </>
  )
}
