'use client'

import type { FactorView } from '@holdfast/api/contract/factors'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, Flex } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { useOwnProviders } from '../identities/providers.ts'
import { AddCodeDialog } from './add-code-dialog.tsx'
import { AddPasskeyDialog } from './add-passkey-dialog.tsx'
import { factorTitles } from './factor-titles.ts'
import { refreshFactors } from './refresh.ts'

/** What one shows beside the password, and how to add and remove it. */
export function FactorsCard() {
  const toasts = useToasts()
  const mine = useQuery(trpc.factors.mine.queryOptions())
  const [adding, setAdding] = useState<FactorView['kind'] | null>(null)
  const [isDropping, setDropping] = useState(false)
  const [removing, setRemoving] = useState<FactorView | null>(null)
  const columns: Column<FactorView>[] = [
    { key: 'name', title: t`Name`, cell: ({ name }) => name, modifier: 'breakWord' },
    { key: 'kind', title: t`Kind`, cell: ({ kind }) => factorTitles[kind] },
    { key: 'created', title: t`Added`, cell: ({ createdAt }) => <RelativeTime at={createdAt} /> },
    { key: 'used', title: t`Last used`, cell: ({ usedAt }) => <RelativeTime at={usedAt} /> },
    {
      key: 'remove',
      title: t`Remove`,
      isTitleHidden: true,
      cell: (factor) => (
        <Button
          variant="link"
          isInline
          isDanger
          aria-label={t`Remove ${{ name: factor.name }}`}
          onClick={() => setRemoving(factor)}
        >
          <Trans>Remove</Trans>
        </Button>
      ),
    },
  ]
  const { factors = [], hasPassword = true, recoveryCodesLeft = 0 } = mine.data ?? {}
  const isLocal = useOwnProviders().length === 0
  const has = factors.length > 0
  return (
    <TitledCard title={t`Second factor`} className="hf-form-card">
      <Content component="p">
        {isLocal && !hasPassword
          ? t`You sign in with a passkey only and have no password.`
          : has
            ? t`Signing in requires one of these factors in addition to your password. A passkey also works without the password.`
            : t`Add a passkey or an authenticator app, so that a stolen password is not enough to sign in.`}
      </Content>
      {has && (
        <DataTable
          label={t`Second factors`}
          columns={columns}
          rows={factors}
          rowKey={({ id }) => id}
          empty={{ title: t`None`, body: '' }}
        />
      )}
      <Flex className="hf-gap-above" gap={{ default: 'gapSm' }}>
        <Button variant="secondary" onClick={() => setAdding('passkey')}>
          <Trans>Add a passkey</Trans>
        </Button>
        <Button variant="secondary" onClick={() => setAdding('code')}>
          <Trans>Add an authenticator app</Trans>
        </Button>
        {isLocal && hasPassword && factors.some(({ kind }) => kind === 'passkey') && (
          <Button variant="link" onClick={() => setDropping(true)}>
            <Trans>Use passkeys only</Trans>
          </Button>
        )}
      </Flex>
      {adding === 'code' && <AddCodeDialog onClose={() => setAdding(null)} />}
      {adding === 'passkey' && <AddPasskeyDialog onClose={() => setAdding(null)} />}
      {isDropping && (
        <ConfirmDialog
          title={t`Remove your password?`}
          confirm={t`Remove password`}
          isReady={recoveryCodesLeft > 0}
          run={async () => {
            await api.factors.dropPassword.mutate()
            toasts.success(t`Password removed`, t`Sign in with a passkey from now on.`)
            await refreshFactors()
          }}
          onClose={() => setDropping(false)}
        >
          {recoveryCodesLeft > 0
            ? t`Your account will have no password to guess or steal. If you lose your passkeys, use a recovery code to set a new password. Recovery codes work at any address of the node, even if its clock is wrong. You have ${plural({ count: recoveryCodesLeft }, { one: '# recovery code', other: '# recovery codes' })} left.`
            : t`Create recovery codes first, further down this page. You need them to sign in if you lose your passkeys.`}
        </ConfirmDialog>
      )}
      {removing !== null && (
        <ConfirmDialog
          title={t`Remove “${{ name: removing.name }}”?`}
          confirm={t`Remove`}
          isDanger
          run={async () => {
            await api.factors.remove.mutate({ id: removing.id })
            toasts.success(t`${{ name: removing.name }} removed`, t`You can no longer use it to sign in.`)
            await refreshFactors()
          }}
          onClose={() => setRemoving(null)}
        >
          {factors.length === 1
            ? t`Your password alone will be enough to sign in to your account.`
            : t`You can no longer use it to sign in.`}
        </ConfirmDialog>
      )}
    </TitledCard>
  )
}
