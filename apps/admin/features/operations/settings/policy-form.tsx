'use client'

import { type FacilitySettings, settingsUpdate } from '@holdfast/api/contract/settings'
import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import type { ComponentType } from 'react'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { EditForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'
import type { PolicyFieldsProps } from './policy-fields.tsx'
import { type PolicySection, type PolicyStore, saveSection } from './save-section.ts'

const schema = settingsUpdate.required()

const store: PolicyStore = {
  get: () => queryClient.fetchQuery({ ...trpc.settings.get.queryOptions(), staleTime: 0 }),
  update: (change) => api.settings.update.mutate(change),
}

interface PolicyFormProps {
  section: PolicySection
  Fields: ComponentType<PolicyFieldsProps>
}

/** One section of the facility's policy, which applies on every node. */
export function PolicyForm(props: PolicyFormProps) {
  const settings = useQuery(trpc.settings.get.queryOptions())
  if (settings.data !== undefined) return <LoadedForm {...props} settings={settings.data} />
  return <QueryState query={settings} loading={t`Loading`} height="20rem" />
}

function LoadedForm({ section, Fields, settings }: PolicyFormProps & { settings: FacilitySettings }) {
  const toasts = useToasts()
  const isReadOnly = !useAllowed()('settings.update')
  const form = useSchemaForm({
    schema,
    values: settings,
    isReadOnly,
    load: store.get,
    send: async (edited): Promise<FacilitySettings> => {
      const saved = await saveSection(
        store,
        section,
        form.formState.defaultValues as FacilitySettings,
        edited,
      )
      queryClient.setQueryData(trpc.settings.get.queryKey(), saved)
      toasts.success(t`Settings saved`, t`They now apply on every node.`)
      return saved
    },
  })
  return (
    <div className="hf-form-card">
      {isReadOnly && (
        <Alert
          variant="info"
          isInline
          component="p"
          className="hf-gap-below"
          title={t`Only an owner or security officer can change these settings.`}
        />
      )}
      <EditForm form={form}>
        <Fields field={form.field} saved={settings} />
      </EditForm>
    </div>
  )
}
