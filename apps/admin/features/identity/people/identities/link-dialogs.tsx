'use client'

import { type IdentityProvider, identityLimits } from '@holdfast/api/contract/identities'
import { t } from '@lingui/core/macro'
import { Alert, FormGroup, TextInput } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useId, useState } from 'react'
import { Facts } from '../../../../components/details/facts.tsx'
import { ActionDialog } from '../../../../components/dialogs/action-dialog.tsx'
import { ConfirmDialog } from '../../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../../components/notice/toasts.tsx'
import { api } from '../../../../lib/api.ts'
import { useLinkableProviders } from '../../identities/providers.ts'
import type { PersonDialogProps } from '../person-dialogs.tsx'
import { ProviderChoice } from './provider-choice.tsx'
import { KeepDevices, revocationSummary } from './revocation.tsx'

/** Links 1 account. A directory user is looked up and shown first. */
export function LinkDialog({ person, onClose }: PersonDialogProps) {
  const id = useId()
  const toasts = useToasts()
  const providers = useLinkableProviders().filter((each) => !person.providers.includes(each))
  const [provider, setProvider] = useState<IdentityProvider>(providers[0] ?? 'ldap')
  const [name, setName] = useState(person.name)
  const [keepDevices, setKeepDevices] = useState(false)
  const call = (subject: string | null, dryRun: boolean) =>
    api.identities.link.mutate({
      provider,
      people: [{ person: person.id, name: name.trim(), subject: subject ?? undefined }],
      dryRun,
      keepDevices,
    })
  const lookup = useMutation({ mutationFn: () => call(null, true) })
  const found = lookup.data?.linked[0]
  const link = useMutation({
    mutationFn: () => call(found?.subject ?? null, false),
    onSuccess: ({ linked }) => {
      if (linked.length === 0) return
      toasts.success(t`${{ name: person.displayName }} linked`, revocationSummary(linked))
      onClose()
    },
  })
  const reset = () => {
    lookup.reset()
    link.reset()
  }
  const needsLookup = provider === 'ldap' && found === undefined
  const refusal = (link.data ?? lookup.data)?.refused[0]
  return (
    <ActionDialog
      title={t`Link ${{ name: person.displayName }}`}
      confirm={needsLookup ? t`Look up` : t`Link account`}
      isReady={name.trim() !== ''}
      isPending={lookup.isPending || link.isPending}
      error={link.error ?? lookup.error}
      onSubmit={(event) => {
        event.preventDefault()
        if (needsLookup) lookup.mutate()
        else link.mutate()
      }}
      onClose={onClose}
    >
      <p>{t`The provider’s user gets this account with all its messages and channels. The local password is deleted.`}</p>
      <ProviderChoice
        providers={providers}
        value={provider}
        onChange={(chosen) => {
          setProvider(chosen)
          reset()
        }}
      />
      <FormGroup
        label={
          provider === 'ldap' ? t`Login name in the directory` : t`Login name at the single sign-on provider`
        }
        fieldId={id}
        isRequired
      >
        <TextInput
          id={id}
          value={name}
          maxLength={identityLimits.nameLength}
          onChange={(_event, text) => {
            setName(text)
            reset()
          }}
          autoComplete="off"
          spellCheck={false}
        />
      </FormGroup>
      {provider === 'oidc' && <p>{t`The link is completed at the first single sign-on with this name.`}</p>}
      <KeepDevices value={keepDevices} onChange={setKeepDevices} />
      {found && (
        <div role="status">
          <Facts
            label={t`Directory user`}
            facts={[
              { term: t`Display name`, value: found.displayName },
              { term: t`Login name`, value: found.name },
              { term: 'ID', value: found.subject },
            ]}
          />
        </div>
      )}
      {refusal && <Alert variant="danger" isInline role="alert" component="p" title={refusal.why} />}
    </ActionDialog>
  )
}

export function UnlinkDialog({ person, onClose }: PersonDialogProps) {
  const toasts = useToasts()
  const [provider, setProvider] = useState<IdentityProvider>(person.providers[0] ?? 'ldap')
  const [keepDevices, setKeepDevices] = useState(false)
  const name = person.displayName
  return (
    <ConfirmDialog
      isDanger
      title={
        provider === 'ldap' ? t`Unlink ${name} from the directory?` : t`Unlink ${name} from single sign-on?`
      }
      confirm={t`Unlink`}
      run={async () => {
        const result = await api.identities.unlink.mutate({ personId: person.id, provider, keepDevices })
        toasts.success(t`${name} unlinked`, revocationSummary([result]))
      }}
      onClose={onClose}
    >
      <ProviderChoice providers={person.providers} value={provider} onChange={setProvider} />
      <p>
        {t`The provider can no longer sign in, update or suspend this account. Messages and memberships are kept.`}{' '}
        {person.providers.length === 1 && t`The account has no password until you choose “Set password…”.`}
      </p>
      <KeepDevices value={keepDevices} onChange={setKeepDevices} />
    </ConfirmDialog>
  )
}
