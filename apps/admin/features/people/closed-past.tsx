'use client'

import type { PersonDetail } from '@holdfast/api/contract/people'
import { mayConfirm } from '@holdfast/api/contract/policy'
import { Button } from '@patternfly/react-core'
import { useState } from 'react'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { api } from '../../lib/api.ts'
import { formatDateTime } from '../../lib/format.ts'
import { useSession } from '../session/use-session.ts'
import { refreshPeople } from './refresh.ts'

/** Somebody else has set the password: older messages wait until it is known who has the account. */
export function ClosedPast({ person }: { person: PersonDetail }) {
  const { personId, role } = useSession()
  // The page follows changes; the question is about the account as it was when it was put.
  const [askedAbout, setAskedAbout] = useState<number | null>(null)
  return (
    <>
      Closed since a new password was set, <RelativeTime at={person.pastClosedAt} />{' '}
      {person.id !== personId && mayConfirm(role, person.role) && (
        <Button variant="link" isInline onClick={() => setAskedAbout(person.updatedAt)}>
          Open them…
        </Button>
      )}
      {askedAbout !== null && (
        <ConfirmDialog
          title={`Did ${person.displayName} choose the present password?`}
          confirm="Open older messages"
          run={async () => {
            await api.people.confirm.mutate({ id: person.id, updatedAt: askedAbout })
            await refreshPeople()
          }}
          onClose={() => setAskedAbout(null)}
        >
          The account was last changed on {formatDateTime(askedAbout)}. Ask the person now. If they were told
          it, or it is refused, somebody else has the account and would read everything that was said to{' '}
          {person.displayName} before.
        </ConfirmDialog>
      )}
    </>
  )
}
