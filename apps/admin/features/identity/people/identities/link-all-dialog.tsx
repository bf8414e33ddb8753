'use client'

import { type IdentityProvider, identityLimits, type LinkResult } from '@holdfast/api/contract/identities'
import { plural, t } from '@lingui/core/macro'
import { Alert, Checkbox, List, ListItem, Skeleton } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useId, useState } from 'react'
import { ActionDialog } from '../../../../components/dialogs/action-dialog.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../../components/notice/toasts.tsx'
import type { Column } from '../../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../../components/tables/searched-table.tsx'
import { api } from '../../../../lib/api.ts'
import { ProviderChoice } from './provider-choice.tsx'
import { KeepDevices, revocationSummary, revokedText } from './revocation.tsx'

type Match = LinkResult['linked'][number]

const explanations: Record<IdentityProvider, string> = {
  ldap: t`These accounts have the login name of a directory user. Linking gives that user the account with all its messages, and deletes the local password. Clear any row that pairs 2 different people.`,
  oidc: t`These accounts have no password or passkey, such as imported people. Each goes to the first user who signs in through single sign-on with its login name. Clear any row whose name belongs to someone else at the provider.`,
}

/** Links the reviewed pairs by ID, so that an account or user that has appeared since the preview is left out. */
async function linkMatches(
  provider: IdentityProvider,
  matches: readonly Match[],
  keepDevices: boolean,
): Promise<LinkResult> {
  const result: LinkResult = { linked: [], refused: [] }
  for (let start = 0; start < matches.length; start += identityLimits.linkPeople) {
    const people = matches
      .slice(start, start + identityLimits.linkPeople)
      .map(({ personId: person, name, subject }) =>
        subject === null ? { person, name } : { person, subject },
      )
    const { linked, refused } = await api.identities.link.mutate({ provider, people, keepDevices })
    result.linked.push(...linked)
    result.refused.push(...refused)
  }
  return result
}

const named = (displayName: string | null, name: string) => (
  <>
    <bdi>{displayName}</bdi> <bdi className="hf-subtle">{name}</bdi>
  </>
)

interface LinkAllDialogProps {
  providers: readonly IdentityProvider[]
  onClose: () => void
}

export function LinkAllDialog({ providers, onClose }: LinkAllDialogProps) {
  const id = useId()
  const toasts = useToasts()
  const [provider, setProvider] = useState<IdentityProvider>(providers[0] ?? 'ldap')
  const [cleared, setCleared] = useState<readonly string[]>([])
  const [keepDevices, setKeepDevices] = useState(true)
  const preview = useQuery({
    queryKey: ['link-preview', id, provider, keepDevices],
    queryFn: () =>
      api.identities.link.mutate({ provider, people: 'all-matching', dryRun: true, keepDevices }),
    staleTime: 'static',
    gcTime: 0,
  })
  const chosen = preview.data?.linked.filter(({ personId }) => !cleared.includes(personId)) ?? []
  const link = useMutation({
    mutationFn: () => linkMatches(provider, chosen, keepDevices),
    onSuccess: async ({ linked, refused }) => {
      if (linked.length > 0)
        toasts.success(
          plural({ count: linked.length }, { one: '# account linked', other: '# accounts linked' }),
          revocationSummary(linked),
        )
      if (refused.length === 0) onClose()
      else await preview.refetch()
    },
  })
  const refused = link.data?.refused ?? preview.data?.refused ?? []
  const columns: Column<Match>[] = [
    {
      key: 'account',
      title: t`Account`,
      cell: ({ personId, personDisplayName, personName }) => (
        <Checkbox
          id={`${id}-${personId}`}
          label={named(personDisplayName, personName)}
          isChecked={!cleared.includes(personId)}
          onChange={(_event, isOn) =>
            setCleared(isOn ? cleared.filter((other) => other !== personId) : [...cleared, personId])
          }
        />
      ),
      modifier: 'breakWord',
      width: 40,
    },
    {
      key: 'user',
      title: provider === 'ldap' ? t`Directory user` : t`Expected login name`,
      cell: ({ displayName, name }) => named(displayName, name),
      modifier: 'breakWord',
    },
    {
      key: 'revoked',
      title: t`To be revoked`,
      cell: (match) => revokedText([match]) || '–',
    },
  ]
  return (
    <ActionDialog
      variant="medium"
      title={t`Link matching accounts`}
      confirm={plural({ count: chosen.length }, { one: 'Link # account', other: 'Link # accounts' })}
      isReady={chosen.length > 0}
      isPending={link.isPending}
      error={link.error}
      needsClick
      onSubmit={() => link.mutate()}
      onClose={onClose}
    >
      <ProviderChoice
        providers={providers}
        value={provider}
        onChange={(next) => {
          setProvider(next)
          link.reset()
        }}
      />
      <p>{explanations[provider]}</p>
      <KeepDevices value={keepDevices} onChange={setKeepDevices} />
      {preview.isPending && <Skeleton height="6rem" screenreaderText={t`Loading`} />}
      <FailureAlert error={preview.error} onRetry={() => void preview.refetch()} />
      {refused.length > 0 && (
        <Alert
          variant="warning"
          isInline
          isExpandable={refused.length > 3}
          component="p"
          title={plural(
            { count: refused.length },
            { one: '# account cannot be linked', other: '# accounts cannot be linked' },
          )}
        >
          <List isPlain>
            {refused.map(({ person, why }) => (
              <ListItem key={person}>{why.includes(person) ? why : `${person}: ${why}`}</ListItem>
            ))}
          </List>
        </Alert>
      )}
      {preview.data && (
        <SearchedTable
          label={t`Matching accounts`}
          columns={columns}
          rows={preview.data.linked}
          rowKey={({ personId }) => personId}
          textOf={({ personName, personDisplayName }) => `${personName} ${personDisplayName}`}
          empty={{
            title: t`No matching accounts`,
            body: t`To link an account that has a different name, open the person and choose “Link…”.`,
          }}
        />
      )}
    </ActionDialog>
  )
}
