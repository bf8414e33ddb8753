'use client'

import { limits } from '@holdfast/api/contract/limits'
import { plural, t } from '@lingui/core/macro'
import { Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { Checklist } from '../../../components/checklist.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { CustomField, type FieldProps } from '../../../components/forms/custom-field.tsx'
import { trpc } from '../../../lib/api.ts'

interface GroupPickerProps {
  picked: readonly string[]
  onChange: (picked: string[]) => void
  /** Groups that are not offered, because they are in already. */
  without?: readonly { id: string }[]
}

/** Groups to choose from; everybody in them becomes a member, also people who join the group later. */
export function GroupsField({
  without,
  ...props
}: FieldProps<string[] | undefined> & Pick<GroupPickerProps, 'without'>) {
  return (
    <CustomField {...props} role="group">
      {({ value = [], onChange }) => <GroupPicker picked={value} onChange={onChange} without={without} />}
    </CustomField>
  )
}

function GroupPicker({ picked, onChange, without = [] }: GroupPickerProps) {
  const query = useQuery(trpc.groups.list.queryOptions({ limit: limits.listRows }))
  if (query.data === undefined || query.isError)
    return <QueryState query={query} loading={t`Loading the groups`} />
  const offered = query.data.rows.filter((group) => !without.some(({ id }) => id === group.id))
  if (offered.length === 0)
    return (
      <Content component="small" className="hf-subtle">
        {query.data.rows.length === 0 ? t`No groups yet.` : t`All groups have already been added.`}
      </Content>
    )
  return (
    <Checklist
      of={t`groups`}
      items={offered.map(({ id, name, members }) => ({
        id,
        name,
        label: t`${name} (${plural({ count: members.length }, { one: '# person', other: '# people' })})`,
      }))}
      picked={picked}
      onChange={onChange}
    />
  )
}
