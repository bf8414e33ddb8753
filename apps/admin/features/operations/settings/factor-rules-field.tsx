'use client'

import type { FactorDemand } from '@holdfast/api/contract/factors'
import { limits } from '@holdfast/api/contract/limits'
import { roles } from '@holdfast/api/contract/policy'
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import { t } from '@lingui/core/macro'
import { FormSelect, FormSelectOption } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { CustomField, type FieldProps, type Input } from '../../../components/forms/custom-field.tsx'
import { trpc } from '../../../lib/api.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { useAllowed } from '../../../session/use-session.ts'
import css from './factor-rules-field.module.css'

type Rules = FacilitySettings['factorRules']

const demands: { value: FactorDemand | ''; label: string }[] = [
  { value: '', label: t`Not required` },
  { value: 'factor', label: t`Any second factor` },
  { value: 'passkey', label: t`Passkey` },
]

/** What is asked besides the password: of each role, and of groups that are added one by one. */
export function FactorRulesField(props: FieldProps<Rules>) {
  return (
    <CustomField {...props} role="group">
      {(input) => <Demands {...input} />}
    </CustomField>
  )
}

function Demands({ control, value, onChange }: Input<Rules>) {
  const may = useAllowed()
  const list = useQuery(
    trpc.groups.list.queryOptions({ limit: limits.listRows }, { enabled: may('groups.list') }),
  )
  const groups = list.data?.rows ?? []
  const set = (of: string, demand: string) => {
    const { [of]: _, ...others } = value
    onChange(demand === '' ? others : { ...others, [of]: demand as FactorDemand })
  }
  const rows = [
    ...roles.map((role) => ({ of: role as string, title: roleTitles[role] })),
    ...groups.filter(({ id }) => id in value).map(({ id, name }) => ({ of: id, title: t`Group ${name}` })),
  ]
  const further = groups.filter(({ id }) => !(id in value))
  const { isDisabled } = control
  return (
    <div className={css.demands}>
      {rows.map(({ of, title }) => (
        <div key={of}>
          <span>{title}</span>
          <FormSelect
            value={value[of] ?? ''}
            aria-label={title}
            isDisabled={isDisabled}
            onChange={(_event, demand) => set(of, demand)}
          >
            {demands.map((each) => (
              <FormSelectOption key={each.value} {...each} />
            ))}
          </FormSelect>
        </div>
      ))}
      {further.length > 0 && !isDisabled && (
        <FormSelect value="" aria-label={t`Add a group`} onChange={(_event, id) => set(id, 'factor')}>
          <FormSelectOption value="" label={t`Add a group…`} />
          {further.map(({ id, name }) => (
            <FormSelectOption key={id} value={id} label={name} />
          ))}
        </FormSelect>
      )}
    </div>
  )
}
