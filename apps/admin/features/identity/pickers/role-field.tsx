'use client'

import type { Role } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { useWatch } from 'react-hook-form'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { useSession } from '../../../session/use-session.ts'
import { grantableRoles, roleMeanings } from './person-rules.ts'

/** The roles that the signed-in person may give, with what the chosen one is for. */
export function RoleField({ field }: { field: FormField<Role> }) {
  const { role: own } = useSession()
  const role = useWatch(field) as Role
  return (
    <SelectField
      field={field}
      label={t`Role`}
      options={grantableRoles(own).map((value) => ({ value, label: roleTitles[value] }))}
      help={roleMeanings[role]}
    />
  )
}
