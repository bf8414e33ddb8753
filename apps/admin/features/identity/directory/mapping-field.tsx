'use client'

import { identityLimits, mappableRoles } from '@holdfast/api/contract/identities'
import { t } from '@lingui/core/macro'
import { Button, FormSelect, FormSelectOption, TextInput } from '@patternfly/react-core'
import { MinusCircleIcon } from '@patternfly/react-icons/dist/esm/icons/minus-circle-icon'
import { PlusCircleIcon } from '@patternfly/react-icons/dist/esm/icons/plus-circle-icon'
import { type ReactNode, useRef } from 'react'
import { flushSync } from 'react-dom'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { CustomField } from '../../../components/forms/custom-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { DataTable } from '../../../components/tables/data-table.tsx'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { useAllGroups } from '../groups/use-all-groups.ts'
import css from './mapping-field.module.css'
import type { MappingRow } from './mapping-rows.ts'

export interface ExternalInputProps {
  label: string
  value: string
  onChange: (value: string) => void
}

interface MappingFieldProps {
  field: FormField<MappingRow[]>
  label?: string
  /** The provider's side of a mapping: "Directory group". */
  externalLabel: string
  help?: string
  placeholder?: string
  /** Replaces the plain text input, for a provider whose groups can be searched. */
  externalInput?: (props: ExternalInputProps) => ReactNode
}

/** Maps an identity provider's groups to Holdfast groups and roles. */
export function MappingField({
  field,
  label = t`Mappings`,
  externalLabel,
  help,
  placeholder,
  externalInput = ({ label, onChange, ...input }) => (
    <TextInput
      {...input}
      aria-label={label}
      placeholder={placeholder}
      onChange={(_event, text) => onChange(text)}
      autoComplete="off"
      spellCheck={false}
    />
  ),
}: MappingFieldProps) {
  const groups = useAllGroups()
  const list = useRef<HTMLDivElement>(null)
  return (
    <CustomField field={field} label={label} help={help} role="group">
      {({ control: { isDisabled, ref }, value: rows, onChange }) => {
        if (isDisabled) return <MappingList rows={rows} externalLabel={externalLabel} groups={groups.data} />
        const change = (index: number, part: Partial<MappingRow>) =>
          onChange(rows.map((row, at) => (at === index ? { ...row, ...part } : row)))
        const add = () => {
          flushSync(() => onChange([...rows, { external: '', group: '', role: '' }]))
          list.current?.querySelector<HTMLElement>('fieldset:last-of-type input')?.focus()
        }
        return (
          <div ref={list} className={css.rows}>
            {rows.length > 0 && (
              <div className={css.head} aria-hidden="true">
                <span>{externalLabel}</span>
                <span>{t`Holdfast group`}</span>
                <span>{t`Role`}</span>
              </div>
            )}
            {rows.map((row, index) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: every part of a row can be edited
              <fieldset key={index} className={css.row} aria-label={t`Mapping ${{ number: index + 1 }}`}>
                {externalInput({
                  label: externalLabel,
                  value: row.external,
                  onChange: (external) => change(index, { external }),
                })}
                <FormSelect
                  aria-label={t`Holdfast group`}
                  value={row.group}
                  onChange={(_event, group) => change(index, { group })}
                >
                  <FormSelectOption value="" label={t`No group`} />
                  {row.group !== '' && !groups.data?.some(({ id }) => id === row.group) && (
                    <FormSelectOption value={row.group} label={groups.data ? t`Deleted group` : row.group} />
                  )}
                  {groups.data?.map(({ id, name }) => (
                    <FormSelectOption key={id} value={id} label={name} />
                  ))}
                </FormSelect>
                <FormSelect
                  aria-label={t`Role`}
                  value={row.role}
                  onChange={(_event, role) => change(index, { role: role as MappingRow['role'] })}
                >
                  <FormSelectOption value="" label={t`No role`} />
                  {mappableRoles.map((role) => (
                    <FormSelectOption key={role} value={role} label={roleTitles[role]} />
                  ))}
                </FormSelect>
                <Button
                  variant="plain"
                  icon={<MinusCircleIcon />}
                  aria-label={t`Remove mapping ${{ number: index + 1 }}`}
                  onClick={() => onChange(rows.toSpliced(index, 1))}
                />
              </fieldset>
            ))}
            <FailureAlert error={groups.error} onRetry={() => void groups.refetch()} />
            <div>
              <Button
                ref={ref}
                variant="link"
                isInline
                icon={<PlusCircleIcon />}
                isDisabled={rows.length >= identityLimits.mappings}
                onClick={add}
              >
                {t`Add mapping`}
              </Button>
            </div>
          </div>
        )
      }}
    </CustomField>
  )
}

interface MappingListProps {
  rows: MappingRow[]
  externalLabel: string
  /** Undefined for a role that may not list groups; it sees their ids. */
  groups: { id: string; name: string }[] | undefined
}

/** The read-only form, because a disabled input would cut off a long DN. */
function MappingList({ rows, externalLabel, groups }: MappingListProps) {
  return (
    <DataTable
      label={t`Mappings`}
      columns={[
        {
          key: 'external',
          title: externalLabel,
          cell: (row) => row.external,
          modifier: 'breakWord',
          width: 50,
        },
        {
          key: 'group',
          title: t`Holdfast group`,
          cell: (row) => groups?.find(({ id }) => id === row.group)?.name ?? row.group,
          modifier: 'breakWord',
        },
        { key: 'role', title: t`Role`, cell: (row) => row.role && roleTitles[row.role] },
      ]}
      rows={rows}
      rowKey={(row) => String(rows.indexOf(row))}
      empty={{ title: t`No mappings`, body: null }}
    />
  )
}
