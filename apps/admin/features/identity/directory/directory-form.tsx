'use client'

import type { LdapDraft, LdapSettings, LdapTest } from '@holdfast/api/contract/ldap'
import { t } from '@lingui/core/macro'
import { Button, FormSection, Grid } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { EditForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { SearchFields, ServerFields } from './connection-fields.tsx'
import { ConnectionTest } from './connection-test.tsx'
import { directorySchema, valuesOf } from './directory-values.ts'
import { GroupSearch } from './group-search.tsx'
import { MappingField } from './mapping-field.tsx'
import { PreviewDialog } from './sync-dialogs.tsx'

interface DirectoryFormProps {
  settings: LdapSettings
  isReadOnly: boolean
  onSaved: (settings: LdapSettings) => void
}

const draftOf = ({ config, bindPassword }: LdapDraft): LdapDraft => ({ config, bindPassword })

export function DirectoryForm({ settings, isReadOnly, onSaved }: DirectoryFormProps) {
  const toasts = useToasts()
  const [previewed, setPreviewed] = useState<LdapDraft | null>(null)
  // The input may hold the bind password, so it must not outlive the form.
  const test = useMutation({ mutationFn: (input: LdapTest) => api.ldap.test.mutate(input), gcTime: 0 })
  const schema = directorySchema(settings.config)
  const form = useSchemaForm({
    schema,
    values: valuesOf(settings),
    isReadOnly,
    load: async () =>
      valuesOf(await queryClient.fetchQuery({ ...trpc.ldap.get.queryOptions(), staleTime: 0 })),
    send: async (checked) => {
      const saved = await api.ldap.set.mutate(checked)
      onSaved(saved)
      toasts.success(t`Directory settings saved`)
      test.mutate({})
      return valuesOf(saved)
    },
  })
  /** The group search must work while a mapping is incomplete. */
  const connection = () => {
    const { data } = schema.safeParse({ ...form.getValues(), mappings: [] })
    return data && draftOf(data)
  }
  /** Submits only to show errors: a submitted form validates at each key, and would flag a mapping as soon as it is added. */
  const withDraft = (use: (draft: LdapDraft) => void) => {
    const { data } = schema.safeParse(form.getValues())
    if (data === undefined) void form.handleSubmit(() => {})()
    else use(draftOf(data))
  }
  const discard = () => {
    test.reset()
    form.discard()
  }
  return (
    <>
      <EditForm form={{ ...form, discard }} submit={settings.config === null ? t`Save and turn on` : t`Save`}>
        <ServerFields form={form} hasPassword={settings.config !== null} />
        <SearchFields form={form} />
        {!isReadOnly && (
          <ConnectionTest
            test={test}
            onRun={(user) => withDraft((draft) => test.mutate({ ...draft, user }))}
          />
        )}
        <FormSection title={t`Groups and roles`} titleElement="h2">
          <MappingField
            field={form.field('mappings')}
            externalLabel={t`Directory group`}
            help={t`Members of nested groups are included. Mappings apply at each sign-in and sync, and never grant the owner role.`}
            externalInput={(input) => <GroupSearch {...input} connection={connection} />}
          />
          {!isReadOnly && (
            <div>
              <Button variant="secondary" onClick={() => withDraft(setPreviewed)}>
                {t`Preview changes…`}
              </Button>
            </div>
          )}
        </FormSection>
        <FormSection title={t`Sync and outages`} titleElement="h2">
          <Grid hasGutter md={6}>
            <DurationField
              field={form.field('syncMinutes')}
              label={t`Sync interval`}
              unit="m"
              help={t`A sync suspends people who were disabled or removed in the directory. 0 turns the schedule off.`}
            />
            <DurationField
              field={form.field('offlineHours')}
              label={t`Cached sign-in`}
              unit="h"
              help={t`While the directory is unreachable, a password works for this long after its last successful sign-in. 0 turns the cache off.`}
            />
          </Grid>
          <CheckboxField
            field={form.field('createAccounts')}
            label={t`Create accounts during the sync`}
            description={t`Otherwise, an account is created at its first sign-in.`}
          />
        </FormSection>
      </EditForm>
      {previewed && <PreviewDialog draft={previewed} onClose={() => setPreviewed(null)} />}
    </>
  )
}
