'use client'

import { generatePassword } from '@holdfast/api/client/made-password'
import { personAdd } from '@holdfast/api/contract/people'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { optional, TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'
import { RoleField } from '../pickers/role-field.tsx'
import { PasswordChoiceField } from './password-choice-field.tsx'
import type { NewPassword } from './password-shown.tsx'

const { name, displayName, role, password, mustChange } = personAdd.shape
const schema = z.object({
  name,
  displayName: optional(displayName),
  role: role.unwrap(),
  isService: z.boolean(),
  password: password.unwrap().nullable(),
  mustChange: mustChange.unwrap(),
})

interface PersonAddProps {
  onClose: () => void
  onAdded: (added: NewPassword) => void
}

/** A new person, or a service account for a machine. */
export function PersonAdd({ onClose, onAdded }: PersonAddProps) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema,
    values: { name: '', displayName: '', role: 'member', isService: false, password: null, mustChange: true },
    refusals: { 'name-taken': 'name', 'weak-password': 'password' },
    send: async ({ isService, ...person }) => {
      const password = person.password ?? generatePassword()
      const added = await api.people.add.mutate({
        ...person,
        kind: isService ? 'service' : 'person',
        // A machine cannot choose a password.
        mustChange: person.mustChange && !isService,
        password,
      })
      toasts.success(t`${{ name: added.displayName }} added`)
      onAdded({ person: added, password, isGenerated: person.password === null })
      await refreshPeople()
    },
  })
  return (
    <FormDialog form={form} title={t`Add a person`} confirm={t`Add`} onClose={onClose}>
      <TextField
        field={form.field('name')}
        label={t`Login name`}
        help={t`Lower case. It cannot be changed later and is never reused.`}
        isRequired
        autoFocus
      />
      <TextField
        field={form.field('displayName')}
        label={t`Display name`}
        help={t`The name that others see. Defaults to the login name.`}
      />
      <RoleField field={form.field('role')} />
      <CheckboxField
        field={form.field('isService')}
        label={t`Service account`}
        description={t`For a machine or program rather than a person.`}
      />
      <PasswordChoiceField field={form.field('password')} unlike={form.watch(['name', 'displayName'])} />
      {!form.watch('isService') && (
        <CheckboxField
          field={form.field('mustChange')}
          label={t`Require a password change at first sign-in`}
        />
      )}
    </FormDialog>
  )
}
