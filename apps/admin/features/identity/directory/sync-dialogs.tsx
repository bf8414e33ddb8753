'use client'

import type { LdapDraft } from '@holdfast/api/contract/ldap'
import {
  isLargeSuspension,
  type LdapSyncHold,
  type LdapSyncPreview,
  type LdapSyncReport,
  ldapSyncLimits,
} from '@holdfast/api/contract/ldap-sync'
import { plural, t } from '@lingui/core/macro'
import { Alert, Button, ModalBody, ModalFooter, Skeleton, Stack } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { type ReactNode, useId } from 'react'
import { ActionDialog } from '../../../components/dialogs/action-dialog.tsx'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api } from '../../../lib/api.ts'
import { formatList, formatNumber } from '../../../lib/format.ts'
import { SyncReport } from './sync-report.tsx'

const suspensionText = ({ suspensions, accounts }: LdapSyncHold): string =>
  t`It would suspend ${{ suspensions: formatNumber(suspensions) }} of ${{ accounts: formatNumber(accounts) }} directory accounts, which is more than ${{ percent: ldapSyncLimits.guardPercent }} %.`

export function holdText(hold: LdapSyncHold): string {
  const names = hold.emptiedGroups?.map(({ name }) => name) ?? []
  return [
    isLargeSuspension(hold) && suspensionText(hold),
    names.length > 0 &&
      t`It would remove all directory accounts from these groups: ${{ groups: formatList(names) }}.`,
  ]
    .filter(Boolean)
    .join(' ')
}

export const reconnectText = (count: number): string =>
  plural(count, {
    one: 'The directory has a new ID for # account, as it does after a rebuild. Reconnect it so that its user can sign in again.',
    other:
      'The directory has new IDs for # accounts, as it does after a rebuild. Reconnect them so that their users can sign in again.',
  })

function confirmText(hold: LdapSyncHold | null): string {
  if (hold === null) return t`Sync now`
  if (hold.emptiedGroups !== undefined) return t`Apply these changes`
  return plural({ count: hold.suspensions }, { one: 'Suspend # account', other: 'Suspend # accounts' })
}

/** Loads once per dialog, so that the list cannot change while it is being reviewed. */
const usePreview = (draft?: LdapDraft) =>
  useQuery({
    queryKey: ['directory-preview', useId()],
    queryFn: () => api.ldapSync.preview.mutate(draft ?? {}),
    staleTime: 'static',
    gcTime: 0,
  })

function Loading({ query }: { query: ReturnType<typeof usePreview> }) {
  if (query.isFetching) return <Skeleton height="6rem" screenreaderText={t`Reading the directory`} />
  return <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
}

interface ReportDialogProps {
  title: string
  onClose: () => void
  children: ReactNode
}

function ReportDialog({ title, onClose, children }: ReportDialogProps) {
  return (
    <Dialog title={title} variant="medium" onClose={onClose}>
      <ModalBody tabIndex={0}>
        <Stack hasGutter>{children}</Stack>
      </ModalBody>
      <ModalFooter>
        <Button variant="link" onClick={onClose}>{t`Done`}</Button>
      </ModalFooter>
    </Dialog>
  )
}

/** The effect of the form's settings, saved or not. */
export function PreviewDialog({ draft, onClose }: { draft: LdapDraft; onClose: () => void }) {
  const preview = usePreview(draft)
  return (
    <ReportDialog title={t`Preview of changes`} onClose={onClose}>
      <p>
        {t`A sync with these settings would make the following changes. The preview changes nothing.`}{' '}
        {!draft.config.createAccounts &&
          t`People without an account get their groups and role at their first sign-in.`}
      </p>
      <Loading query={preview} />
      {preview.data?.hold && (
        <Alert variant="warning" isInline component="p" title={t`This sync would need confirmation`}>
          {holdText(preview.data.hold)}
        </Alert>
      )}
      {preview.data && <SyncReport report={preview.data} hasMappings />}
    </ReportDialog>
  )
}

export function ResultDialog({ report, onClose }: { report: LdapSyncReport; onClose: () => void }) {
  return (
    <ReportDialog title={t`Sync finished`} onClose={onClose}>
      <SyncReport report={report} />
    </ReportDialog>
  )
}

interface ReviewDialogProps {
  onApplied: (report: LdapSyncReport) => void
  onReconnect: () => void
  onClose: () => void
}

/** Shows the pending changes and applies them. The confirmation covers only the suspensions and groups that are shown. */
export function ReviewDialog({ onApplied, onReconnect, onClose }: ReviewDialogProps) {
  const preview = usePreview()
  const run = useMutation({
    mutationFn: (shown: LdapSyncPreview) => api.ldapSync.run.mutate({ confirm: shown.hold?.confirmation }),
    onSuccess: (report) => (report.outcome === 'applied' ? onApplied(report) : preview.refetch()),
  })
  const shown = preview.data
  const hold = shown?.hold ?? null
  return (
    <ActionDialog
      variant="medium"
      title={t`Review the sync`}
      confirm={confirmText(hold)}
      isDanger={hold !== null}
      isReady={shown !== undefined}
      isPending={run.isPending}
      error={run.error}
      needsClick
      onSubmit={() => shown && run.mutate(shown)}
      onClose={onClose}
    >
      {run.data?.outcome === 'held' && (
        <Alert variant="warning" isInline role="alert" component="p" title={t`The directory has changed`}>
          {t`Nothing was applied. Review the new list.`}
        </Alert>
      )}
      <Loading query={preview} />
      {hold?.reconnectable !== undefined && (
        <Alert
          variant="info"
          isInline
          component="p"
          title={reconnectText(hold.reconnectable)}
          actionLinks={<Button variant="primary" onClick={onReconnect}>{t`Reconnect accounts…`}</Button>}
        />
      )}
      {hold && (
        <p>
          {t`This sync needs your confirmation.`} {holdText(hold)}{' '}
          {hold.emptiedGroups === undefined
            ? t`If that is unexpected, check the user base DN, the user filter and the bind account’s permissions.`
            : t`If that is unexpected, check the mappings, the member attribute and the bind account’s permissions.`}
        </p>
      )}
      {shown && <SyncReport report={shown} />}
    </ActionDialog>
  )
}
