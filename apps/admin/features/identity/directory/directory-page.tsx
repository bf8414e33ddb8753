'use client'

import type { LdapSettings } from '@holdfast/api/contract/ldap'
import { plural, t } from '@lingui/core/macro'
import { Alert, Button, Card, CardBody, PageSection, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { settingsHelp } from '../../../lib/help.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { DirectoryForm } from './directory-form.tsx'
import { SyncCard } from './sync-card.tsx'

function store(settings: LdapSettings): void {
  queryClient.setQueryData(trpc.ldap.get.queryKey(), settings)
}

export function DirectoryPage() {
  const mayChange = useAllowed()('ldap.set')
  const query = useQuery(trpc.ldap.get.queryOptions())
  const settings = query.data
  // The dialog keeps the version that it was opened with, so that the node detects a concurrent edit.
  const [removing, setRemoving] = useState<{ version: number } | null>(null)
  // Removal replaces the form, with its edits and its test result.
  const [removals, setRemovals] = useState(0)
  const isOn = settings !== undefined && settings.config !== null
  return (
    <>
      <PageHeader
        isSection
        help={settingsHelp.directory}
        title={t`Directory`}
        description={t`Sign-in and groups from Active Directory or LDAP.`}
        status={settings && <StatusLabel status="active">{isOn ? t`On` : t`Off`}</StatusLabel>}
        actions={
          isOn && mayChange ? (
            <Button variant="secondary" isDanger onClick={() => setRemoving({ version: settings.version })}>
              {t`Remove directory…`}
            </Button>
          ) : undefined
        }
      />
      <PageSection>
        <Stack hasGutter className="hf-form-card">
          <QueryState query={query} loading={t`Loading`} height="20rem" />
          {settings && !mayChange && (
            <Alert
              variant="info"
              isInline
              component="p"
              title={
                isOn
                  ? t`Only an owner can change these settings.`
                  : t`No directory is connected. Only an owner can set one up.`
              }
            />
          )}
          {isOn && <SyncCard />}
          {settings && (isOn || mayChange) && (
            <Card>
              <CardBody>
                <DirectoryForm key={removals} settings={settings} isReadOnly={!mayChange} onSaved={store} />
              </CardBody>
            </Card>
          )}
        </Stack>
      </PageSection>
      {removing && (
        <RemoveDialog
          run={async () => {
            store(await api.ldap.remove.mutate(removing))
            setRemovals(removals + 1)
          }}
          onClose={() => setRemoving(null)}
        />
      )}
    </>
  )
}

function RemoveDialog(props: { run: () => Promise<void>; onClose: () => void }) {
  const accounts = useQuery(trpc.ldapSync.status.queryOptions()).data?.accounts ?? 0
  return (
    <ConfirmDialog title={t`Remove the directory?`} confirm={t`Remove directory`} isDanger {...props}>
      {accounts > 0 && (
        <p>
          {plural(accounts, {
            one: '# account can no longer sign in with its directory password.',
            other: '# accounts can no longer sign in with their directory passwords.',
          })}
        </p>
      )}
      <p>{t`The settings, mappings and bind password are deleted. Accounts, links and messages remain. To give an account a local password, unlink it under People & groups.`}</p>
    </ConfirmDialog>
  )
}
