'use client'

import type { OidcStatus, OidcTestInput } from '@holdfast/api/contract/oidc'
import { t } from '@lingui/core/macro'
import { FormSection, Grid } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { CertificateField } from '../../../components/forms/certificate-field.tsx'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { CustomField } from '../../../components/forms/custom-field.tsx'
import { PasswordInput } from '../../../components/forms/password-field.tsx'
import { EditForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { MappingField } from '../directory/mapping-field.tsx'
import { ConnectionTest } from './connection-test.tsx'
import { providerSchema, valuesOf } from './provider-values.ts'

interface ProviderFormProps {
  status: OidcStatus
  isReadOnly: boolean
  onSaved: (status: OidcStatus) => void
}

export function ProviderForm({ status, isReadOnly, onSaved }: ProviderFormProps) {
  const toasts = useToasts()
  // The input may hold the client secret, so it must not outlive the form.
  const test = useMutation({ mutationFn: (input: OidcTestInput) => api.oidc.test.mutate(input), gcTime: 0 })
  const form = useSchemaForm({
    schema: providerSchema(status),
    values: valuesOf(status),
    isReadOnly,
    load: async () =>
      valuesOf(await queryClient.fetchQuery({ ...trpc.oidc.get.queryOptions(), staleTime: 0 })),
    send: async (checked) => {
      const saved = await api.oidc.set.mutate(checked)
      onSaved(saved)
      toasts.success(t`Single sign-on settings saved`)
      test.mutate({})
      return valuesOf(saved)
    },
  })
  const runTest = form.handleSubmit(({ config, clientSecret }) => test.mutate({ config, clientSecret }))
  const discard = () => {
    test.reset()
    form.discard()
  }
  return (
    <EditForm
      form={{ ...form, discard }}
      submit={status.config === null ? t`Save and turn on` : t`Save`}
      actions={
        <BusyButton variant="secondary" isBusy={test.isPending} onClick={() => void runTest()}>
          {t`Test connection`}
        </BusyButton>
      }
    >
      <FormSection title={t`Identity provider`} titleElement="h2">
        <TextField
          field={form.field('issuer')}
          label={t`Issuer URL`}
          placeholder="https://id.example.org/realms/staff"
          help={t`Holdfast reads the provider’s endpoints from its discovery document.`}
          isRequired
        />
        <TextField field={form.field('clientId')} label={t`Client ID`} isRequired />
        {!form.watch('isPublicClient') && !isReadOnly && (
          <CustomField
            field={form.field('clientSecret')}
            label={t`Client secret`}
            isRequired={!status.hasClientSecret}
            help={
              status.hasClientSecret
                ? t`A secret is stored. Leave this empty to keep it.`
                : t`The secret is stored encrypted and is never shown again.`
            }
          >
            {(input) => <PasswordInput {...input} label={t`Client secret`} autoComplete="new-password" />}
          </CustomField>
        )}
        <CheckboxField
          field={form.field('isPublicClient')}
          label={t`Public client`}
          description={t`The provider issued no secret for this client.`}
        />
        <CertificateField
          field={form.field('ca')}
          label={t`CA certificate`}
          help={t`Needed if the provider’s certificate is from a private CA.`}
        />
        <TextField
          field={form.field('label')}
          label={t`Provider name`}
          help={t`The sign-in button reads “Sign in with ${{ provider: form.watch('label').trim() || t`single sign-on` }}”.`}
        />
      </FormSection>
      <FormSection title={t`Scopes and claims`} titleElement="h2">
        <Grid hasGutter md={6}>
          <TextField
            field={form.field('scopes')}
            label={t`Scopes`}
            help={t`Separated by spaces. Some providers need the scope “groups”.`}
            isRequired
          />
          <TextField
            field={form.field('groupsClaim')}
            label={t`Groups claim`}
            help={t`May be nested, such as realm_access.roles.`}
            isRequired
          />
          <TextField field={form.field('nameClaim')} label={t`Login name claim`} isRequired />
          <TextField field={form.field('displayNameClaim')} label={t`Display name claim`} isRequired />
        </Grid>
        <CheckboxField
          field={form.field('idTokenOnly')}
          label={t`Use only the ID token`}
          description={t`For a provider that rejects UserInfo requests. AD FS is detected automatically.`}
        />
        <CheckboxField
          field={form.field('trustPromptLogin')}
          label={t`Trust prompt=login`}
          description={t`Accepts re-authentication from a provider that sends no auth_time, such as Dex. Select this only if the provider asks for the password every time.`}
        />
      </FormSection>
      <FormSection title={t`Access`} titleElement="h2">
        <TextField
          field={form.field('requiredGroup')}
          label={t`Required group`}
          help={t`Only users with this value in the groups claim can sign in. If empty, every user of the provider can sign in and gets an account.`}
        />
        <MappingField
          field={form.field('mappings')}
          externalLabel={t`Claim value`}
          help={t`Applied at each sign-in. Values of the groups claim must match exactly. A mapping never grants the owner role.`}
        />
      </FormSection>
      <ConnectionTest result={test.data} error={test.error} />
    </EditForm>
  )
}
