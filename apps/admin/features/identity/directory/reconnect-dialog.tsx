'use client'

import { reconnectAccounts } from '@holdfast/api/client/reconnect-accounts'
import type { LdapReconnection, LdapSyncReport } from '@holdfast/api/contract/ldap-sync'
import { plural, t } from '@lingui/core/macro'
import { Alert, Checkbox, Skeleton } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useId, useState } from 'react'
import { ActionDialog } from '../../../components/dialogs/action-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import type { Column } from '../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../components/tables/searched-table.tsx'
import { api } from '../../../lib/api.ts'

const named = (displayName: string, name: string) => (
  <>
    <bdi>{displayName}</bdi> <bdi className="hf-subtle">{name}</bdi>
  </>
)

interface ReconnectDialogProps {
  onSynced: (report: LdapSyncReport) => void
  onClose: () => void
}

export function ReconnectDialog({ onSynced, onClose }: ReconnectDialogProps) {
  const id = useId()
  const toasts = useToasts()
  const [choices, setChoices] = useState<Record<string, boolean>>({})
  const preview = useQuery({
    queryKey: ['reconnect-preview', id],
    queryFn: () => api.ldapSync.reconnections.mutate(),
    staleTime: 'static',
    gcTime: 0,
  })
  const isChosen = ({ subject, isSameDisplayName }: LdapReconnection) => choices[subject] ?? isSameDisplayName
  const chosen = preview.data?.filter(isChosen) ?? []
  const reconnect = useMutation({
    mutationFn: () => reconnectAccounts(api, chosen),
    onSuccess: async ({ reconnected: count, skipped, sync }) => {
      if (count > 0)
        toasts.success(plural(count, { one: '# account reconnected', other: '# accounts reconnected' }))
      if (skipped === 0) onSynced(sync)
      else await preview.refetch()
    },
  })
  const columns: Column<LdapReconnection>[] = [
    {
      key: 'account',
      title: t`Account`,
      cell: (row) => (
        <Checkbox
          id={`${id}-${row.personId}`}
          label={named(row.personDisplayName, row.personName)}
          description={row.isSuspended ? t`Suspended` : undefined}
          isChecked={isChosen(row)}
          onChange={(_event, isOn) => setChoices({ ...choices, [row.subject]: isOn })}
        />
      ),
      modifier: 'breakWord',
      width: 50,
    },
    {
      key: 'user',
      title: t`Directory user`,
      cell: ({ displayName, name, isSameDisplayName }) => (
        <>
          {named(displayName, name)}
          {!isSameDisplayName && <div>{t`The display name differs. This may be another person.`}</div>}
        </>
      ),
      modifier: 'breakWord',
    },
  ]
  return (
    <ActionDialog
      variant="medium"
      title={t`Reconnect accounts`}
      confirm={plural(
        { count: chosen.length },
        { one: 'Reconnect # account', other: 'Reconnect # accounts' },
      )}
      isReady={chosen.length > 0}
      isPending={reconnect.isPending}
      error={reconnect.error}
      needsClick
      onSubmit={() => reconnect.mutate()}
      onClose={onClose}
    >
      <p>{t`The directory has the login names of these accounts under new IDs, as it does after a rebuild. Reconnecting gives each user the account with all its messages, pagers and devices, and then starts a sync. Clear any row that pairs 2 different people.`}</p>
      {Boolean(reconnect.data?.skipped) && (
        <Alert variant="warning" isInline role="alert" component="p" title={t`The directory has changed`}>
          {t`Some accounts were not reconnected. Review the new list.`}
        </Alert>
      )}
      {preview.isPending && <Skeleton height="6rem" screenreaderText={t`Reading the directory`} />}
      <FailureAlert error={preview.error} onRetry={() => void preview.refetch()} />
      {preview.data && (
        <SearchedTable
          label={t`Matching accounts`}
          columns={columns}
          rows={preview.data}
          rowKey={({ personId }) => personId}
          textOf={({ personName, personDisplayName }) => `${personName} ${personDisplayName}`}
          empty={{
            title: t`No matching accounts`,
            body: t`No account’s login name has a new ID in the directory.`,
          }}
        />
      )}
    </ActionDialog>
  )
}
