'use client'

import { isScopeAction, scopeCommands, settingKeys, staffRoles } from '@holdfast/api/contract/grant-scopes'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { Content, StackItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { SecretDialog } from '../../../components/dialogs/secret-dialog.tsx'
import { CheckboxesField, SelectField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { NumberField } from '../../../components/forms/number-field.tsx'
import { type FormField, useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../lib/api.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { PeopleField } from '../pickers/people-field.tsx'
import { RoleField } from '../pickers/role-field.tsx'
import { type GrantForm, grantActions, grantForm, noGrant } from './grant-form.ts'
import { refreshGrants } from './refresh.ts'

type Made = Awaited<ReturnType<typeof api.grants.create.mutate>>

/** Creates a grant for a script, and shows its code. */
export function GrantDialog({ onClose }: { onClose: () => void }) {
  const [made, setMade] = useState<Made | null>(null)
  const cluster = useQuery(trpc.cluster.status.queryOptions())
  const form = useSchemaForm({
    schema: grantForm,
    values: noGrant,
    send: async (grant) => {
      setMade(await api.grants.create.mutate(grant))
      await refreshGrants()
    },
  })
  if (made !== null) return <Code made={made} onClose={onClose} />
  const action: GrantForm['action'] = form.watch('action')
  const members = cluster.data?.members ?? []
  return (
    <FormDialog
      form={form}
      title={t`Create script approval`}
      confirm={t`Create code`}
      variant="medium"
      onClose={onClose}
    >
      <SelectField field={form.field('action')} label={t`Allowed operation`} options={grantActions} />
      {action === 'cluster.remove' && (
        <SelectField
          field={form.field('nodeId')}
          label={t`Node`}
          options={[
            { value: '', label: t`Choose a node` },
            ...members.map(({ nodeId, name }) => ({ value: nodeId, label: name })),
          ]}
        />
      )}
      {(action === 'people.setRole' || action === 'people.erase') && (
        <PeopleField field={form.field('person')} label={t`Person`} isSingle />
      )}
      {action === 'people.setRole' && <RoleField field={form.field('role')} />}
      {action === 'scope.settings' && (
        <CheckboxesField
          field={form.field('keys')}
          label={t`Settings`}
          options={settingKeys.map((value) => ({ value, label: value }))}
          help={t`The script can set these to any value, including one that weakens security or deletes files.`}
        />
      )}
      {action === 'scope.staff' && (
        <CheckboxesField
          field={form.field('roles')}
          label={t`Roles`}
          options={staffRoles.map((value) => ({ value, label: roleTitles[value] }))}
          help={t`The script can assign these roles and Member to anyone who has one of them, and to new accounts. It cannot create or change owners.`}
        />
      )}
      {action === 'scope.retention' && (
        <>
          <ChannelField field={form.field('channelId')} />
          <DurationField
            field={form.field('minDays')}
            label={t`Minimum retention`}
            unit="d"
            help={t`The script cannot delete messages or files that are newer than this.`}
          />
        </>
      )}
      <NumberField field={form.field('uses')} label={t`Usage limit`} unit={t`uses`} />
      <DurationField field={form.field('days')} label={t`Valid for`} unit="d" />
    </FormDialog>
  )
}

function ChannelField({ field }: { field: FormField<string> }) {
  const channels = useQuery(trpc.channels.listAll.queryOptions({ limit: limits.listRows }))
  const named = (channels.data?.rows ?? []).map(({ id, title }) => ({ value: id, label: title }))
  return (
    <SelectField
      field={field}
      label={t`Channel`}
      options={[{ value: '', label: t`All except direct channels` }, ...named]}
    />
  )
}

/** The code, and where it goes. */
function Code({ made: { grant, code }, onClose }: { made: Made; onClose: () => void }) {
  const isForGateways = grant.action === 'edges.invite'
  const commands = isScopeAction(grant.action)
    ? scopeCommands[grant.action]
    : ['holdfast grant use --code-file FILE']
  return (
    <SecretDialog
      title={grant.title}
      secret={code}
      what={t`code`}
      warning={
        isForGateways
          ? t`Anyone with this code can run the operation. Store it in a file that only the gateways can read.`
          : t`Anyone with this code can run the operation. Store it in a file that only the script can read.`
      }
      onClose={onClose}
    >
      <StackItem>
        <Content component="p">
          {isForGateways
            ? t`Each gateway needs the file and this setting:`
            : t`The script does not need to sign in:`}
        </Content>
        {(isForGateways ? ['HOLDFAST_GATEWAY_CODE_FILE=FILE'] : commands).map((text) => (
          <div key={text}>
            <CopyableText text={text} label={isForGateways ? t`setting` : t`command`} isWrapped />
          </div>
        ))}
      </StackItem>
    </SecretDialog>
  )
}
