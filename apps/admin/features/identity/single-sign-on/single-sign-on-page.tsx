'use client'

import type { OidcStatus } from '@holdfast/api/contract/oidc'
import { t } from '@lingui/core/macro'
import { Alert, Button, Card, CardBody, List, ListItem, PageSection, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { settingsHelp } from '../../../lib/help.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { ProviderForm } from './provider-form.tsx'

function store(status: OidcStatus): void {
  queryClient.setQueryData(trpc.oidc.get.queryKey(), status)
}

export function SingleSignOnPage() {
  const mayChange = useAllowed()('oidc.set')
  const query = useQuery(trpc.oidc.get.queryOptions())
  const status = query.data
  // The dialog keeps the version that it was opened with, so that the node detects a concurrent edit.
  const [removing, setRemoving] = useState<{ version: number } | null>(null)
  // Removal replaces the form, with its edits and its test result.
  const [removals, setRemovals] = useState(0)
  const isOn = status !== undefined && status.config !== null
  return (
    <>
      <PageHeader
        isSection
        help={settingsHelp['single-sign-on']}
        title={t`Single sign-on`}
        description={t`Sign-in through an OpenID Connect provider.`}
        status={status && <StatusLabel status="active">{isOn ? t`On` : t`Off`}</StatusLabel>}
        actions={
          isOn && mayChange ? (
            <Button variant="secondary" isDanger onClick={() => setRemoving({ version: status.version })}>
              {t`Remove provider…`}
            </Button>
          ) : undefined
        }
      />
      <PageSection>
        <Stack hasGutter className="hf-form-card">
          <QueryState query={query} loading={t`Loading`} height="20rem" />
          {status && !mayChange && (
            <Alert
              variant="info"
              isInline
              component="p"
              title={
                isOn
                  ? t`Only an owner can change these settings.`
                  : t`Single sign-on is off. Only an owner can set it up.`
              }
            />
          )}
          {status && (isOn || mayChange) && (
            <>
              <RedirectUris uris={status.redirectUris} />
              <Card>
                <CardBody>
                  <ProviderForm key={removals} status={status} isReadOnly={!mayChange} onSaved={store} />
                </CardBody>
              </Card>
            </>
          )}
        </Stack>
      </PageSection>
      {removing && (
        <ConfirmDialog
          title={t`Remove the identity provider?`}
          confirm={t`Remove provider`}
          isDanger
          run={async () => {
            store(await api.oidc.remove.mutate(removing))
            setRemovals(removals + 1)
          }}
          onClose={() => setRemoving(null)}
        >
          {t`People who depend on single sign-on can no longer sign in. The settings, mappings and client secret are deleted. Accounts, links and active sessions remain.`}
        </ConfirmDialog>
      )}
    </>
  )
}

function RedirectUris({ uris }: { uris: string[] }) {
  return (
    <TitledCard title={t`Redirect URIs`}>
      <p className="hf-gap-below">
        {t`At the provider, create a client with the authorization code flow. Register a redirect URI for every address at which people open Holdfast.`}
      </p>
      <List isPlain aria-label={t`Redirect URIs`}>
        {uris.map((uri) => (
          <ListItem key={uri}>
            <CopyableText text={uri} label={uri} isWrapped />
          </ListItem>
        ))}
      </List>
    </TitledCard>
  )
}
