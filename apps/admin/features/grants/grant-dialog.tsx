'use client'

import { isScopeAction, scopeCommands, settingKeys, staffRoles } from '@holdfast/api/contract/grant-scopes'
import { limits } from '@holdfast/api/contract/limits'
import { roleTitles } from '@holdfast/api/contract/policy'
import { Content, StackItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { CopyableText } from '../../components/copyable-text.tsx'
import { CheckboxesField, SelectField } from '../../components/forms/choice-field.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { NumberField } from '../../components/forms/number-field.tsx'
import { type FormField, useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { SecretDialog } from '../../components/secret-dialog.tsx'
import { api, trpc } from '../../lib/api.ts'
import { PeopleField } from '../people/people-field.tsx'
import { RoleField } from '../people/role-field.tsx'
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
    <FormDialog form={form} title="Make a grant" confirm="Make the code" variant="medium" onClose={onClose}>
      <SelectField field={form.field('action')} label="What the script may do" options={grantActions} />
      {action === 'cluster.remove' && (
        <SelectField
          field={form.field('nodeId')}
          label="Node"
          options={[
            { value: '', label: 'Choose a node' },
            ...members.map(({ nodeId, name }) => ({ value: nodeId, label: name })),
          ]}
        />
      )}
      {(action === 'people.setRole' || action === 'people.erase') && (
        <PeopleField field={form.field('person')} label="Person" isSingle />
      )}
      {action === 'people.setRole' && <RoleField field={form.field('role')} />}
      {action === 'scope.settings' && (
        <CheckboxesField
          field={form.field('keys')}
          label="Settings"
          options={settingKeys.map((value) => ({ value, label: value }))}
          help="The script can set these to any value, including one that weakens security or deletes files."
        />
      )}
      {action === 'scope.staff' && (
        <CheckboxesField
          field={form.field('roles')}
          label="Roles"
          options={staffRoles.map((value) => ({ value, label: roleTitles[value] }))}
          help="The script can give these roles and Member to anyone who has one of them, and to new accounts. It cannot create or change owners."
        />
      )}
      {action === 'scope.retention' && (
        <>
          <ChannelField field={form.field('channelId')} />
          <NumberField
            field={form.field('minDays')}
            label="Shortest retention"
            unit="days"
            help="The script cannot delete messages or files that are newer than this."
          />
        </>
      )}
      <NumberField field={form.field('uses')} label="How often" unit="times" />
      <NumberField field={form.field('days')} label="For how long" unit="days" />
    </FormDialog>
  )
}

function ChannelField({ field }: { field: FormField<string> }) {
  const channels = useQuery(trpc.channels.listAll.queryOptions({ limit: limits.listRows }))
  const named = (channels.data?.rows ?? []).map(({ id, title }) => ({ value: id, label: title }))
  return (
    <SelectField
      field={field}
      label="Channel"
      options={[{ value: '', label: 'All except direct channels' }, ...named]}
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
      what="code"
      warning={`Anyone who has it can do this. Keep it in a file that only ${isForGateways ? 'the gateways' : 'the script'} can read.`}
      onClose={onClose}
    >
      <StackItem>
        <Content component="p">
          {isForGateways ? 'Each gateway needs the file, and this setting:' : 'The script needs no login:'}
        </Content>
        {(isForGateways ? ['HOLDFAST_GATEWAY_CODE_FILE=FILE'] : commands).map((text) => (
          <div key={text}>
            <CopyableText text={text} label={isForGateways ? 'setting' : 'command'} isWrapped />
          </div>
        ))}
      </StackItem>
    </SecretDialog>
  )
}
