'use client'

import { mayUseProvider } from '@holdfast/api/contract/permissions/accounts'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { goToProvider } from '../sign-in/provider/pending-flow.ts'
import { useProviderLabel } from '../sign-in/provider/use-provider-label.ts'

/** Lets users link their own account. Owners always sign in locally, so they see nothing. */
export function SingleSignOnAccount() {
  const provider = useProviderLabel()
  const me = useQuery(trpc.auth.me.queryOptions()).data
  const [isAsking, setIsAsking] = useState(false)
  if (!provider || me === undefined || !mayUseProvider(me.accountRole ?? me.role)) return null
  const isLinked = me.providers.includes('oidc')
  return (
    <TitledCard title={t`Single sign-on`} className="hf-form-card">
      <p>
        {isLinked
          ? t`You sign in with ${provider}. Only an owner can remove this link.`
          : t`Link your account to sign in with ${provider}. You keep your messages and channels.`}
      </p>
      {!isLinked && (
        <Button variant="secondary" className="hf-gap-above" onClick={() => setIsAsking(true)}>
          {t`Link account…`}
        </Button>
      )}
      {isAsking && (
        <ConfirmDialog
          title={t`Link your account to ${provider}?`}
          confirm={t`Link account`}
          run={async () => goToProvider(await api.oidc.beginLink.mutate(), { purpose: 'link' })}
          onClose={() => setIsAsking(false)}
        >
          {t`You will be asked to sign in at the identity provider. Linking deletes your Holdfast password, and only an owner can undo it. Your second factors remain.`}
        </ConfirmDialog>
      )}
    </TitledCard>
  )
}
